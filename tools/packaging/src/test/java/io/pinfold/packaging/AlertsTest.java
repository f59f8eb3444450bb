package io.pinfold.packaging;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each alert fires for the metrics of real servers in its state, but not for other products, and none fires in a rolling restart. */
@Timeout(300)
@Tag("long")
class AlertsTest {
    private static final Path MANUAL = Path.of("../../docs/operations/monitoring.md");
    private static final Path CERTIFICATE = Path.of("../../checks/interop/src/test/resources/tls/server.pem");
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    /** Longer than any alert waits. */
    private static final Duration LONG = Duration.ofMinutes(20);

    private static final Duration ONE = Duration.ofMinutes(1);

    /** The states that also raise an alarm, or keep a member from checking. */
    private static final Set<String> ALSO_ALARMS = Set.of(
            "PinfoldNotServing",
            "PinfoldMemberMissing",
            "PinfoldDiskNearlyFull",
            "PinfoldDiskSpaceUnknown",
            "PinfoldClientsRejected");

    private final AlertRules rules;

    @TempDir
    private Path dir;

    AlertsTest() throws IOException {
        rules = new AlertRules();
    }

    static List<String> names() throws IOException {
        return new AlertRules().names();
    }

    @ParameterizedTest
    @MethodSource("names")
    void alertFiresInItsState(String alert) throws Exception {
        switch (alert) {
            case "PinfoldAlarm" -> exceedQuota();
            case "PinfoldChecksIncomplete" -> rules.pass(LONG, List.of(with(any(), "(pinfold_alarms_unchecked)", "1")));
            case "PinfoldRestartsOften" -> change("(uptime)", minute -> minute % 5 * 60_000);
            case "PinfoldRequestsSlow" -> takeLong("update");
            case "PinfoldSnapshotsSlow" -> change("(snapshottime_sum)", minute -> minute * 40_000);
            case "PinfoldDiskFillsUp" -> loseSpace();
            case "PinfoldConnectionChurn" -> change("(connection_request_count)", minute -> minute * 60 * 50);
            case "PinfoldMemberDown" -> rules.pass(LONG, Collections.singletonList(null));
            case "PinfoldNotMonitored" -> rules.pass(LONG, List.of());
            case "PinfoldMetricsMissing" -> rules.pass(LONG, List.of("znode_count 5"));
            case "PinfoldNotServing" -> loseMembers(2, "pinfold_serving 0");
            case "PinfoldNotReady" -> rules.pass(LONG, List.of(with(any(), "(pinfold_ready)", "0")));
            case "PinfoldMemberMissing" -> loseMembers(1, "synced_followers 1");
            case "PinfoldLeaderChangesOften" -> loseLeaders();
            case "PinfoldDiskSlow" -> takeLong("force");
            case "PinfoldDiskNearlyFull" -> fillDisk();
            case "PinfoldDiskSpaceUnknown" -> moveDataDirectory();
            case "PinfoldCertificateEnds" -> waitForTheEndOfACertificate();
            case "PinfoldHeapNearlyFull" ->
                rules.pass(LONG, List.of(with(any(), "(jvm_memory_bytes_max\\{area=\"heap\"})", "1")));
            case "PinfoldFilesNearlyUsedUp" ->
                rules.pass(LONG, List.of(with(any(), "(max_file_descriptor_count)", "1")));
            case "PinfoldClientsRejected" -> rejectClient();
            default -> throw new AssertionError("there is no state for " + alert);
        }
        Set<String> tolerated = new TreeSet<>();
        if (!alert.equals("PinfoldMemberDown")) {
            tolerated.add("PinfoldMemberDown"); // for those that were killed
        }
        if (alert.equals("PinfoldLeaderChangesOften")) {
            tolerated.add("PinfoldRestartsOften"); // the leaders were killed
        }
        if (ALSO_ALARMS.contains(alert)) {
            tolerated.addAll(Set.of("PinfoldAlarm", "PinfoldChecksIncomplete")); // if the member has noticed already
        }
        rules.assertFired(Set.of(alert), tolerated, dir);
    }

