package io.pinfold.server.admin;

import static io.pinfold.server.admin.AdminRequest.hex;

import io.netty.util.NetUtil;
import io.pinfold.server.consensus.ClientAddresses;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.engine.Connection;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.stats.SizeStats;
import io.pinfold.server.engine.stats.TrafficStats;
import io.pinfold.server.tree.SessionTable;
import io.pinfold.wire.OpCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the words that operators and their scripts send to the port for clients, with Apache ZooKeeper's words and fields. A
 * word is what would be the length of a client's first frame, far beyond any that is allowed. Confined to the node loop.
 *
 * <p>A member that has just started does not count as serving until it has caught up and can vote, so a rolling restart
 * that uses these words, or the HTTP commands, does not stop the next member too early.
 */
public record FourLetterWords(MemberInfo info, AdminHttpServer.Member member) {
    static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

    /** ZooKeeper's mask of what it traces, as it begins; there is nothing here that it could turn on or off. */
    static final long TRACE_MASK = 0x132;

    /** The words that are answered also while no clients are served. */
    private static final Set<String> ALWAYS = Set.of("ruok", "isro", "envi", "conf", "load", "move");

    private static final Map<String, Function<AdminRequest, String>> SHORT = Map.ofEntries(
            Map.entry("ruok", request -> "imok"),
            Map.entry("isro", request -> request.view().readOnly() ? "ro" : request.isServing() ? "rw" : "null"),
            Map.entry("srvr", request -> version(request) + statistics(request)),
            Map.entry("conf", FourLetterWords::configuration),
            Map.entry("envi", request -> "Environment:\n" + lines(request.environment())),
            Map.entry("load", FourLetterWords::load),
            Map.entry("move", FourLetterWords::followed),
            Map.entry(
                    "dirs",
                    request -> "datadir_size: %1$s\nlogdir_size: %1$s\n"
                            .formatted(request.directory().bytes())),
            Map.entry("hash", request -> ""), // as a server that keeps no digests of its history
            Map.entry("gtmk", request -> Long.toString(TRACE_MASK)),
            Map.entry("stmk", request -> Long.toString(TRACE_MASK)),
            Map.entry("wchs", FourLetterWords::watchSummary),
            Map.entry("srst", request -> {
                request.view().traffic().reset();
                return "Server stats reset.\n";
            }));

    /** The words whose answer takes several steps. */
    private static final Map<String, BiConsumer<AdminRequest, Answer>> LONG = Map.of(
            "stat", FourLetterWords::statisticsAndConnections,
            "cons", (request, answer) -> connections(request, answer, true),
            "crst", FourLetterWords::resetConnections,
            "dump", FourLetterWords::dump,
            "mntr", FourLetterWords::metrics,
            "wchc", (request, answer) -> watches(request, answer, LongLists::watchesBySession),
            "wchp", (request, answer) -> watches(request, answer, LongLists::watchesByPath));

    /**
     * {@return the answer, after which the connection closes; null if the bytes are not a word}
     *
     * @param number the first four bytes of a connection
     * @param view the member
     * @param nowNanos the time on the engine's clock
     */
    public @Nullable Answer answer(int number, EngineView view, long nowNanos) {
        String word = new String(ByteBuffer.allocate(4).putInt(number).array(), StandardCharsets.ISO_8859_1);
        if (!SHORT.containsKey(word) && !LONG.containsKey(word)) {
            return null;
        }
        AdminRequest request = new AdminRequest(info, view, nowNanos);
        Answer answer = new Answer(member);
        if (!info.words().contains(word)) {
            answer.add(word + " is not executed because it is not in the whitelist.\n");
        } else if (!ALWAYS.contains(word) && !request.isServing()) {
            answer.add(NOT_SERVING + "\n");
        } else if (SHORT.containsKey(word)) {
            answer.add(SHORT.get(word).apply(request));
        } else {
            LONG.get(word).accept(request, answer);
        }
        return answer;
    }

