package io.pinfold.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedLock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;

/** Measures the CPU time that a new JVM uses until it holds its first lock. Immutable. */
record FirstLockTrial(Class<?> program, String servers, String path) implements Trial {
    private static final int PROCESSES = 3;
    private static final String RESULT = "CPU nanoseconds: ";

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        comparison.row(
                "lock: CPU time from the start of a JVM to its first lock",
                Map.of(
                        Library.PINFOLD, (servers, path) -> new FirstLockTrial(WithPinfold.class, servers, path),
                        Library.CURATOR, (servers, path) -> new FirstLockTrial(WithCurator.class, servers, path)));
    }

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        for (int i = 0; i < PROCESSES; i++) {
            Process process = new ProcessBuilder(java, "-cp", classPath, program.getName(), servers, path)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            process.waitFor();
            String result = output.lines()
                    .filter(line -> line.startsWith(RESULT))
                    .findFirst()
                    .orElseThrow(() -> new IOException("The process got no lock: " + output));
            round.record(Long.parseLong(result.substring(RESULT.length())));
        }
    }

    private static void report() {
        long nanos =
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
        System.out.println(RESULT + nanos);
    }

    /** The program that uses Pinfold's client. */
    static final class WithPinfold {
        private WithPinfold() {}

        public static void main(String[] args) throws InterruptedException {
            try (PinfoldClient client = PinfoldClient.connect(args[0])) {
                DistributedLock.at(client, args[1]).withLock(lease -> report());
            }
        }
    }

    /** The program that uses Curator. */
    static final class WithCurator {
        private WithCurator() {}

        public static void main(String[] args) throws Exception {
            try (CuratorFramework client = CuratorFrameworkFactory.newClient(args[0], new RetryOneTime(50))) {
                client.start();
                InterProcessMutex mutex = new InterProcessMutex(client, args[1]);
                mutex.acquire();
                report();
                mutex.release();
            }
        }
    }
}