    private void exceedQuota() throws Exception {
        Path file = Files.writeString(
                dir.resolve("zoo.cfg"), "dataDir=" + dir + "\nclientPort=0\npinfold.alarmDelaySeconds=1\n");
        try (PinfoldServer server =
                        PinfoldServer.start(watched(ServerConfig.load(file).withJmx(false)));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/app", null);
            client.create("/zookeeper/quota/app", null);
            client.create("/zookeeper/quota/app/zookeeper_limits", "count=1,bytes=-1".getBytes(StandardCharsets.UTF_8));
            client.create("/zookeeper/quota/app/zookeeper_stats", null);
            String text =
                    await().atMost(PATIENCE).until(() -> metrics(server), all -> all.contains("subject=\"/app\""));
            rules.pass(LONG, List.of(text));
        }
    }

    /** Gives a metric another value in each minute. */
    private void change(String metric, LongUnaryOperator byMinute) throws Exception {
        change(any(), metric, byMinute);
    }

    private void change(String text, String metric, LongUnaryOperator byMinute) {
        for (int minute = 0; minute < 40; minute++) {
            rules.pass(ONE, List.of(with(text, metric, "" + byMinute.applyAsLong(minute))));
        }
    }

    private void loseSpace() throws Exception {
        change(any() + "pinfold_disk_free_bytes 0\n", "(pinfold_disk_free_bytes)", minute -> (100 - minute) << 30);
    }

    private void loseMembers(int count, String metric) throws Exception {
        try (Ensemble ensemble = start(3, config -> config)) {
            int leader = ensemble.awaitLeader(PATIENCE);
            for (int other = 1; other <= count; other++) {
                ensemble.kill((leader + other - 1) % 3 + 1);
            }
            awaitMetric(ensemble, leader, metric);
            rules.pass(LONG, metrics(ensemble));
        }
    }

    private void loseLeaders() throws Exception {
        try (Ensemble ensemble = start(3, config -> config)) {
            for (int change = 0; change < 12; change++) {
                rules.pass(ONE, metrics(ensemble));
                int leader = ensemble.awaitLeader(PATIENCE);
                ensemble.kill(leader);
                ensemble.awaitLeader(PATIENCE);
                ensemble.restart(leader);
                ensemble.awaitServing(PATIENCE);
            }
        }
    }

    /** Each time, the phase takes more than five seconds. */
    private void takeLong(String phase) throws Exception {
        String bucket = "(pinfold_phase_seconds_bucket\\{phase=\"" + phase + "\",le=\"";
        change(with(any(), bucket + "[0-9].*\"})", "0"), bucket + "\\+Inf\"})", minute -> 100 * minute);
    }

    private void fillDisk() throws Exception {
        try (Ensemble ensemble = onDisk()) {
            Path data = dir.resolve("member-1");
            try (RandomAccessFile large =
                    new RandomAccessFile(data.resolve("large").toFile(), "rw")) {
                large.setLength(data.toFile().getUsableSpace() * 2 / 3); // which takes no space
            }
            awaitMetric(ensemble, 1, "pinfold_data_bytes [0-9]{9,}");
            rules.pass(LONG, metrics(ensemble));
        }
    }

    private void moveDataDirectory() throws Exception {
        try (Ensemble ensemble = onDisk()) {
            Files.move(dir.resolve("member-1"), dir.resolve("elsewhere"));
            awaitMetric(ensemble, 1, "pinfold_disk_free_bytes NaN");
            rules.pass(LONG, metrics(ensemble));
        }
    }

    private void waitForTheEndOfACertificate() throws Exception {
        // The clock of promtool begins in 1970.
        String end = "(pinfold_certificate_end_timestamp_seconds\\{use=\"clients\"})";
        rules.pass(
                LONG,
                List.of(with(withCertificate(), end, "" + Duration.ofDays(20).toSeconds())));
    }

    private void rejectClient() throws Exception {
        try (Ensemble ensemble = start(1, config -> config.withMaxClientCnxns(1));
                PinfoldClient first = PinfoldClient.connect(ensemble.connectString())) {
            first.sync("/");
            rules.pass(LONG, metrics(ensemble));
            rules.assertFired(Set.of(), Set.of(), dir);
            try (PinfoldClient second = PinfoldClient.connect(ensemble.connectString())) {
                awaitMetric(ensemble, 1, "connection_rejected [1-9].*");
            }
            rules.pass(LONG, metrics(ensemble));
        }
    }