    /** {@return the words that can be answered} */
    public static Iterable<String> known() {
        return Stream.of(SHORT, LONG).flatMap(words -> words.keySet().stream()).toList();
    }

    /** For the console of another member, and for {@code pinfold status}. ZooKeeper does not have this word. */
    private static String load(AdminRequest request) {
        Runtime runtime = Runtime.getRuntime();
        long free = request.directory().freeBytes();
        boolean follows = request.view().followsZooKeeper(); // such a server belongs to no ensemble yet
        return "Disk p99 ms: "
                + String.format(Locale.ROOT, "%.1f", request.view().latencies().forceMillis(99))
                + "\nHeap used MB: " + (runtime.totalMemory() - runtime.freeMemory() >> 20)
                + "\nHeap limit MB: " + (runtime.maxMemory() >> 20)
                + (request.info().dataDir() == null ? "" : "\nDisk free MB: " + (free < 0 ? "unknown" : free >> 20))
                + "\nData free: " + (request.view().dataLimit() - request.view().dataSize())
                + "\nQuotas enforced: " + request.view().enforcesQuotas()
                + "\nRequest limit: " + request.info().maxRequestBytes()
                + "\nRelease: " + request.info().release()
                + (request.info().hasTwoPeerSecrets() ? "\nPeer secrets: 2" : "")
                + "\nSessions: " + request.view().sessions().size()
                + (follows
                        ? "\nFollows: ZooKeeper"
                        : "\nEnsemble: " + request.view().ensemble())
                + "\nMember: " + request.info().memberId()
                + "\nLeader: " + request.view().status().leader()
                + "\nObstacle: " + request.view().readiness().reason() + "\n"
                + request.view().membership().members().stream()
                        .filter(other ->
                                !follows && other.id() != request.info().memberId())
                        .map(other -> seen(other, request.view()))
                        .collect(Collectors.joining())
                + request.info().monitor().get().facts();
    }

    /** {@return whether this member is connected to another one, and where clients reach that} */
    private static String seen(ClusterMember other, EngineView view) {
        ClientAddresses clients = view.clientsOf(other.id());
        return "Member " + other.id() + ": "
                + (clients == null
                        ? "missing"
                        : "linked plain=" + at(clients.plain(), other) + " secure=" + at(clients.secure(), other))
                + "\n";
    }

    /** {@return a whole address for one that may be the port alone} */
    private static String at(String clients, ClusterMember member) {
        return clients.isEmpty() || clients.indexOf(':') >= 0
                ? clients
                : NetUtil.toSocketAddressString(member.host(), Integer.parseInt(clients));
    }

    /** For {@code pinfold move status}. ZooKeeper does not have this word. */
    private static String followed(AdminRequest request) {
        Supplier<String> status = request.info().followed();
        return status == null ? "" : status.get() + "\n";
    }

    private static String version(AdminRequest request) {
        return "Zookeeper version: " + request.info().version() + "\n"
                + (request.view().readOnly() ? "READ-ONLY mode; serving only read-only clients\n" : "");
    }

    private static String statistics(AdminRequest request) {
        EngineView view = request.view();
        TrafficStats traffic = view.traffic();
        SizeStats proposals = view.latencies().proposals();
        return "Latency min/avg/max: " + traffic.minMillis() + "/"
                + String.format(Locale.ROOT, "%.4f", traffic.averageMillis()) + "/" + traffic.maxMillis()
                + "\nReceived: " + traffic.received()
                + "\nSent: " + traffic.sent()
                + "\nConnections: " + view.connections().size()
                + "\nOutstanding: " + view.outstanding()
                + "\nZxid: " + hex(view.status().appliedZxid())
                + "\nMode: " + request.mode()
                + "\nNode count: " + view.znodes() + "\n"
                + (request.isLeader()
                        ? "Proposal sizes last/min/max: " + proposals.last() + "/" + proposals.least() + "/"
                                + proposals.most() + "\n"
                        : "");
    }

    private static String watchSummary(AdminRequest request) {
        return request.view().watchers() + " connections watching "
                + request.view().watchedPaths() + " paths\nTotal watches:"
                + request.view().listedWatches() + "\n";
    }

