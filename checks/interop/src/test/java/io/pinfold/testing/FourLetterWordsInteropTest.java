package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.Call.AclKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers to four-letter words have the same keys as those of Apache ZooKeeper, after the same requests. */
@Tag("slow")
class FourLetterWordsInteropTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Set<String> WORDS = Set.of(
            "srvr", "stat", "mntr", "cons", "conf", "envi", "wchs", "wchp", "wchc", "ruok", "isro", "dump", "dirs",
            "gtmk", "stmk");

    private static final String NOTHING = "count=0,bytes=0";

    private static ApacheZooKeeper theirs;
    private static PinfoldServer ours;
    private static final List<RawSession> SESSIONS = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        theirs = ApacheZooKeeper.start();
        ours = PinfoldServer.start(ServerConfig.standalone()
                .withClientPort(0)
                .withDataDir(directory)
                .withFourLetterWords(WORDS));
        for (int port : new int[] {theirs.port(), ours.clientPort()}) {
            RawSession session = RawSession.open(port, PATIENCE);
            assertEquals(0, session.errorOf(Call.create("/a", 0)));
            assertEquals(0, session.errorOf(Call.create("/e", 1)));
            for (String path : List.of("/b", "/c", "/d", "/f")) {
                assertEquals(0, session.errorOf(Call.create(path, 0)));
            }
            assertEquals(0, session.errorOf(Call.read(Call.GET_DATA, "/a", true)));
            assertEquals(0, session.errorOf(Call.read(Call.GET_CHILDREN, "/a", true)));
            assertEquals(0, session.errorOf(Call.read(Call.GET_CHILDREN, "/b", true)));
            assertEquals(0, session.errorOf(Call.watches(Call.ADD_WATCH, "/c", 0)));
            assertEquals(0, session.errorOf(Call.watches(Call.ADD_WATCH, "/d", 1)));
            assertEquals(0, session.errorOf(Call.read(Call.GET_DATA, "/f", true)));
            assertEquals(0, session.errorOf(Call.watches(Call.ADD_WATCH, "/f", 0)));
            limit(session, "/g", "count=5,bytes=100=;byteHardLimit=20;countHardLimit=9");
            limit(session, "/h", "count=7,bytes=-1=;byteHardLimit=-1;countHardLimit=-1");
            assertEquals(0, session.errorOf(Call.create("/g/child", 0)));
            SESSIONS.add(session);
        }
    }

    @AfterAll
    static void stop() throws IOException {
        for (RawSession session : SESSIONS) {
            session.close();
        }
        ours.close();
        theirs.close();
    }

    /** Scripts search for these keys. ZooKeeper's counts for the first element of each path are not compared. */
    @ParameterizedTest
    @CsvSource({
        "srvr, ^([A-Za-z /]+):",
        "stat, ^([A-Za-z /]+):",
        "conf, ^(\\w+)=",
        "envi, ^([\\w.]+)=",
        "cons, (\\w+)=",
        "dirs, ^(\\w+): \\d+$",
    })
    void answersHaveTheSameKeys(String word, String key) throws IOException {
        String expected = ask(theirs.port(), word).replace("jvm.memory.", "os.memory."); // the names before 3.10
        assertEquals(keys(expected, key), keys(ask(ours.clientPort(), word), key));
    }

    /** Metrics of parts that this server does not have are missing, instead of always 0. */
    @Test
    void metricsHaveZooKeepersNames() throws IOException {
        Set<String> measures = keys(ask(ours.clientPort(), "mntr"), "^(zk_\\w+)\\t");
        measures.removeAll(keys(ask(theirs.port(), "mntr"), "^(zk_\\w+)\\t"));
        assertEquals(Set.of(), measures);
    }

    @Test
    void commonNumbersAreEqual() throws IOException {
        Pattern measure = Pattern.compile("^(zk_\\w+)\\t(.*)$", Pattern.MULTILINE);
        String mine = ask(ours.clientPort(), "mntr");
        Matcher matcher = measure.matcher(ask(theirs.port(), "mntr"));
        Set<String> wanted = Set.of(
                "zk_znode_count", "zk_watch_count", "zk_ephemerals_count", "zk_global_sessions", "zk_server_state");
        Set<String> seen = new TreeSet<>();
        while (matcher.find()) {
            if (wanted.contains(matcher.group(1))) {
                seen.add(matcher.group(1));
                assertTrue(mine.contains(matcher.group() + "\n"), matcher.group());
            }
        }
        assertEquals(new TreeSet<>(wanted), seen);
    }

    @Test
    void quotasAreMeasuredAlike() throws IOException {
        Pattern quota = Pattern.compile("^zk_\\w+_quota_\\w+_per_namespace\t.*$", Pattern.MULTILINE);
        List<Set<String>> measured = new ArrayList<>();
        for (int port : new int[] {theirs.port(), ours.clientPort()}) {
            measured.add(quota.matcher(ask(port, "mntr"))
                    .results()
                    .map(MatchResult::group)
                    .collect(Collectors.toCollection(TreeSet::new)));
        }
        assertTrue(measured.get(0).contains("zk_g_quota_count_limit_per_namespace\t9"), measured::toString);
        assertEquals(measured.get(0), measured.get(1));
    }

    private static void limit(RawSession session, String path, String limits) throws IOException {
        String quota = "/zookeeper/quota" + path;
        for (Call call : List.of(
                Call.create(path, 0),
                Call.create(quota, 0),
                Call.create(Call.CREATE, quota + "/zookeeper_limits", limits.getBytes(UTF_8), AclKind.OPEN, 0, -1),
                Call.create(Call.CREATE, quota + "/zookeeper_stats", NOTHING.getBytes(UTF_8), AclKind.OPEN, 0, -1))) {
            assertEquals(0, session.errorOf(call));
        }
    }

    @ParameterizedTest
    @CsvSource({"ruok", "isro", "wchs", "gtmk"})
    void shortAnswersAreTheSame(String word) throws IOException {
        assertEquals(ask(theirs.port(), word), ask(ours.clientPort(), word));
    }

    @ParameterizedTest
    @CsvSource({"wchp", "wchc"})
    void watchesAreListedInTheSameFormat(String word) throws IOException {
        List<String> expected = new ArrayList<>(lines(ask(theirs.port(), word), session(0)));
        List<String> answer = new ArrayList<>(lines(ask(ours.clientPort(), word), session(1)));
        assertEquals(expected.get(0), answer.get(0));
        expected.sort(null); // a session's watches have no order there
        answer.sort(null);
        assertEquals(expected, answer);
    }

    @Test
    void dumpListsEphemeralZnodesInTheSameFormat() throws IOException {
        assertTrue(ask(theirs.port(), "dump").contains(session(0) + ":\n\t/e\n"));
        assertTrue(ask(ours.clientPort(), "dump").contains(session(1) + ":\n\t/e\n"));
    }

    private static List<String> lines(String answer, String session) {
        return answer.replace(session, "SESSION").lines().toList();
    }

    private static String session(int number) {
        return "0x" + Long.toHexString(SESSIONS.get(number).id());
    }

    private static Set<String> keys(String text, String key) {
        Set<String> keys = new TreeSet<>();
        Matcher matcher = Pattern.compile(key, Pattern.MULTILINE).matcher(text);
        while (matcher.find()) {
            if (!matcher.group(1).endsWith("_per_namespace")) {
                keys.add(matcher.group(1));
            }
        }
        assertTrue(!keys.isEmpty(), text);
        return keys;
    }

    private static String ask(int port, String word) throws IOException {
        return FourLetterWord.ask(port, word, PATIENCE);
    }
}
