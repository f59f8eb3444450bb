package io.pinfold.server.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.pinfold.server.consensus.ClientAddresses;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.ProbeResult;
import io.pinfold.server.engine.AuditLine;
import io.pinfold.server.engine.members.KnownMembers;
import io.pinfold.server.engine.members.PeerAdmission;
import io.pinfold.server.engine.members.PeerAdmission.Reason;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where peers connect, and from where they are connected to: one link for each pair of members, made by the one with the higher
 * number. A member that the others may not know yet connects to all of them. Opened and closed by any thread; everything else is
 * confined to the node loop.
 */
public final class PeerConnectionManager implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnectionManager.class);
    private static final int MAX_STRANGERS = 64;
    /** For how long it counts that another process has the same data directory; members are called more often. */
    private static final long COPIED_NANOS = 5_000_000_000L;

    /** Short and long frames alternate, of which a guess by the last ones makes two reads of one. */
    private static final RecvByteBufAllocator READING = new FixedRecvByteBufAllocator(64 << 10);

    private final NodeLoop node;
    private final int memberId;
    private final KnownMembers known;
    private final PeerSecurity security;
    private final ClientAddresses clients;
    private final ChannelGroup sockets;
    private final AddressProber prober;
    private final Map<Integer, PeerHandler> links = new TreeMap<>();
    private final Map<Integer, PeerDialer> dialers = new TreeMap<>();
    private final Map<String, String> lastTroubles = new TreeMap<>();
    private final List<PeerHandler> strangers = new ArrayList<>();
    private final List<Channel> listening = new CopyOnWriteArrayList<>();
    /** Distinguishes this process from others with the same number. */
    private final long process = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

    /** The members that have a link with another process that has the same data directory, and when they said so. */
    private final Map<Integer, Long> copiedNanos = new TreeMap<>();

    /** The process that refused this member as {@link Reason#CROSSED_ADDRESS} at the address of each peer. */
    private final Map<Integer, Long> foundProcesses = new TreeMap<>();
    /** The peers that this member refused as {@link Reason#CROSSED_ADDRESS}, and calls back without delay. */
    private final Set<Integer> callBacks = new TreeSet<>();

    private volatile Supplier<String> health = () -> "";
    private boolean isolated;
    private boolean closed;

    /**
     * Listens. Nothing is said to anybody before {@link #start}.
     *
     * @param configured the members that this member was told of; while it is connected to, the agreed membership wins
     * @param elsewhere further addresses of members
     * @param address where to listen
     * @param security what peers show each other
     * @param clients where this member serves clients, for the others to know
     * @throws IOException if the address cannot be used; the message names it
     */
    public PeerConnectionManager(
            NodeLoop node,
            int memberId,
            ClusterMembership configured,
            List<ClusterMember> elsewhere,
            InetSocketAddress address,
            PeerSecurity security,
            ClientAddresses clients)
            throws IOException {
        this.clients = clients;
        this.security = security;
        this.node = node;
        this.memberId = memberId;
        this.known = new KnownMembers(configured, elsewhere);
        this.sockets = new DefaultChannelGroup(node.loop());
        this.prober = new AddressProber(node, known, security, sockets);
        bind(address);
    }

    private Channel bind(InetSocketAddress address) throws IOException {
        ServerBootstrap bootstrap = node.newPort(node.group())
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(initializer(0, null));
        Channel port = ListenAddress.bind(bootstrap, address, "Peers");
        listening.add(port);
        return port;
    }

    /**
     * Listens on one more address, after {@link #start}. Any thread but the node loop.
     *
     * @throws IOException if the address cannot be used; the message names it
     */
    public void listen(InetSocketAddress address) throws IOException {
        bind(address).config().setAutoRead(true);
    }

    private ChannelInitializer<Channel> initializer(int dialled, @Nullable InetSocketAddress to) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.config().setRecvByteBufAllocator(READING);
                sockets.add(channel);
                PeerHandler link = new PeerHandler(node, PeerConnectionManager.this, dialled);
                String who = dialled == 0 ? hostOf(channel) : Integer.toString(dialled);
                security.guard(channel, to, reason -> notProven(who, reason), link::agreed);
                channel.pipeline().addLast(link);
            }
        };
    }

    /** Begins to accept and to connect; after the node loop has its engine. Any thread. */
    public void start() {
        listening.forEach(channel -> channel.config().setAutoRead(true));
        if (security.accepting() != null) {
            node.every(ClientAcceptor.KEY_SECONDS, security::refresh);
        }
        node.loop().execute(() -> changed(known.agreed()));
    }

    /** {@return when the certificate of this member expires; null if it has none} Any thread. */
    public @Nullable Instant certificateEnd() {
        return security.certificateEnd();
    }

    long process() {
        return process;
    }

    ClientAddresses clients() {
        return clients;
    }

    /** {@return this member} */
    int memberId() {
        return memberId;
    }

    // ---- whom to connect to ----

    /** These are the members now. */
    public void changed(ClusterMembership current) {
        known.agree(current);
        current.members().forEach(member -> security.nameOf(member.host())); // resolved before the member calls
        known.listed().forEach(this::dial);
        links.values().forEach(link -> link.sendMembers(known.told()));
    }

    private void dial(int id) {
        if (id != memberId && !closed) {
            dialers.computeIfAbsent(id, peer -> new PeerDialer(node, this, peer))
                    .wake();
        }
    }

    /** {@return whether this member is to make the link, which is missing, after it waited for so many nanoseconds} */
    boolean wants(int peer, long waitedNanos) {
        if (closed || isolated || links.containsKey(peer)) {
            return false;
        }
        if (isGreeting(peer)) {
            return false;
        }
        // Whoever has the lower number waits to be called, unless the others may not know where.
        return known.isListed(peer) && (peer < memberId || callBacks.contains(peer) || waitedNanos > 1_000_000_000L);
    }

    /** {@return whether there is no link to a member} */
    public boolean isMissing(int peer) {
        return !closed && !isolated && !links.containsKey(peer);
    }

    /** {@return where a peer may be found} */
    List<InetSocketAddress> addresses(int peer) {
        return known.addresses(peer).stream()
                .map(member -> InetSocketAddress.createUnresolved(member.host(), member.peerPort()))
                .distinct()
                .toList();
    }

    /** {@return whether a connection to a peer was made whose greeting is not over} */
    boolean isGreeting(int peer) {
        return strangers.stream().anyMatch(link -> link.isDialled() && link.peer() == peer);
    }

    ChannelFuture connect(int peer, InetSocketAddress address, int timeoutMillis) {
        return node.connect(address, timeoutMillis, initializer(peer, address));
    }

    /** Probes the addresses of a member. The result is passed on within a turn, at whose end the links are flushed. */
    void probe(int member, Consumer<ProbeResult> onResult) {
        prober.probe(member, links.get(member), result -> node.inputLater(engine -> onResult.accept(result)));
    }

    // ---- links ----

    static String hostOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "";
    }

    /** {@return whether a new socket may stay} */
    boolean admit(PeerHandler link) {
        if (closed || isolated) {
            return false;
        }
        if (!link.isDialled() && strangers.size() >= MAX_STRANGERS) {
            closeOldestStranger();
        }
        strangers.add(link);
        return true;
    }

    /**
     * Closes the oldest of the connections from the address that has most of those whose greeting is not over: they may be there only
     * to keep members out.
     */
    private void closeOldestStranger() {
        Map<String, List<PeerHandler>> accepted = strangers.stream()
                .filter(link -> !link.isDialled())
                .collect(Collectors.groupingBy(PeerHandler::host, TreeMap::new, Collectors.toList()));
        accepted.values().stream().max(Comparator.comparingInt(List::size)).ifPresent(most -> {
            strangers.remove(most.get(0)); // its socket closes later, and more may come before
            most.get(0).close("too many connections whose greeting is not over");
        });
    }

    /** {@return whether a peer that says hello gets a link} Does what follows from the decision on this side. */
    PeerAdmission.Result decide(PeerHandshakeFrame.Hello hello, int dialled, ChannelHandlerContext link) {
        PeerHandler former = links.get(hello.from());
        PeerAdmission.Local local = new PeerAdmission.Local(
                known,
                new KnownMembers.Peer(memberId, node.turn().hello(), node.turn().lastZxid()),
                leader(),
                isCopied(dialled),
                foundProcesses.getOrDefault(hello.from(), 0L),
                former == null ? null : former.asRivalOf(hello));
        PeerAdmission.Result result = PeerAdmission.decide(local, hello.greeting(), dialled, proof(hello, link));
        if (result.isUnknownCaller()) {
            node.input(engine -> engine.onUnknownCaller(hello.from(), hello.state()));
        }
        if (result instanceof PeerAdmission.Refused refused && refused.reason() == Reason.CROSSED_ADDRESS) {
            callBacks.add(hello.from());
        }
        return result;
    }

    private PeerAdmission.@Nullable Proof proof(PeerHandshakeFrame.Hello hello, ChannelHandlerContext link) {
        PeerSecurity.HostProof proof = security.hostProof(link);
        if (proof == null) {
            return null;
        }
        boolean isSigned = hello.view().isSigned(hello.from(), node.turn().sessionKey());
        return new PeerAdmission.Proof(
                proof.what(), proof.names(), isSigned ? hello.view().host() : null);
    }

    /** A peer refused a call. Its process is 0 unless the reason is {@link Reason#CROSSED_ADDRESS}. */
    void refusedBy(int peer, long process) {
        foundProcesses.put(peer, process);
        node.input(engine -> engine.readiness().setAddressConflict(peer, process != 0 && !links.containsKey(peer)));
    }

    /** {@return what this member tells a peer about its ensemble} */
    PeerView view() {
        long dataLimit = node.turn().limits().dataLimitOf(memberId);
        return PeerView.of(memberId, node.turn().lastZxid(), known, node.turn().sessionKey(), dataLimit);
    }

    /**
     * A member has a link with another process that has the same data directory and has run for longer. So this one may lack what that
     * one acknowledged, and both could vote: this one has no links until all members take it for the only one.
     */
    void copied(int by) {
        copiedNanos.put(by, node.nowNanos());
        List.copyOf(links.values()).forEach(link -> link.close(PeerAdmission.COPIED));
    }

    /** @param answering the member that this one called, and that does not refuse it any more; 0 for none */
    private boolean isCopied(int answering) {
        copiedNanos.remove(answering);
        return copiedNanos.values().stream().anyMatch(told -> node.nowNanos() - told < COPIED_NANOS);
    }

    private int leader() {
        return node.turn().status().leader();
    }

    /** {@return whether a linked peer is a member still} */
    boolean isMember(int peer) {
        return known.isMember(peer, leader());
    }

    /** A linked member says who the members are. */
    void reported(PeerHandler link, ClusterMembership members) {
        if (links.get(link.peer()) == link) {
            known.report(link.peer(), members);
            ClusterMember own = members.find(memberId);
            if (own != null && !ClusterMember.isWildcard(own.host())) {
                node.input(engine -> engine.onOwnHost(own.host()));
            }
        }
    }

    /** A socket is gone, whose greeting perhaps never began. */
    void forget(PeerHandler link) {
        strangers.remove(link);
    }

    void up(PeerHandler link, PeerHandshakeFrame.Hello hello, byte[] key) {
        int peer = hello.from();
        strangers.remove(link);
        PeerHandler former = links.get(peer);
        if (former != null && isCalledUpwards(link) && !isCalledUpwards(former)) {
            link.close("there is a connection already");
            return;
        }
        links.put(peer, link);
        callBacks.remove(peer);
        if (former != null) {
            node.input(engine -> engine.onPeerDown(peer, former, false));
            former.close("there is a newer connection");
        }
        lastTroubles.remove(Integer.toString(peer));
        LOG.info("peer-linked peer={} address={}", peer, link.remote());
        audit(Integer.toString(peer), "", AuditLine.Result.SUCCESS);
        node.input(engine -> engine.limits().setDataLimit(peer, hello.view().dataLimit()));
        node.input(engine -> engine.onPeerUp(peer, hello.state(), key, link));
        link.sendMembers(known.told());
    }

    /** Says what this member answers when another one asks for its health; the supplier must not block. Any thread. */
    public void reportHealth(Supplier<String> report) {
        health = report;
    }

    String health() {
        return health.get();
    }

    /** {@return what another member says about its health; does not complete without a link to it} */
    public CompletableFuture<String> askHealth(int peer) {
        PeerHandler link = links.get(peer);
        return link == null ? new CompletableFuture<>() : link.askHealth();
    }

    /** {@return whether the member with the lower number made the link, which both ends take for the less wanted one} */
    private boolean isCalledUpwards(PeerHandler link) {
        return link.isDialled() == memberId < link.peer();
    }

    void down(PeerHandler link, boolean ended) {
        int peer = link.peer();
        strangers.remove(link);
        if (links.get(peer) == link) {
            links.remove(peer);
            known.forgetReport(peer);
            LOG.info("peer-lost peer={} reason={}", peer, link.reason());
            node.input(engine -> engine.onPeerDown(peer, link, ended));
        } else if (!link.wasUp() && !link.wasProbe()) {
            String who = peer == 0 ? link.remote().replaceAll("^/|:\\d+$", "") : Integer.toString(peer);
            if (link.wasRefused()) {
                notProven(who, link.reason());
            } else {
                trouble(who, link.reason());
            }
        }
        PeerDialer dialer = dialers.get(peer);
        if (dialer != null && ended && link.wasUp()) {
            dialer.wakeLater();
        } else if (dialer != null) {
            dialer.wake();
        }
    }

    /** Says why there is no link, but not again and again. {@return whether it said so} */
    boolean trouble(String who, String reason) {
        if (lastTroubles.size() > MAX_STRANGERS) {
            lastTroubles.clear();
        }
        String key = isNumber(who) ? who : who + " " + reason; // several strangers may share an address
        if (closed || isolated || reason.equals(lastTroubles.put(key, reason))) {
            return false;
        }
        LOG.warn("peer-not-linked peer={} reason={}", who, reason);
        return true;
    }

    /** The other end is not who it has to be, or does not show it. */
    private void notProven(String who, String reason) {
        if (trouble(who, reason)) {
            audit(who, reason, AuditLine.Result.FAILURE);
        }
    }

    private static boolean isNumber(String who) {
        return who.matches("\\d+");
    }

    private void audit(String who, String reason, AuditLine.Result result) {
        String key = isNumber(who) ? "user" : "ip"; // somebody who has no number yet
        AuditLine line = new AuditLine().with(key, who).with("operation", "linkPeer");
        node.auditLog().write(AuditLine.Kind.SECURITY, line.with("reason", reason), result);
    }

    // ---- for tests ----

    /** Loses everything that peers say to this member and hear from it, or lets it be heard again over new links. */
    public void isolate(boolean cut) {
        isolated = cut;
        if (!cut) {
            handlers().forEach(link -> link.close("the partition is healed"));
            dialers.values().forEach(PeerDialer::wake);
        }
    }

    boolean isIsolated() {
        return isolated;
    }

    /** Ends everything as if this process had died. On the node loop. */
    public void reset() {
        closed = true;
        listening.forEach(Channel::close);
        handlers().forEach(PeerHandler::reset);
    }

    private List<PeerHandler> handlers() {
        List<PeerHandler> all = new ArrayList<>(links.values());
        all.addAll(strangers);
        return all;
    }

    /** Stops listening and closes all links. Any thread but the node loop. */
    @Override
    public void close() {
        node.loop().submit(() -> closed = true).awaitUninterruptibly();
        listening.forEach(channel -> channel.close().awaitUninterruptibly());
        sockets.close().awaitUninterruptibly();
        dialers.values().forEach(PeerDialer::close);
        security.close();
    }
}
