package io.pinfold.packaging;

import static io.pinfold.packaging.ApiServer.CHART;
import static io.pinfold.packaging.ApiServer.KEEP_VALUES;
import static io.pinfold.packaging.Sandbox.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.cli.Main;
import io.pinfold.packaging.Sandbox.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.stream.LongStream;

/** Operates the chart on a real node with the manual's commands, while {@link OrderIdsMain} runs in a pod. */
final class NodeScenario {
    /** The commands run in the cluster's home directory, which stands for the repository, because that is read-only there. */
    private static final String AT_HOME = "cd; ";

    private static final String VALUES = " --values logins.yaml --values test.yaml";
    /** Counts the addresses of the service and of the three members that the application can connect to. */
    private static final String OPEN_ADDRESSES = """
            kubectl exec orders -- bash -c \
                'for host in pinfold pinfold-{0..2}.pinfold-members; do ! nc -z -w 5 $host 2281 || echo $host; done' | wc -l""";
    /** The number to which the manual raises the counter. */
    private static final long RAISED = 2_000_000;

    private final Sandbox node;
    private final Path home;

    NodeScenario(Sandbox node) throws IOException, InterruptedException {
        this.node = node;
        home = Path.of(node.run("echo ~"));
    }

    /** @param image the archive of the image {@code pinfold} */
    void play(Path image) throws Exception {
        try {
            prepare(image);
            installPreviousChart();
            startApplication();
            upgrade();
            shrinkToThree();
            evictAPod();
            replaceAVolume();
            backUp();
            assertLockAndWritesWereKept();
            restoreAfterLosingAllVolumes();
        } catch (AssertionError | RuntimeException e) {
            Command state = node.start("""
                    kubectl get pods,pvc; kubectl get events | tail -n 30
                    kubectl logs --selector 'app in (pinfold, orders)' --prefix --tail 30 --ignore-errors
                    """);
            state.exitCode();
            throw new AssertionError("The scenario failed in this state:\n" + state.output(), e);
        }
    }

    private void prepare(Path image) throws Exception {
        Files.createSymbolicLink(home.resolve("tools"), Sandbox.PROJECT.resolve("tools"));
        Files.writeString(home.resolve("pinfold"), "#!/bin/sh\nexec " + Sandbox.java(Main.class) + " \"$@\"\n");
        Files.writeString(
                home.resolve("logins.yaml"),
                Manual.block("extraConfig") + "  maxSessionTimeout=" + OrderIdsMain.TIMEOUT_MILLIS + "\n");
        Files.writeString(home.resolve("test.yaml"), """
                imagePullPolicy: Never
                tlsSecret: certificate
                resources: {requests: {cpu: 100m, memory: 128Mi}}
                extraEnv: [{name: PINFOLD_JAVA_OPTS, value: -XX:TieredStopAtLevel=1}]
                """);
        run("ctr --namespace k8s.io images import '" + image + "'");
        run("""
                chmod +x pinfold
                kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
                key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
                openssl req -x509 $key -subj /CN=authority -keyout ca.key -out ca.crt
                openssl req -x509 $key -subj /CN=pinfold -keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key \
                    -addext basicConstraints=CA:FALSE \
                    -addext "subjectAltName=$(echo DNS:pinfold-{0..4}.pinfold-members{,.default}, DNS:pinfold)"
                kubectl create secret generic certificate --from-file={ca.crt,tls.crt,tls.key}
                echo ada:secret >users; openssl rand -hex 16 >super
                """ + Manual.block("generic pinfold-logins"));
    }

    /** Both charts run the same image. */
    private void installPreviousChart() throws Exception {
        run("helm install pinfold " + ApiServer.previousChart(node) + " --set members=5" + VALUES);
        awaitReady(5);
    }

    private void startApplication() throws Exception {
        Path code = Path.of("target/test-classes/io/pinfold/packaging/OrderIdsMain.class");
        run("kubectl create configmap orders --from-file '" + code.toAbsolutePath() + "'");
        String members =
                Manual.block("pinfold-members.NAMESPACE:2181").strip().replace("NAMESPACE:2181", "default:2281");
        Files.writeString(
                home.resolve("orders.yaml"),
                Files.readString(Path.of("src/test/resources/orders-pod.yaml")).replace("MEMBERS", members));
        run("kubectl create -f orders.yaml");
        awaitWrite();
    }

    private void upgrade() throws Exception {
        // The annotation stands for a new image, which restarts the pods. The chart refuses that while a slow pod is
        // not ready.
        String notes =
                retry("helm upgrade pinfold " + CHART + " --set members=5,podAnnotations.upgraded=once" + VALUES);
        awaitRollout(5);

        assertEquals("5 5 5 5 5", run("kubectl get pods -l app=pinfold -o jsonpath={..readinessProbe.timeoutSeconds}"));
        retry(notes.substring(notes.indexOf("kubectl exec")));
    }

    private void shrinkToThree() throws Exception {
        String removal = Manual.block("reconfig -remove");
        removeMember("pinfold-4", removal);
        removeMember(
                "pinfold-3",
                removal.replace("replicas=4", "replicas=3")
                        .replace("pinfold-4", "pinfold-3")
                        .replace("remove 5", "remove 4"));

        run(Manual.resize(3));
        run("helm upgrade pinfold " + CHART + " "
                + Manual.command("--reset-then-reuse-values --set").replace("=5", "=3"));
        run(Manual.command("kubectl delete pvc data-pinfold-3"));
        awaitRollout(3);

        assertEquals("3", runInPod("pod pinfold get /zookeeper/config | grep -c :participant"));
    }

