package io.pinfold.cli;

import io.pinfold.samples.SampleEnvironment;
import io.pinfold.samples.Tour;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.Ensemble;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code pinfold demo}: a tour of every primitive. Confined to the thread that runs it. */
@Command(
        name = "demo",
        description = "Starts three servers and shows every recipe; takes a few seconds.",
        mixinStandardHelpOptions = true)
final class DemoCommand implements Callable<Integer> {
    private static final int MEMBERS = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--console",
            description = "Run a sample workload until Ctrl-C instead, and print the addresses of the web consoles.")
    private boolean console;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Logging.errorsOnly();
        PrintWriter out = spec.commandLine().getOut();
        if (console) {
            showConsole(out);
            return 0;
        }
        try (SampleEnvironment environment = SampleEnvironment.embedded(MEMBERS)) {
            new Tour(environment, Terminal.narrator(out)).run();
        }
        return 0;
    }

    /** Returns only when its thread is interrupted; a signal ends the process. */
    private static void showConsole(PrintWriter out) throws IOException, InterruptedException {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0);
        try (Ensemble ensemble = Ensemble.builder(MEMBERS)
                .config(config -> config.withAdminAddress(anyPort).withConsole(ConsoleMode.WRITE))
                .start()) {
            ensemble.awaitServing(PATIENCE);
            DemoWorkload workload = new DemoWorkload(ensemble.connectString());
            try {
                for (int member = 1; member <= MEMBERS; member++) {
                    InetSocketAddress address = ensemble.server(member).adminAddress();
                    out.println("member " + member + ": http://localhost:" + address.getPort() + "/console/");
                }
                out.println("Ctrl-C ends it.");
                out.flush();
                new CountDownLatch(1).await();
            } finally {
                workload.close();
            }
        }
    }
}