    @Test
    void nothingFiresInARollingRestart() throws Exception {
        // On a busy machine, the members must not take each other for dead.
        try (Ensemble ensemble = start(3, config -> config.withElectionTimeout(Duration.ofSeconds(10)));
                PinfoldClient client = PinfoldClient.connect(ensemble.connectString())) {
            // With that timeout, the first election can take long enough to raise an alarm.
            await().atMost(PATIENCE)
                    .until(() -> metrics(ensemble).stream()
                            .noneMatch(text -> text.contains("pinfold_alarm_start_timestamp_seconds{")));
            rules.pass(LONG, metrics(ensemble));
            Set<Integer> old = new TreeSet<>(ensemble.running());
            while (!old.isEmpty()) {
                int leader = ensemble.awaitLeader(PATIENCE);
                int member = old.contains(leader) ? leader : old.iterator().next(); // with as many elections as can be
                old.remove(member);
                ensemble.stop(member);
                ensemble.awaitLeader(PATIENCE);
                client.sync("/");
                rules.pass(Duration.ofSeconds(30), metrics(ensemble));
                ensemble.restart(member);
                rules.pass(Duration.ofSeconds(15), metrics(ensemble));
                assertTrue(ensemble.server(member).awaitReady(PATIENCE));
            }
            awaitChecks(ensemble);
            rules.pass(LONG, metrics(ensemble));
        }
        rules.assertFired(Set.of(), Set.of(), dir);
    }

    @Test
    void manualSaysWhatMakesEachAlertFire() throws IOException {
        List<String> explained = Files.readAllLines(MANUAL).stream()
                .filter(line -> line.startsWith("| `Pinfold"))
                .map(line -> line.substring(3, line.indexOf('`', 3)))
                .toList();

        assertEquals(names(), explained);
    }

    private static Ensemble start(int members, UnaryOperator<ServerConfig> change) throws Exception {
        Ensemble ensemble = Ensemble.builder(members)
                .config(config -> change.apply(watched(config)))
                .start();
        for (int member : ensemble.running()) {
            assertTrue(ensemble.server(member).awaitReady(PATIENCE));
        }
        awaitChecks(ensemble);
        return ensemble;
    }

    private static void awaitChecks(Ensemble ensemble) {
        ensemble.running().forEach(member -> awaitMetric(ensemble, member, "pinfold_alarms_unchecked 0"));
    }

    private Ensemble onDisk() throws Exception {
        Ensemble ensemble =
                Ensemble.builder(1).dataDir(dir).config(AlertsTest::watched).start();
        ensemble.awaitServing(PATIENCE);
        return ensemble;
    }

    private static ServerConfig watched(ServerConfig config) {
        return config.withAdminAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    /** {@return the metrics of a server to which nothing happened} */
    private static String any() throws Exception {
        try (Ensemble ensemble = start(1, config -> config)) {
            return metrics(ensemble).get(0);
        }
    }

    private static String withCertificate() throws Exception {
        TlsConfig tls = TlsConfig.defaults().withTrust(CERTIFICATE).withIdentity(CERTIFICATE, CERTIFICATE);
        try (Ensemble ensemble =
                start(1, config -> config.withSecurity(config.security().withSecureClients(tls, 0)))) {
            return metrics(ensemble).get(0);
        }
    }

    /** {@return metrics in which those that match have another value} */
    private static String with(String text, String metric, String value) {
        Matcher lines = Pattern.compile("(?m)^" + metric + " .*$").matcher(text);
        assertTrue(lines.find(), metric);
        return lines.replaceAll("$1 " + value);
    }

    private static void awaitMetric(Ensemble ensemble, int member, String line) {
        Pattern pattern = Pattern.compile("(?m)^" + line + "$");
        await().atMost(PATIENCE).until(() -> {
            String text = metrics(ensemble).get(member - 1);
            return text != null && pattern.matcher(text).find();
        });
    }

    /** {@return what each member answers to Prometheus; null for one that does not} */
    private static List<@Nullable String> metrics(Ensemble ensemble) throws IOException, InterruptedException {
        List<@Nullable String> answers = new ArrayList<>();
        for (int member = 1; member <= ensemble.size(); member++) {
            answers.add(ensemble.running().contains(member) ? metrics(ensemble.server(member)) : null);
        }
        return answers;
    }

    private static @Nullable String metrics(PinfoldServer server) throws IOException, InterruptedException {
        URI address = URI.create("http://127.0.0.1:" + server.adminAddress().getPort() + "/metrics");
        HttpResponse<String> response =
                HTTP.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() == 200 ? response.body() : null;
    }
}