    /** The member must drain its clients while it still belongs to the ensemble. */
    private void removeMember(String pod, String commands) throws Exception {
        Command follower = node.start("kubectl logs --follow --timestamps " + pod);
        follower.awaitOutput("serving clients");

        retry(Manual.block("pod() {") + commands); // they do nothing until the ensemble is healthy

        String log = follower.result();
        String audit = run("kubectl logs --timestamps pinfold-0");
        assertContains("draining member=", log);
        assertFalse(log.contains("drain-incomplete"), log);
        assertTrue(timeOfLast("stopped member=", log).isBefore(timeOfLast("operation=reconfig", audit)), log + audit);
        awaitWrite();
    }

    private static Instant timeOfLast(String event, String log) {
        assertContains(event, log);
        int line = log.lastIndexOf('\n', log.lastIndexOf(event)) + 1;
        return OffsetDateTime.parse(log.substring(line, log.indexOf(' ', line))).toInstant();
    }

    /** The drained node takes no pod, so the evicted one stays away until the node is uncordoned. */
    private void evictAPod() throws Exception {
        run("kubectl drain node --pod-selector statefulset.kubernetes.io/pod-name=pinfold-1");
        awaitWrite();

        assertContains("disruption budget", node.fail("""
                echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "pinfold-2"}}' \
                    | kubectl create --raw /api/v1/namespaces/default/pods/pinfold-2/eviction -f -
                """));

        run("kubectl uncordon node");
        awaitReady(3);
        awaitHealthy();
    }

    private void replaceAVolume() throws Exception {
        String volume = "kubectl get pvc data-pinfold-1 -o jsonpath={.spec.volumeName}";
        String lost = run(volume);

        run(Manual.block("kubectl delete pvc data-pinfold-1"));

        awaitReady(3);
        awaitHealthy();
        assertNotEquals(lost, run(volume));
    }

    private void backUp() throws Exception {
        runInPod("pod pinfold create /kept yes");

        runInPod(Manual.block("pinfold backup /tmp"));

        assertEquals("600", run("stat -c %a monday.backup"));
        awaitWrite();
    }

    private void assertLockAndWritesWereKept() throws Exception {
        List<Long> ids = ids();

        assertEquals("event locked", run("kubectl logs orders | grep '^event '"));
        assertEquals(LongStream.range(0, ids.size()).boxed().toList(), ids);
        assertEquals("0 0 0 0", run("kubectl get pods -o jsonpath={..restartCount}"));
    }

    private void restoreAfterLosingAllVolumes() throws Exception {
        String configuration = "kubectl get configmap pinfold -o jsonpath={.data}";
        String members = "pod pinfold get /zookeeper/config | grep ^server";
        String before = run(configuration) + runInPod(members);

        run(Manual.block("kubectl delete pvc -l"));
        run(Manual.block("s/lientPort=2/"));
        awaitReady(3);
        assertEquals("0", run(OPEN_ADDRESSES));
        runInPod(Manual.block("pinfold restore"));
        runInPod(Manual.block("pinfold set /ids/orders"));
        assertTrue(ids().stream().allMatch(id -> id < RAISED));
        run(Manual.block("s/lientPort=12/"));
        awaitReady(3);
        awaitHealthy();

        retry(OPEN_ADDRESSES + " | grep -x 4");
        List<Long> ids = ids();
        assertEquals(ids.stream().distinct().sorted().toList(), ids);
        assertTrue(ids.get(ids.size() - 1) >= RAISED, ids::toString);
        assertContains("yes", runInPod("pod pinfold get /kept"));
        assertEquals(before, run(configuration) + runInPod(members));
        // Helm must still own the configuration, or it would refuse to change it.
        run("helm upgrade pinfold " + CHART + " " + KEEP_VALUES + "--set prometheus.enabled=false");
    }

    private void awaitRollout(int members) throws IOException {
        retry("kubectl rollout status statefulset pinfold --timeout 1m");
        awaitReady(members);
        awaitHealthy();
    }

    private void awaitReady(int members) {
        retry("kubectl wait --for condition=Ready --timeout 1m pod pinfold-{0.." + (members - 1) + "}");
    }

    private void awaitHealthy() throws IOException {
        assertTrue(retry(Manual.block("pinfold status --connect")).startsWith("healthy"));
        awaitWrite();
    }

    /** Waits for two further IDs, because the next one may have been reserved earlier. */
    private void awaitWrite() {
        String count = "kubectl logs orders | grep -c '^id '";
        String issued = retry(count);
        retry("(( $(" + count + ") > " + issued + " + 1 ))");
    }

    private List<Long> ids() throws Exception {
        return run("kubectl logs orders | sed -n 's/^id //p'")
                .lines()
                .map(Long::valueOf)
                .toList();
    }

    /** Runs commands that use the manual's shell function. */
    private String runInPod(String lines) throws Exception {
        return run(Manual.block("pod() {") + lines);
    }

    private String run(String lines) throws IOException, InterruptedException {
        return node.run(AT_HOME + lines);
    }

    private String retry(String lines) {
        return node.retry(AT_HOME + lines);
    }
}