    private static void metrics(AdminRequest request, Answer answer) {
        new FlatMetrics(request, answer, (name, value) -> answer.add("zk_" + name + "\t" + value + "\n")).collect();
    }

    private static void resetConnections(AdminRequest request, Answer answer) {
        request.resetConnectionStats(answer);
        answer.add("Connection stats reset.\n");
    }

    private static void watches(AdminRequest request, Answer answer, Consumer<LongLists> list) {
        list.accept(lists(request, answer, "\n"));
        answer.add("\n");
    }

    /** {@return lists in which each title has its values indented below it, and session IDs are hexadecimal} */
    private static LongLists lists(AdminRequest request, Answer answer, String afterTitle) {
        Function<Object, Object> text = value -> value instanceof Long id ? hex(id) : value;
        BiConsumer<Object, Runnable> group = (title, values) -> {
            answer.add(text.apply(title) + afterTitle);
            values.run();
        };
        return new LongLists(request.view(), answer, group, value -> answer.add("\t" + text.apply(value) + "\n"));
    }

    private static void statisticsAndConnections(AdminRequest request, Answer answer) {
        answer.add(version(request) + "Clients:\n");
        connections(request, answer, false);
        answer.add(statistics(request));
    }

    /** @param whole whether with what each of them did, which the statistics leave out */
    private static void connections(AdminRequest request, Answer answer, boolean whole) {
        answer.<Connection>each(request.view()::connectionAfter, one -> answer.add(connection(one, whole) + ")\n"));
        answer.add("\n");
    }

    private static String connection(Connection connection, boolean whole) {
        TrafficStats traffic = connection.traffic();
        String brief = " /" + connection.remoteSocket() + "[1](queued=" + connection.queued() + ",recved="
                + traffic.received() + ",sent=" + traffic.sent();
        if (!whole || connection.sessionId() == 0) {
            return brief;
        }
        return brief + ",sid=" + hex(connection.sessionId())
                + ",lop=" + shortName(traffic.lastOp())
                + ",est=" + connection.sinceWallMillis()
                + ",to=" + connection.timeoutMillis()
                + (traffic.lastXid() >= 0 ? ",lcxid=" + hex(traffic.lastXid()) : "")
                + ",lzxid=" + hex(traffic.lastZxid())
                + ",lresp=" + traffic.lastAnswerNanos() / 1_000_000
                + ",llat=" + traffic.lastMillis()
                + ",minlat=" + traffic.minMillis()
                + ",avglat=" + Math.round(traffic.averageMillis())
                + ",maxlat=" + traffic.maxMillis();
    }

    /** {@return the name of an operation in lists of connections} */
    static String shortName(@Nullable OpCode op) {
        if (op == null) {
            return "NA";
        }
        return switch (op) {
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL -> "CREA";
            case DELETE -> "DELE";
            case EXISTS -> "EXIS";
            case GET_DATA -> "GETD";
            case SET_DATA -> "SETD";
            case GET_ACL -> "GETA";
            case SET_ACL -> "SETA";
            case GET_CHILDREN, GET_CHILDREN2 -> "GETC";
            case GET_ALL_CHILDREN_NUMBER -> "GETACN";
            case GET_EPHEMERALS -> "GETE";
            case SYNC -> "SYNC";
            case PING -> "PING";
            case MULTI -> "MULT";
            case MULTI_READ -> "MLTR";
            case RECONFIG -> "RECO";
            case SET_WATCHES -> "SETW";
            case SET_WATCHES2 -> "STW2";
            case ADD_WATCH -> "ADDW";
            case CHECK_WATCHES -> "CHKW";
            case REMOVE_WATCHES -> "REMW";
            case CHECK -> "CHEC";
            case WHO_AM_I -> "HOMI";
            case CLOSE_SESSION -> "CLOS";
            default -> "NA";
        };
    }

