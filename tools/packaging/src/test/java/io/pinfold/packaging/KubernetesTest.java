package io.pinfold.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ServerConfig;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** What of the manifest can be checked without a cluster: its configuration, and that its parts fit together. */
class KubernetesTest {
    private static final int METRICS_PORT = 7000;

    private final List<Map<String, Object>> parts = new ArrayList<>();

    @TempDir
    private Path dir;

    @Test
    void configurationOfTheManifestIsValidForEachMember() throws Exception {
        load();
        String text = (String) part(find("ConfigMap"), "data").get("zoo.cfg");
        Path secret = Files.writeString(dir.resolve("secret"), "0123456789abcdef");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("r--r-----"));
        int replicas = (int) part(find("StatefulSet"), "spec").get("replicas");

        for (int member = 1; member <= replicas; member++) {
            Path data = Files.createDirectories(dir.resolve("data" + member));
            Files.writeString(data.resolve("myid"), member + "\n");
            Path file = Files.writeString(
                    dir.resolve("zoo.cfg"),
                    text.replace("/var/lib/pinfold", data.toString())
                            .replace("/etc/pinfold-members/secret", secret.toString()));

            ServerConfig config = ServerConfig.load(file);

            assertEquals(member, config.memberId());
            assertEquals(replicas, config.members().size());
            assertEquals(List.of(), config.ignoredKeys());
            assertEquals(new InetSocketAddress("0.0.0.0", METRICS_PORT), config.metricsAddress());
            assertTrue(config.adminAddress().getAddress().isLoopbackAddress(), "commands stay inside the pod");
        }
    }

    @Test
    void membersAreNamedAsTheServiceAndTheSetNameThem() throws Exception {
        load();
        Map<String, Object> set = find("StatefulSet");
        String service = (String) part(set, "spec").get("serviceName");
        String name = (String) part(set, "metadata").get("name");

        String text = (String) part(find("ConfigMap"), "data").get("zoo.cfg");

        assertTrue(text.contains("server.1=" + name + "-0." + service + ":2888"), text);
        assertTrue(parts.stream()
                .anyMatch(part -> part.get("kind").equals("Service")
                        && part(part, "metadata").get("name").equals(service)));
    }

    @Test
    void prometheusCanFindAndReachTheMetricsPort() throws Exception {
        load();
        Map<String, Object> template = part(part(find("StatefulSet"), "spec"), "template");

        assertEquals(
                Map.of("prometheus.io/scrape", "true", "prometheus.io/port", String.valueOf(METRICS_PORT)),
                part(part(template, "metadata"), "annotations"));
        assertTrue(list(list(part(template, "spec"), "containers").get(0), "ports")
                .contains(Map.of("name", "metrics", "containerPort", METRICS_PORT)));
        assertTrue(list(part(find("NetworkPolicy"), "spec"), "ingress").stream()
                .anyMatch(rule -> list(rule, "ports").contains(Map.of("port", METRICS_PORT))));
    }

    @Test
    void podsHaveWhatTheRestrictedSecurityStandardRequires() throws Exception {
        load();
        Map<String, Object> pod = part(part(part(find("StatefulSet"), "spec"), "template"), "spec");

        assertEquals(true, part(pod, "securityContext").get("runAsNonRoot"));
        assertEquals(Map.of("type", "RuntimeDefault"), part(part(pod, "securityContext"), "seccompProfile"));
        for (Map<String, Object> container : list(pod, "containers")) {
            assertEquals(
                    Map.of("allowPrivilegeEscalation", false, "capabilities", Map.of("drop", List.of("ALL"))),
                    part(container, "securityContext"));
        }
        for (Map<String, Object> volume : list(pod, "volumes")) {
            assertTrue(volume.containsKey("configMap") || volume.containsKey("secret"), volume::toString);
        }
    }

    @Test
    void kubernetesAndSystemdWaitLongerThanTheDrain() throws Exception {
        load();
        Map<String, Object> pod = part(part(part(find("StatefulSet"), "spec"), "template"), "spec");
        List<String> unit = Files.readAllLines(Path.of("src/systemd/pinfold.service"));

        assertTrue(list(list(pod, "containers").get(0), "env")
                .contains(Map.of("name", "PINFOLD_DRAIN_SECONDS", "value", "120")));
        assertEquals(135, pod.get("terminationGracePeriodSeconds"));
        assertTrue(
                unit.containsAll(List.of("Environment=PINFOLD_DRAIN_SECONDS=120", "TimeoutStopSec=135")),
                unit::toString);
    }

    /** With the default of one second, the kubelet of a busy node would kill members that serve. */
    @Test
    void probesWaitForABusyNode() throws Exception {
        load();
        Map<String, Object> pod = part(part(part(find("StatefulSet"), "spec"), "template"), "spec");
        Map<String, Object> container = list(pod, "containers").get(0);

        assertEquals(5, part(container, "readinessProbe").get("timeoutSeconds"));
        assertEquals(10, part(container, "livenessProbe").get("timeoutSeconds"));
    }

    /** By default, systemd gives up after five starts within ten seconds. */
    @Test
    void systemdKeepsRestartingAMemberThatFailsAtOnce() throws Exception {
        assertTrue(Files.readAllLines(Path.of("src/systemd/pinfold.service")).contains("RestartSec=3"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "src/kubernetes/pinfold.yaml",
                "../../compose.yaml",
                "src/container/scripts/healthcheck",
                "src/container/scripts/settings.sh"
            })
    void healthChecksUseNoProxy(String file) throws Exception {
        List<String> checks = Files.readAllLines(Path.of(file)).stream()
                .filter(line -> line.matches(".*curl.*://.*"))
                .toList();

        assertFalse(checks.isEmpty());
        checks.forEach(check -> assertTrue(check.matches(".*--noproxy,? .\\*.*"), check));
    }

    private static List<Map<String, Object>> list(Map<String, Object> whole, String name) {
        return ((List<?>) whole.get(name)).stream().map(KubernetesTest::cast).toList();
    }

    private void load() throws Exception {
        for (Object part : new Yaml().loadAll(Files.readString(Path.of("src/kubernetes/pinfold.yaml")))) {
            parts.add(cast(part));
        }
    }

    private Map<String, Object> find(String kind) {
        return parts.stream()
                .filter(part -> part.get("kind").equals(kind))
                .findFirst()
                .orElseThrow();
    }

    private static Map<String, Object> part(Map<String, Object> whole, String name) {
        return cast(whole.get(name));
    }

    @SuppressWarnings("unchecked") // a mapping of YAML has texts as keys
    private static Map<String, Object> cast(Object mapping) {
        return (Map<String, Object>) mapping;
    }
}
