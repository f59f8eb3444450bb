package io.pinfold.server.admin;

import io.netty.util.NetUtil;
import io.pinfold.server.consensus.ClientAddresses;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.MemberText;
import io.pinfold.server.consensus.Role;
import io.pinfold.server.engine.Connection;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.MemberStatus;
import io.pinfold.server.engine.SizeStats;
import io.pinfold.server.engine.TrafficStats;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the words that operators and their scripts send to the port for clients, with Apache ZooKeeper's words and fields. A
 * word is what would be the length of a client's first frame, far beyond any that is allowed. Confined to the node loop, except
 * for {@link #LONG}.
 */
public final class FourLetterWords {
    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";

    /** ZooKeeper's mask of what it traces, as it begins; there is nothing here that it could turn on or off. */
    static final long TRACE_MASK = 0x132;

    /** The words that are answered also while no clients are served. */
    private static final Set<String> ALWAYS = Set.of("ruok", "isro", "envi", "conf", "load", "move");

    private final MemberInfo info;
    private final AdminHttpServer.Member member;
    private final Executor answers = AnswerThread.create();

    /** Answers for one member. */
    public FourLetterWords(MemberInfo info, AdminHttpServer.Member member) {
        this.info = info;
        this.member = member;
    }

    /** {@return the word that a number spells; null if it spells none} */
    static @Nullable String spell(int number) {
        StringBuilder word = new StringBuilder();
        for (int shift = 24; shift >= 0; shift -= 8) {
            char letter = (char) (number >>> shift & 0xff);
            if (letter < 'a' || letter > 'z') {
                return null;
            }
            word.append(letter);
        }
        return word.toString();
    }

    /**
     * {@return the answer in UTF-8, behind which the connection closes; null if it is no word}
     *
     * @param number the first four bytes of a connection
     * @param view the member
     * @param nowNanos the time on the engine's clock
     */
    public @Nullable CompletableFuture<byte[]> answer(int number, EngineView view, long nowNanos) {
        String word = spell(number);
        if (word == null || !SHORT.containsKey(word) && !LONG.containsKey(word)) {
            return null;
        }
        if (!info.words().contains(word)) {
            return now(word + " is not executed because it is not in the whitelist.\n");
        }
        boolean always = ALWAYS.contains(word);
        DataDirectoryInfo directory = tellsBytes(word) ? info.directory().get() : DataDirectoryInfo.NONE;
        AdminRequest request = new AdminRequest(info, view, nowNanos, directory);
        if (!always && !request.isServing()) {
            return now(NOT_SERVING);
        }
        BiFunction<AdminRequest, LongLists, String> list = LONG.get(word);
        return list == null
                ? now(SHORT.get(word).apply(request))
                : CompletableFuture.supplyAsync(() -> bytes(list.apply(request, new LongLists(member))), answers);
    }

    private static CompletableFuture<byte[]> now(String answer) {
        return CompletableFuture.completedFuture(bytes(answer));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static boolean tellsBytes(String word) {
        return word.equals("conf") || word.equals("dirs") || word.equals("load");
    }

    /** {@return the words that can be answered} */
    public static Iterable<String> known() {
        return Stream.of(SHORT, LONG).flatMap(words -> words.keySet().stream()).toList();
    }

    private static final Map<String, Function<AdminRequest, String>> SHORT = Map.ofEntries(
            Map.entry("ruok", request -> "imok"),
            Map.entry(
                    "isro",
                    request -> request.view().status().serving()
                            ? "rw"
                            : request.view().readOnly() ? "ro" : "null"),
            Map.entry("srvr", request -> version(request) + statistics(request)),
            Map.entry("conf", FourLetterWords::configuration),
            Map.entry("envi", FourLetterWords::environment),
            Map.entry("mntr", FourLetterWords::measures),
            Map.entry("load", FourLetterWords::load),
            Map.entry("move", FourLetterWords::followed),
            Map.entry(
                    "dirs",
                    request -> "datadir_size: " + request.directory().bytes() + "\nlogdir_size: "
                            + request.directory().bytes() + "\n"),
            Map.entry("hash", request -> ""), // as a server that keeps no digests of its history
            Map.entry("gtmk", request -> Long.toString(TRACE_MASK)),
            Map.entry("stmk", request -> Long.toString(TRACE_MASK)),
            Map.entry("wchs", FourLetterWords::watchSummary),
            Map.entry("srst", request -> {
                request.view().traffic().reset();
                return "Server stats reset.\n";
            }),
            Map.entry("crst", request -> {
                request.view()
                        .connections()
                        .forEach(connection -> connection.traffic().reset());
                return "Connection stats reset.\n";
            }));

    /** What may be long is written beside the node loop. */
    private static final Map<String, BiFunction<AdminRequest, LongLists, String>> LONG = Map.of(
            "stat",
            (request, lists) ->
                    lists.ask(view -> version(request)) + clients(lists) + lists.ask(view -> statistics(request)),
            "cons",
            FourLetterWords::connections,
            "dump",
            SessionDump::of,
            "wchc",
            (request, lists) -> watchesByConnection(lists),
            "wchp",
            (request, lists) -> watchesByPath(lists));

    /** For the console of another member, and for {@code pinfold status}. ZooKeeper does not have this word. */
    private static String load(AdminRequest request) {
        Runtime runtime = Runtime.getRuntime();
        long free = request.directory().freeBytes();
        return "Disk p99 ms: "
                + String.format(Locale.ROOT, "%.1f", request.view().latencies().forceMillis(99))
                + "\nHeap used MB: " + (runtime.totalMemory() - runtime.freeMemory() >> 20)
                + "\nHeap limit MB: " + (runtime.maxMemory() >> 20)
                + (request.info().dataDir() == null ? "" : "\nDisk free MB: " + (free < 0 ? "unknown" : free >> 20))
                + "\nSessions: " + request.view().sessions().size()
                + "\nEnsemble: " + request.view().ensemble()
                + "\nMember: " + request.info().memberId()
                + "\nObstacle: " + request.view().readiness().reason() + "\n"
                + request.view().membership().members().stream()
                        .filter(other -> other.id() != request.info().memberId())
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

    /** {@return how ZooKeeper calls what the member is} */
    static String mode(MemberInfo info, MemberStatus status, EngineView view) {
        if (!info.ensemble()) {
            return "standalone";
        }
        if (status.role() == Role.LEADER) {
            return "leader";
        }
        if (view.readOnly()) {
            return "read-only";
        }
        return view.membership().isVoter(info.memberId()) ? "follower" : "observer";
    }

    private static String statistics(AdminRequest request) {
        EngineView view = request.view();
        TrafficStats traffic = view.traffic();
        return "Latency min/avg/max: " + traffic.minMillis() + "/"
                + String.format(Locale.ROOT, "%.4f", traffic.averageMillis()) + "/" + traffic.maxMillis()
                + "\nReceived: " + traffic.received()
                + "\nSent: " + traffic.sent()
                + "\nConnections: " + view.connections().size()
                + "\nOutstanding: " + view.outstanding()
                + "\nZxid: 0x" + Long.toHexString(view.status().appliedZxid())
                + "\nMode: " + mode(request.info(), view.status(), view)
                + "\nNode count: " + view.znodes() + "\n"
                + (isLeader(request)
                        ? "Proposal sizes last/min/max: "
                                + text(view.latencies().proposals()) + "\n"
                        : "");
    }

    /** {@return whether it leads others} */
    static boolean isLeader(AdminRequest request) {
        return request.info().ensemble() && request.view().status().role() == Role.LEADER;
    }

    private static String text(SizeStats sizes) {
        return sizes.last() + "/" + sizes.least() + "/" + sizes.most();
    }

    private static String clients(LongLists lists) {
        StringBuilder text = new StringBuilder("Clients:\n");
        lists.connections((view, connection) -> text.append(brief(connection)).append(")\n"));
        return text.append('\n').toString();
    }

    private static String brief(Connection connection) {
        TrafficStats traffic = connection.traffic();
        return " /" + connection.remoteSocket() + "[1](queued=" + connection.queued() + ",recved=" + traffic.received()
                + ",sent=" + traffic.sent();
    }

    private static String connections(AdminRequest request, LongLists lists) {
        StringBuilder text = new StringBuilder();
        lists.connections((view, connection) -> connection(connection, text));
        return text.append('\n').toString();
    }

    private static void connection(Connection connection, StringBuilder text) {
        text.append(brief(connection));
        if (connection.sessionId() != 0) {
            TrafficStats traffic = connection.traffic();
            text.append(",sid=0x").append(Long.toHexString(connection.sessionId()));
            text.append(",lop=").append(OpNames.of(traffic.lastOp()));
            text.append(",est=").append(connection.sinceWallMillis());
            text.append(",to=").append(connection.timeoutMillis());
            if (traffic.lastXid() >= 0) {
                text.append(",lcxid=0x").append(Integer.toHexString(traffic.lastXid()));
            }
            text.append(",lzxid=0x").append(Long.toHexString(traffic.lastZxid()));
            text.append(",lresp=").append(traffic.lastAnswerNanos() / 1_000_000);
            text.append(",llat=").append(traffic.lastMillis());
            text.append(",minlat=").append(traffic.minMillis());
            text.append(",avglat=").append(Math.round(traffic.averageMillis()));
            text.append(",maxlat=").append(traffic.maxMillis());
        }
        text.append(")\n");
    }

    private static String configuration(AdminRequest request) {
        MemberInfo info = request.info();
        String dataDir = info.dataDir() == null ? "" : info.dataDir().toString();
        String text = "clientPort=" + info.port()
                + "\nsecureClientPort=" + info.securePort()
                + "\ndataDir=" + dataDir
                + "\ndataDirSize=" + request.directory().bytes()
                + "\ndataLogDir=" + (info.logDir() == null ? "" : info.logDir())
                + "\ndataLogSize=" + request.directory().bytes()
                + "\ntickTime=" + info.tickMillis()
                + "\nmaxClientCnxns=" + info.maxClientCnxns()
                + "\nminSessionTimeout=" + info.minSessionMillis()
                + "\nmaxSessionTimeout=" + info.maxSessionMillis()
                + "\nclientPortListenBacklog=-1\nserverId=" + info.memberId() + "\n";
        if (!info.ensemble()) {
            return text;
        }
        ClusterMember self = request.view().membership().find(info.memberId());
        StringBuilder members =
                new StringBuilder(text).append("initLimit=0\nsyncLimit=0\nelectionAlg=3\nelectionPort=");
        members.append(self == null ? -1 : self.electionPort()).append("\nquorumPort=");
        members.append(self == null ? -1 : self.peerPort()).append("\npeerType=");
        members.append(self != null && self.observer() ? 1 : 0).append("\nmembership: \n");
        request.view()
                .membership()
                .members()
                .forEach(member -> members.append(MemberText.line(member)).append('\n'));
        members.append("version=").append(Long.toHexString(request.view().membershipVersion()));
        return members.toString();
    }

    private static String environment(AdminRequest request) {
        StringBuilder text = new StringBuilder("Environment:\n");
        environment(request.info())
                .forEach((key, value) ->
                        text.append(key).append('=').append(value).append('\n'));
        return text.toString();
    }

    /** {@return what an operator may want to know of the JVM; its properties at large may hold secrets} */
    static Map<String, String> environment(MemberInfo info) {
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("zookeeper.version", info.version());
        environment.put("host.name", System.getenv().getOrDefault("HOSTNAME", "<NA>"));
        for (String key : List.of(
                "java.version",
                "java.vendor",
                "java.home",
                "java.class.path",
                "java.library.path",
                "java.io.tmpdir",
                "java.compiler",
                "os.name",
                "os.arch",
                "os.version",
                "user.name",
                "user.home",
                "user.dir")) {
            environment.put(key, System.getProperty(key, "<NA>"));
        }
        Runtime jvm = Runtime.getRuntime();
        environment.put("os.memory.free", (jvm.freeMemory() >> 20) + "MB");
        environment.put("os.memory.max", (jvm.maxMemory() >> 20) + "MB");
        environment.put("os.memory.total", (jvm.totalMemory() >> 20) + "MB");
        return environment;
    }

    private static String measures(AdminRequest request) {
        StringBuilder text = new StringBuilder();
        Metrics.flat(request.info(), request.view(), request.nowNanos())
                .forEach((name, value) -> text.append("zk_")
                        .append(name)
                        .append('\t')
                        .append(value)
                        .append('\n'));
        return text.toString();
    }

    private static String watchSummary(AdminRequest request) {
        return request.view().watchers() + " connections watching "
                + request.view().watchedPaths() + " paths\nTotal watches:"
                + request.view().listedWatches() + "\n";
    }

    private static String watchesByConnection(LongLists lists) {
        Map<String, List<String>> bySession = new LinkedHashMap<>();
        SessionCommands.bySession(lists).forEach((session, paths) -> bySession.put(hex(session), paths));
        return listing(bySession);
    }

    private static String watchesByPath(LongLists lists) {
        Map<String, List<String>> byPath = new LinkedHashMap<>();
        SessionCommands.byPath(lists)
                .forEach((path, sessions) -> byPath.put(
                        path, sessions.stream().map(FourLetterWords::hex).toList()));
        return listing(byPath);
    }

    private static String hex(long number) {
        return "0x" + Long.toHexString(number);
    }

    private static String listing(Map<String, List<String>> lists) {
        StringBuilder text = new StringBuilder();
        lists.forEach((title, lines) -> {
            text.append(title).append('\n');
            lines.forEach(line -> text.append('\t').append(line).append('\n'));
        });
        return text.append('\n').toString();
    }
}
