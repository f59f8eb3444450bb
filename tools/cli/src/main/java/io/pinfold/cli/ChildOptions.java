package io.pinfold.cli;

import io.pinfold.shell.DurationConverter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What to run while holding, and what to do with it when that is over. Confined to the thread that runs the command. */
final class ChildOptions {
    static final String ARGUMENTS =
            "Arguments: everything after -- belongs to COMMAND. If COMMAND begins earlier, pinfold takes its own options and"
                    + " the first -- from among the arguments, and prints a warning. There, it refuses a help or version"
                    + " option, and -v or --verbose directly before an argument, with exit code 2.";
    static final String ENVIRONMENT =
            "Environment: COMMAND inherits your environment and these variables. PINFOLD_TOKEN is the fencing token; send"
                    + " it with each write to a resource that rejects older tokens. PINFOLD_PATH is PATH, PINFOLD_LEASE is"
                    + " the znode of the lease (which a transaction can check), and PINFOLD_SESSION is the session ID."
                    + " PINFOLD_SERVERS and the variables of the security options let a pinfold command inside COMMAND use"
                    + " the same servers and credentials.";
    static final String JAVA_OPTIONS =
            "Java options: COMMAND gets JAVA_TOOL_OPTIONS, JDK_JAVA_OPTIONS and _JAVA_OPTIONS unchanged. Except on Windows,"
                    + " pinfold's own Java does not see the agents, JMX, the collector and logging in them, unless these are"
                    + " in a file of options. It sees all other options, such as a JAAS file.";
    static final String LOSS =
            "Losing the lease: COMMAND and all processes that it started receive SIGTERM, and SIGKILL after --grace. By"
                    + " default, they have exited before the server can grant the lock or the leadership to another"
                    + " process. A lost connection alone does not end the lease, because the session may survive it."
                    + " pinfold names the processes that it could not end, such as those of another user. On Linux, it"
                    + " refuses a COMMAND that begins with sudo or a similar program, unless it may signal all users.";
    static final String SIGNALS =
            "Signals: pinfold forwards SIGTERM, SIGINT and SIGHUP to COMMAND as SIGTERM. When COMMAND has then exited, or"
                    + " if its exit code says that such a signal, SIGQUIT or SIGKILL has ended it, its remaining processes"
                    + " receive SIGTERM. pinfold holds the lease until all have ended, and lists them every 10 s. After any"
                    + " other end of COMMAND, they keep running. If pinfold itself receives SIGKILL, a helper in /bin/sh"
                    + " ends them as if the lease were lost. Windows has neither that shell nor SIGTERM, so COMMAND"
                    + " outlives a killed pinfold there, and is otherwise killed immediately.%n%n"
                    + "Processes: those of COMMAND are its descendants. On Linux, they include the processes in the session"
                    + " of pinfold that have inherited the mark in PINFOLD_RUNS, and the whole session if pinfold was alone"
                    + " in it, as under a service manager. Start a daemon that must outlive a signal or a loss with setsid"
                    + " -f.";

    /** What to do when the connection is lost, and whoever holds may lose soon. */
    enum Uncertain {
        /** Goes on until it is lost. */
        CONTINUE,
        /** Ends the command at once. */
        STOP
    }

    @Parameters(index = "0", paramLabel = "PATH", description = "Path of the lock, the election or the job.")
    private String path = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The command and its arguments. Put -- before it.")
    private List<String> command = List.of();

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "Time between SIGTERM and SIGKILL when the lease is lost; default: a quarter of the session timeout.")
    private @Nullable Duration grace;

    @Option(
            names = "--uncertain",
            paramLabel = "WHAT",
            defaultValue = "continue",
            description =
                    "What to do when the connection is lost: continue (default) runs COMMAND until the lease is lost; stop terminates it immediately.")
    private Uncertain uncertain = Uncertain.CONTINUE;

    @Option(
            names = {"-v", "--verbose"},
            description = "Report progress on standard error.")
    private boolean verbose;

    String path() {
        return path;
    }

    List<String> command() {
        return command;
    }

    /** Refuses a command that could not be ended, and warns if it has lost arguments. Call it before anything is acquired. */
    void check(CommandSpec spec) {
        ChildArguments.warnIfChanged(spec, command);
        UserSwitch.refuse(command);
    }

    /** {@return how long the command may take to end; by default it is gone before the server can give the place away} */
    Duration grace(Duration sessionTimeout) {
        Duration wished = grace;
        return wished == null ? sessionTimeout.dividedBy(4) : wished;
    }

    boolean stopsWhenUncertain() {
        return uncertain == Uncertain.STOP;
    }

    boolean isVerbose() {
        return verbose;
    }
}
