package io.pinfold.packaging;

import static io.pinfold.packaging.Sandbox.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the chart and the manifest to a real API server that enforces the "restricted" standard. There are no nodes. */
@Tag("extended")
@Tag("containers")
class ChartTest {
    private static final String INSTALL = "helm upgrade --install pinfold tools/packaging/src/helm/pinfold ";
    private static final String MANIFEST = "tools/packaging/src/kubernetes/pinfold.yaml";

    private static Sandbox sandbox;

    @TempDir
    private Path dir;

    @BeforeAll
    static void startApiServer(@TempDir Path home) throws Exception {
        sandbox = new Sandbox(
                home,
                Map.of(
                        "HOME",
                        home.toString(),
                        "KUBECONFIG",
                        home + "/kubeconfig",
                        "TOKEN",
                        UUID.randomUUID().toString()),
                "etcd",
                "kube-apiserver",
                "kubectl",
                "helm",
                "openssl");
        sandbox.run("""
                cd; openssl genrsa -out accounts.key; echo "$TOKEN,admin,1,system:masters" >tokens.csv
                """);
        sandbox.start("etcd --data-dir ~/etcd");
        sandbox.start("""
                cd; kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=certificates --token-auth-file=tokens.csv \
                    --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key \
                    --service-account-issuer=https://localhost --service-cluster-ip-range=10.96.0.0/24 \
                    --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none
                """);
        sandbox.retry("""
                kubectl config set-cluster test --server=https://127.0.0.1:6443 \
                    --certificate-authority="$HOME/certificates/apiserver.crt"
                kubectl config set-credentials test --token="$TOKEN"
                kubectl config set-context test --cluster=test --user=test
                kubectl config use-context test
                kubectl get --raw /readyz
                """);
    }

    @BeforeEach
    void useANewRestrictedNamespace() throws Exception {
        sandbox.run("""
                kubectl create namespace NAME
                kubectl label namespace NAME pod-security.kubernetes.io/{enforce,warn}=restricted
                kubectl config set-context --current --namespace=NAME
                kubectl create serviceaccount default
                """.replace("NAME", "test-" + UUID.randomUUID()));
    }

    @AfterAll
    static void stopApiServer() throws IOException {
        if (sandbox != null) {
            sandbox.close();
        }
    }

    @Test
    void manifestIsWhatTheChartGenerates() throws Exception {
        assertEquals(
                sandbox.run("tools/packaging/src/helm/print-manifest"),
                Files.readString(Sandbox.PROJECT.resolve(MANIFEST)).strip());
    }

