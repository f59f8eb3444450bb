package io.pinfold.cli;

import com.example.apps.EmailWorker;
import com.example.apps.InvoiceService;
import com.example.apps.JobScheduler;
import com.example.apps.PriceService;
import com.example.apps.TrainingWorker;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold app}: calls the main method of a sample application. Confined to the thread that runs it. */
@Command(
        name = "app",
        description = {
            "Runs a sample application; without NAME, lists them.",
            "Start a server with 'pinfold server'. Then run the same application in two or three terminals, and stop"
                    + " or kill one of them to see how the others react."
        },
        mixinStandardHelpOptions = true)
final class AppCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "The application to run.")
    private @Nullable String name;

    @Option(
            names = {"-s", "--connect"},
            paramLabel = "HOST:PORT,...",
            defaultValue = "${env:" + ServerOptions.SERVERS + ":-127.0.0.1:2181}",
            description = "Servers, Pinfold or Apache ZooKeeper; default: $PINFOLD_SERVERS, or 127.0.0.1:2181.")
    private String servers = "";

    private static List<App> apps() {
        return List.of(
                new App("locks", "Issues consecutive invoice numbers under a lock", InvoiceService::main),
                new App("election", "Triggers jobs on the leader, while the others stand by", JobScheduler::main),
                new App("queue", "Sends emails from a shared work queue", EmailWorker::main),
                new App("config", "Quotes prices with a discount that you change at run time", PriceService::main),
                new App("groups", "Divides work among a group, in steps that end at a barrier", TrainingWorker::main));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (name == null) {
            list(spec.commandLine().getOut());
            return 0;
        }
        App app = apps().stream()
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow(this::unknownName);
        Logging.errorsOnly(); // The applications report lost connections themselves.
        app.main().run(new String[] {servers});
        // An application returns only while its shutdown hook is closing the client. Returning from here would stop
        // the network threads before the session is closed, so wait for the JVM to halt.
        new CountDownLatch(1).await();
        return 0;
    }

    private ParameterException unknownName() {
        String names = apps().stream().map(App::name).collect(Collectors.joining(", "));
        return new ParameterException(
                spec.commandLine(), "there is no application named " + name + "; choose one of " + names);
    }

    private static void list(PrintWriter out) {
        for (App app : apps()) {
            out.println(String.format(Locale.ROOT, "  pinfold app %-8s  %s", app.name(), app.description()));
        }
        out.println("Start a server with 'pinfold server', then run one application in two terminals.");
        out.println("Each application is one file in samples/src/main/java/com/example/apps.");
    }

    private record App(String name, String description, MainMethod main) {}

    @FunctionalInterface
    private interface MainMethod {
        void run(String[] args) throws InterruptedException;
    }
}
