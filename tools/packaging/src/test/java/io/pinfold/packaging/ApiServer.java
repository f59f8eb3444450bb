package io.pinfold.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

/** Sets up a real Kubernetes API server in a sandbox. There are no nodes. */
final class ApiServer {
    static final String CHART = "tools/packaging/src/helm/pinfold";
    static final String INSTALL = "helm upgrade --install pinfold " + CHART + " ";
    /** A template without TLS, and an upgrade of a release before 2.0.0, must say which clients they admit. */
    static final String ALL_CLIENTS = "--set 'clientNamespaces={*}' ";
    /** With this option, an upgrade that sets a value keeps the others. */
    static final String KEEP_VALUES = "--reset-then-reuse-values ";
    /** A file that sets every value that the chart passes through. */
    static final String VALUES = "tools/packaging/src/test/resources/platform-values.yaml";

    private ApiServer() {}

    /** {@return a sandbox in which kubectl and Helm use the server} */
    static Sandbox start(Path home, String... serverOptions) throws IOException, InterruptedException {
        Sandbox sandbox = new Sandbox(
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
                "kube-controller-manager",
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
                    --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none \
                    --authorization-mode=RBAC %s
                """.formatted(String.join(" ", serverOptions)));
        sandbox.retry("""
                kubectl config set-cluster test --server=https://127.0.0.1:6443 \
                    --certificate-authority="$HOME/certificates/apiserver.crt"
                kubectl config set-credentials test --token="$TOKEN"
                kubectl config set-context test --cluster=test --user=test
                kubectl config use-context test
                kubectl get --raw /readyz
                """);
        return sandbox;
    }

    /** Switches to a new namespace that enforces the "restricted" standard. */
    static void useNewNamespace(Sandbox sandbox) throws IOException, InterruptedException {
        sandbox.run("""
                kubectl create namespace NAME
                kubectl label namespace NAME pod-security.kubernetes.io/{enforce,warn}=restricted
                kubectl config set-context --current --namespace=NAME
                kubectl create serviceaccount default
                """.replace("NAME", "test-" + UUID.randomUUID()));
    }

    /** {@return the directory of the chart of the previous release} */
    static String previousChart(Sandbox sandbox) throws IOException, InterruptedException {
        return chartOf(sandbox, Sandbox.PREVIOUS_RELEASE);
    }

    /** {@return the directory of the chart of 1.2.0, the last release that admitted all clients by default} */
    static String openChart(Sandbox sandbox) throws IOException, InterruptedException {
        return chartOf(sandbox, "89575048");
    }

    /** {@return the directory of the chart of a commit} */
    static String chartOf(Sandbox sandbox, String commit) throws IOException, InterruptedException {
        Sandbox.assumeHistory();
        return sandbox.run(
                "dir=$(mktemp -d -p ~); git archive " + commit + ":" + CHART + " | tar -x -C $dir; echo $dir");
    }
}