    @Test
    void namespaceRefusesAPodThatIsNotRestricted() throws Exception {
        assertContains("violates PodSecurity", sandbox.fail("kubectl run unrestricted --image=pinfold"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--set members=5,tlsSecret=certificate,peerSecret=own,prometheus.enabled=false"})
    void chartAndItsPodAreAccepted(String options) throws Exception {
        String output = sandbox.run(INSTALL + options);

        assertFalse(output.toLowerCase(Locale.ROOT).contains("warning"), output);
        assertPodIsAdmitted();
    }

    @Test
    void valuesReachTheStatefulSet() throws Exception {
        sandbox.run(INSTALL + "--set image=registry.example/pinfold:1,storage.size=3Gi,storage.className=fast"
                + ",resources.limits.memory=4Gi,prometheus.namespace=metrics");

        assertEquals("registry.example/pinfold:1", ofTheSet(".template.spec.containers[0].image"));
        assertEquals("4Gi", ofTheSet(".template.spec.containers[0].resources.limits.memory"));
        assertEquals("3Gi", ofTheSet(".volumeClaimTemplates[0].spec.resources.requests.storage"));
        assertEquals("fast", ofTheSet(".volumeClaimTemplates[0].spec.storageClassName"));
        assertEquals(
                "topology.kubernetes.io/zone", ofTheSet(".template.spec.topologySpreadConstraints[*].topologyKey"));
        assertContains(
                "kubernetes.io/metadata.name: metrics", sandbox.run("kubectl get networkpolicy pinfold -o yaml"));
    }

    @Test
    void evenNumberOfMembersAndMisspelledValueAreRefused() throws Exception {
        assertContains("members", sandbox.fail(INSTALL + "--set members=4"));
        assertContains("tlsSecrets", sandbox.fail(INSTALL + "--set tlsSecrets=certificate"));
    }

    @Test
    void upgradeKeepsTheSecretAndRestartsThePodsForANewConfiguration() throws Exception {
        String secret = "kubectl get secret pinfold-members -o jsonpath={.data.secret}";
        sandbox.run(INSTALL);
        String before = sandbox.run(secret);
        String environment = ofTheSet(".template.spec.containers[0].env");

        sandbox.run(INSTALL + "--set prometheus.enabled=false");

        assertEquals(before, sandbox.run(secret));
        assertNotEquals(environment, ofTheSet(".template.spec.containers[0].env"));
    }

    @Test
    void upgradeChangesTheNumberOfMembersOnlyAfterTheProcedure() throws Exception {
        sandbox.run(INSTALL);

        assertContains("\"Change the number of members\"", sandbox.fail(INSTALL + "--set members=5"));
        assertContains("# Change the number of members\n", sandbox.run("cat docs/operations/containers.md"));
        assertEquals("3", ofTheSet(".replicas"));

        sandbox.run("""
                helm template pinfold tools/packaging/src/helm/pinfold --set members=5 --show-only templates/config.yaml \
                    | kubectl apply -f -
                kubectl scale statefulset pinfold --replicas=5
                """);
        sandbox.run(INSTALL + "--set members=5");
        assertContains("has 5 members", sandbox.fail(INSTALL + "--set members=3"));
    }

    @Test
    void upgradeTurnsTlsOnOnlyWhileAllMembersAreStopped() throws Exception {
        sandbox.run(INSTALL);

        assertContains("--replicas=0", sandbox.fail(INSTALL + "--set tlsSecret=certificate"));

        sandbox.run("kubectl scale statefulset pinfold --replicas=0");
        sandbox.run(INSTALL + "--set tlsSecret=certificate");
        assertEquals("3", ofTheSet(".replicas"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--server-side"})
    void manifestIsAppliedOverTheReleasedOne(String option) throws Exception {
        Path released = Files.writeString(dir.resolve("released.yaml"), sandbox.released(MANIFEST));
        String apply = "kubectl apply --warnings-as-errors " + option + " -f ";
        String objects = "kubectl get configmap,service,networkpolicy,pdb,statefulset -o jsonpath={..uid}";
        sandbox.run(apply + released);
        String before = sandbox.run(objects);

        sandbox.run(apply + MANIFEST);

        assertEquals(before, sandbox.run(objects));
        assertEquals(
                "topology.kubernetes.io/zone", ofTheSet(".template.spec.topologySpreadConstraints[*].topologyKey"));
        assertPodIsAdmitted();
    }

    /** The standard is enforced only on pods, and there is no controller that would create them and add their claim. */
    private void assertPodIsAdmitted() throws Exception {
        String spec = ofTheSet(".template.spec")
                .replace(
                        "\"volumes\":[",
                        "\"volumes\":[{\"name\":\"data\",\"persistentVolumeClaim\":{\"claimName\":\"data\"}},");
        Path pod = Files.writeString(
                dir.resolve("pod.json"),
                "{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\"pinfold-0\"},\"spec\":" + spec + "}");

        assertEquals("pod/pinfold-0 created", sandbox.run("kubectl create -f " + pod));
    }

    private static String ofTheSet(String path) throws Exception {
        return sandbox.run("kubectl get statefulset pinfold -o 'jsonpath={.spec" + path + "}'");
    }
}
