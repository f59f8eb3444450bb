package io.pinfold.server;

import io.pinfold.internal.text.OperatorFile;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the file that {@code dynamicConfigFile} names in step with the membership, because orchestrators read the members' roles there.
 * It changes only the lines that the membership outdates: the file may have other valid addresses for a member, and may list members
 * that are about to join. Thread-safe.
 */
final class DynamicConfigFile {
    private static final Logger LOG = LoggerFactory.getLogger(DynamicConfigFile.class);

    /** Calls {@link #write}. It is always the same object, so that writes which wait for a thread do not pile up. */
    final Runnable writer = this::write;

    private final Path file;
    private final int self;
    private final ReentrantLock writing = new ReentrantLock();
    private volatile @Nullable ClusterMembership latest;
    private @Nullable ClusterMembership written;

    DynamicConfigFile(Path file, int self) {
        this.file = file;
        this.self = self;
    }

    /** Sets the membership that the next {@link #write} stores. Does not block. */
    void offer(ClusterMembership membership) {
        // Without its own line, the server would start as a standalone server, or not at all.
        if (!membership.isJoint() && membership.find(self) != null) {
            latest = membership;
        }
    }

    /** Replaces the file atomically, if it is outdated. Blocks. */
    void write() {
        writing.lock();
        try {
            writeLatest();
        } finally {
            writing.unlock();
        }
    }

    private void writeLatest() {
        ClusterMembership membership = latest;
        if (membership == null || membership.equals(written)) {
            return;
        }
        try {
            List<String> before = OperatorFile.lines(file);
            List<String> lines = new ArrayList<>(before);
            Map<Integer, MemberAddress> listed = new TreeMap<>();
            MemberAddress.readAll(file).forEach(member -> listed.put(member.id(), member));
            membership.removed().forEach(id -> remove(lines, id));
            for (ClusterMember member : membership.members()) {
                String line = newLine(member, listed.get(member.id()));
                if (line != null && (member.observer() || membership.isVoter(member.id()))) {
                    remove(lines, member.id());
                    lines.add(line);
                }
            }
            if (!lines.equals(before)) {
                Path target = file.toRealPath();
                Path next = target.resolveSibling(target.getFileName() + ".tmp");
                Files.copy(target, next, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
                Files.write(next, lines, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
                Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
            }
            written = membership;
        } catch (IOException | ConfigException e) {
            LOG.warn("dynamic-config-not-written file={} reason={}", file, e.toString());
        }
    }

    private static void remove(List<String> lines, int id) {
        lines.removeIf(line -> line.matches("\\s*server\\.0*" + id + "[\\s=:].*"));
    }

    /** {@return the line that a member needs; null if the listed one is still right} */
    private @Nullable String newLine(ClusterMember agreed, @Nullable MemberAddress listed) {
        if (listed == null) {
            return agreed.line();
        }
        // This member's own addresses say where to listen, so a change could keep it from starting.
        ClusterMember former = written == null || agreed.id() == self ? null : written.find(agreed.id());
        if (former != null && !former.withRole(agreed.observer()).line().equals(agreed.line())) {
            return agreed.line();
        }
        if (listed.observer() == agreed.observer()) {
            return null;
        }
        return ServerConfigMapper.member(listed)
                .withRole(agreed.observer())
                .line(listed.others().stream().map(ServerConfigMapper::member).toList());
    }
}
