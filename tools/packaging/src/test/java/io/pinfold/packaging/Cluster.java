package io.pinfold.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Sets up a real Kubernetes cluster with one node, which {@code src/test/cluster/run} confines and removes. */
final class Cluster {
    static final String UNSUITABLE_MACHINE = "A real node needs the superuser and version 1 of cgroups";

    private Cluster() {}

    /** Skips the test on a machine that cannot run the node. */
    static void assumeSuitableMachine() {
        assumeTrue(
                System.getProperty("user.name").equals("root")
                        && Files.exists(Path.of("/sys/fs/cgroup/memory/memory.limit_in_bytes")),
                UNSUITABLE_MACHINE);
    }

    /** {@return the directory of the cluster's state, which is the only place where its commands can write} */
    static Path state(Path dir) {
        return dir.resolve("cluster");
    }

    /** {@return a sandbox whose commands run on the node} Closing it removes the cluster. */
    static Sandbox start(Path dir) throws IOException {
        assumeSuitableMachine();
        Path state = state(dir);
        return new Sandbox(
                "exec tools/packaging/src/test/cluster/run '" + state + "'",
                dir,
                Map.of(
                        "HOME",
                        state.resolve("home").toString(),
                        "TMPDIR",
                        state.resolve("tmp").toString(),
                        "KUBECONFIG",
                        state.resolve("home/kubeconfig").toString()),
                "catatonit",
                "containerd",
                "coredns",
                "etcd",
                "helm",
                "kube-apiserver",
                "kubectl",
                "kubelet",
                "nft",
                "openssl",
                "runc",
                "setpriv");
    }

    /** Only reads the node's routes and mounts, so that a gap in the confinement does no harm. */
    static void assertConfined(Sandbox node) throws IOException, InterruptedException {
        assertEquals("10.96.0.0/24 dev pods\n10.244.0.0/24 dev pods", node.run("ip route | cut -d ' ' -f 1-3"));
        assertEquals("lo pods", node.run("echo $(ls /sys/class/net)"));
        for (String path : List.of("/", "/sys", "/proc/sys", "/proc/sys/kernel/panic")) {
            assertEquals(
                    "ro",
                    node.run("findmnt -no VFS-OPTIONS --mountpoint " + path + " | tail -n 1 | cut -d , -f 1"),
                    path);
        }
        assertEquals("/", node.run("cut -d : -f 3 /proc/1/cgroup | sort -u"));
    }

    /** A cgroup can be removed only after its last process has ended, so this also covers the processes. */
    static void assertRemoved(Path dir, String log) {
        List<Path> cgroups = log.lines()
                .filter(line -> line.startsWith("cgroup "))
                .map(line -> Path.of(line.substring("cgroup ".length())))
                .toList();
        assertFalse(cgroups.isEmpty(), log);
        assertEquals(List.of(), cgroups.stream().filter(Files::exists).toList(), log);
        assertFalse(Files.exists(state(dir)), log);
    }
}
