package io.pinfold.cli;

import io.pinfold.PinfoldException;
import io.pinfold.shell.Arguments;
import io.pinfold.watchdog.Watchdog;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/** {@code pinfold watchdog}: ends the sessions of processes that crashed, until a signal ends it. Confined to the thread that runs it. */
final class WatchdogCommand implements Callable<Integer> {
    private final Arguments arguments = Arguments.of(
            this,
            "watchdog",
            "Ends the sessions of crashed processes on this machine, so that their locks are released immediately.");
    private final Supplier<Path> directory = arguments.add(Arguments.parameter(
                    0,
                    "DIRECTORY",
                    "Directory in which processes register; if missing, it is created with access for this user only.")
            .arity("1")
            .required(true)
            .type(Path.class));
    private final ServerOptions servers;

    WatchdogCommand(ServerOptions servers) {
        this.servers = servers;
        arguments.addHelp();
        spec().usageMessage()
                .footer(
                        "",
                        "Applications register with Watchdog.register(client, DIRECTORY). Run the watchdog as their user;"
                                + " if it runs as root, create DIRECTORY for that user first.",
                        "",
                        "Any other ZooKeeper client can register, too. Create a file, lock it with fcntl, write one line,"
                                + " and rename it to NAME.session, with a different NAME for each process. Keep it open until the client"
                                + " is closed, and then delete it. The line is:",
                        "  2 ID PASSWORD TIMEOUT PID STARTED SYSTEM DEVICE:INODE",
                        "- ID, PASSWORD: the session's ID and password, in hexadecimal",
                        "- TIMEOUT: the session timeout in milliseconds",
                        "- PID, STARTED: the process ID, and field 22 of /proc/self/stat",
                        "- SYSTEM: /proc/sys/kernel/random/boot_id, a slash, and the target of the link /proc/self/ns/pid",
                        "- DEVICE:INODE: st_dev and st_ino of the file, as decimal numbers",
                        "A file without a lock has neither the 2 nor the last field. In a Kubernetes pod, such programs"
                                + " need shareProcessNamespace: true.");
    }

    /** {@return the command for picocli} */
    CommandSpec spec() {
        return arguments.spec();
    }

    @Override
    public Integer call() throws IOException {
        Logging.info();
        PrintWriter out = spec().commandLine().getOut();
        Watchdog.start(directory.get(), servers::settings, problem -> out.println("pinfold: the watchdog " + problem));
        out.println("pinfold: watching the processes in " + directory.get());
        sayIfUseless(out);
        return new CompletableFuture<Integer>().join(); // a signal ends it
    }

    /** Otherwise a wrong address or login would show only after a crash. The servers may also start later than this process. */
    private void sayIfUseless(PrintWriter out) {
        try {
            servers.connect("watchdog").close();
        } catch (PinfoldException e) {
            out.println("pinfold: the watchdog cannot end sessions until the servers accept its connection: "
                    + e.getMessage());
        }
    }
}
