package io.pinfold.server.learner;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.engine.EngineStart;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.move.DirectoryMarker;
import io.pinfold.server.move.LiveMove;
import io.pinfold.server.storage.Metadata;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.tree.DataTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The live move of one server. While it follows a ZooKeeper ensemble, the engine takes that ensemble for the only member that votes. After
 * the takeover, every start completes what a crash may have left undone. Thread-safe once it is attached.
 */
final class ZooKeeperMove implements LiveMove {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperMove.class);
    private static final int HIGHEST_ID = 254;
    private static final int INVITATION_SECONDS = 3;
    private static final int PREFLIGHT_SECONDS = 1;
    /** Changes that wait for the disk may take this part of the heap. */
    private static final int HEAP_SHARE = 8;

    /** The server, and its follower unless it has taken over before this start. */
    private record Attached(
            Host host,
            Storage storage,
            DataTree tree,
            @Nullable ZooKeeperFollower follower) {}

    private final Settings settings;
    private final int leaderId;
    private volatile @Nullable Attached attached;

    ZooKeeperMove(Settings settings) throws IOException {
        this.settings = settings;
        this.leaderId = settings.memberId() == HIGHEST_ID ? HIGHEST_ID - 1 : HIGHEST_ID;
        if (follows()) {
            ensemble();
        }
    }

    private boolean follows() {
        return settings.followed() != null;
    }

    private OldEnsemble ensemble() throws IOException {
        OldEnsemble ensemble =
                OldEnsemble.of(Objects.requireNonNull(settings.followed()).get());
        for (OldEnsemble.Server server : ensemble.servers()) {
            if (ClusterMember.isWildcard(server.host())) {
                throw new IOException("server." + server.id() + " has the address " + server.host()
                        + ", which refers to this machine; use the real address of that server");
            }
        }
        return ensemble;
    }

    private @Nullable TakeoverFile takeover() throws IOException {
        Path dir = settings.dataDir();
        return dir == null ? null : TakeoverFile.read(dir);
    }

    @Override
    public Set<Long> recover(Storage storage) throws IOException {
        Metadata own = storage.metadata();
        if (follows() && !own.joined()) { // nobody else has to agree that this directory belongs to a cluster
            storage.saveMetadata(own.joined(own.clusterId(), own.sessionKey(), false));
        }
        TakeoverFile file = takeover();
        if (file == null) {
            return Set.of();
        }
        completeTakeover(file, storage);
        return file.sessions();
    }

    /** Gives the new members the votes. */
    private void completeTakeover(TakeoverFile file, Storage storage) throws IOException {
        TakeoverFile.Founding founding = file.founding();
        Metadata own = storage.metadata();
        if (founding != null && !own.clusterId().equals(founding.cluster())) {
            storage.saveMetadata(own.joined(founding.cluster(), founding.sessionKey(), true));
        }
        if (storage.lastZxid() < file.firstOwnZxid()) {
            checkEnd(file, storage);
            storage.append(List.of(future(storage).firstOwnEntry(file)));
            storage.force();
        }
        Path dir = Objects.requireNonNull(settings.dataDir());
        if (DirectoryMarker.FOLLOWS_ZOOKEEPER.exists(dir)) {
            DirectoryMarker.FOLLOWS_ZOOKEEPER.delete(dir);
        }
    }

    private static void checkEnd(TakeoverFile file, Storage storage) throws IOException {
        if (storage.lastZxid() != file.zxid()) {
            throw new IOException("the data in " + storage.location() + " ends at 0x"
                    + Long.toHexString(storage.lastZxid()) + ", but this server took over at 0x"
                    + Long.toHexString(file.zxid())
                    + "; empty the directory except myid, and the server gets the data from the other members");
        }
    }

    private FutureMember future(Storage storage) {
        return new FutureMember(
                settings.memberId(),
                storage.identity().incarnation(),
                settings.members(),
                storage.metadata().clusterId(),
                storage.metadata().sessionKey());
    }

    @Override
    public ClusterMembership membership(ClusterMembership configured) {
        return follows() ? whileFollowing() : configured;
    }

    private ClusterMembership whileFollowing() {
        return ClusterMembership.of(List.of(
                new ClusterMember(leaderId, ZooKeeperFollower.LEADER_INCARNATION, false, "", 0, 0, ""),
                new ClusterMember(settings.memberId(), 0, true, "", 0, 0, "")));
    }

    @Override
    public void attach(Host host, Storage storage, EngineStart start) throws IOException {
        hideFormerLog(storage);
        attached = new Attached(host, storage, start.tree(), follows() ? follower(host, start) : null);
    }

    private ZooKeeperFollower follower(Host host, EngineStart start) throws IOException {
        return new ZooKeeperFollower(
                new HostEnvironment(host),
                start,
                settings.memberId(),
                leaderId,
                whileFollowing().toPayload(),
                settings.dataDir(),
                Runtime.getRuntime().maxMemory() / HEAP_SHARE,
                settings.servesClients(),
                this::ensemble);
    }

    @Override
    public void start() throws IOException {
        Attached server = Objects.requireNonNull(attached);
        ZooKeeperFollower follower = server.follower;
        if (follower == null) {
            inviteOthers(server);
            return;
        }
        follower.requirePreflight();
        Preflight preflight = new Preflight(new HostEnvironment(server.host), server.tree, settings);
        server.host.node().every(PREFLIGHT_SECONDS, () -> {
            if (!follower.hasTakenOver()) {
                follower.preflight(preflight.check());
            }
        });
        follower.start();
        Path dir = settings.dataDir();
        if (dir != null && settings.servesClients()) {
            boolean isAlone = settings.members().isEmpty();
            follower.openCutover(
                    server.tree,
                    dir,
                    future(server.storage),
                    isAlone ? null : server.host.network(),
                    isAlone ? null : server.host.peerAddress(),
                    lead -> becomeMember(server, lead));
        }
    }

    private void becomeMember(Attached server, Runnable lead) {
        try {
            hideFormerLog(server.storage);
            server.host.becomeMember(lead);
            inviteOthers(server);
        } catch (IOException | RuntimeException e) {
            LOG.warn("takeover-restart reason={}", e.getMessage());
            server.host.restart();
        }
    }

    /** Members that took over together copied the old ensemble each in its own way, so they send each other only what came later. */
    private void hideFormerLog(Storage storage) throws IOException {
        TakeoverFile file = takeover();
        if (file != null && file.founding() != null) {
            storage.sendFrom(file.firstOwnZxid());
        }
    }

    /** Tells members of the new ensemble that still follow the old one that it has begun. */
    private void inviteOthers(Attached server) throws IOException {
        TakeoverFile file = takeover();
        if (file != null && file.founding() != null && !settings.members().isEmpty()) {
            Host host = server.host;
            host.node()
                    .every(
                            INVITATION_SECONDS,
                            new TakeoverInvitation(future(server.storage), file, host.network(), host::isMissing));
        }
    }

    private Optional<ZooKeeperFollower> follower() {
        return Optional.ofNullable(attached).map(Attached::follower);
    }

    @Override
    public String status() {
        return follower().map(ZooKeeperFollower::status).orElse("");
    }

    @Override
    public void stop(boolean isOrderly) {
        follower().ifPresent(isOrderly ? ZooKeeperFollower::leave : ZooKeeperFollower::close);
    }
}