    /** Which sessions there are and when they end, which ephemeral znodes they own, and which connections there are. */
    private static void dump(AdminRequest request, Answer answer) {
        EngineView view = request.view();
        SessionTable sessions = view.sessions();
        LongLists lists = lists(request, answer, ":\n");
        answer.add("SessionTracker dump:\n");
        if (sessions.size() > 0 && lists.endMillis(sessions.ids().next()) < 0) {
            answer.add("Global Sessions(" + sessions.size() + "):\n");
            answer.each(sessions.ids(), id -> answer.add(hex(id) + "\t" + sessions.timeoutMillis(id) + "ms\n"));
        } else {
            answer.add("Session Sets ");
            lists.<Long>byExpiry(
                    sessions.ids(), sessions.size(), lists::endMillis, sets(request, lists, sessions.size(), id -> id));
        }
        answer.add("ephemeral nodes dump:\nSessions with Ephemerals (" + sessions.ownerCount() + "):\n");
        lists.ephemerals();
        answer.add("Connections dump:\nConnections Sets ");
        int tick = request.info().tickMillis();
        int count = view.connections().size();
        lists.<Connection>byExpiry(
                Stream.iterate(view.connectionAfter(null), Objects::nonNull, view::connectionAfter)
                        .iterator(),
                count,
                connection -> (connection.endNanos() / 1_000_000 / tick + 1) * tick,
                sets(
                        request,
                        lists,
                        count,
                        one -> "ip: /" + one.remoteSocket() + " sessionId: " + hex(one.sessionId())));
    }

    /** {@return what writes how many entries expire when on the wall clock, and which} The heading counts the sets of the first page. */
    private static <T> Consumer<SortedMap<Long, List<T>>> sets(
            AdminRequest request, LongLists lists, int count, Function<T, Object> line) {
        long offset = System.currentTimeMillis() - request.nowNanos() / 1_000_000;
        AtomicBoolean isFirst = new AtomicBoolean(true);
        return page -> {
            lists.answer().add(isFirst.getAndSet(false) ? "(" + page.size() + ")/(" + count + "):\n" : "");
            lists.answer()
                    .each(
                            page.entrySet().iterator(),
                            set -> lists.group()
                                    .accept(
                                            set.getValue().size() + " expire at " + new Date(offset + set.getKey()),
                                            () -> set.getValue().stream()
                                                    .map(line)
                                                    .forEach(lists.value())));
        };
    }

    private static String lines(Map<String, ?> values) {
        StringBuilder text = new StringBuilder();
        values.forEach((name, value) -> text.append(name + "=" + value + "\n"));
        return text.toString();
    }

    private static String configuration(AdminRequest request) {
        MemberInfo info = request.info();
        String text = "clientPort=" + info.port()
                + "\nsecureClientPort=" + info.securePort()
                + "\ndataDir=" + Objects.toString(info.dataDir(), "")
                + "\ndataDirSize=" + request.directory().bytes()
                + "\ndataLogDir=" + Objects.toString(info.logDir(), "")
                + "\ndataLogSize=" + request.directory().bytes()
                + "\ntickTime=" + info.tickMillis()
                + "\nmaxClientCnxns=" + info.maxClientCnxns()
                + "\nminSessionTimeout=" + info.minSessionMillis()
                + "\nmaxSessionTimeout=" + info.maxSessionMillis()
                + "\nclientPortListenBacklog=-1\nserverId=" + info.memberId() + "\n";
        if (!info.ensemble()) {
            return text;
        }
        ClusterMember self = request.self();
        List<ClusterMember> members = request.view().membership().members();
        return text + "initLimit=0\nsyncLimit=0\nelectionAlg=3\nelectionPort="
                + (self == null ? -1 : self.electionPort())
                + "\nquorumPort=" + (self == null ? -1 : self.peerPort())
                + "\npeerType=" + (self != null && self.observer() ? 1 : 0)
                + "\nmembership: \n"
                + members.stream().map(member -> member.line() + "\n").collect(Collectors.joining())
                + "version=" + Long.toHexString(request.view().membershipVersion());
    }
}
