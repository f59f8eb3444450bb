package io.pinfold.cli;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Subscription;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseLost;
import io.pinfold.framework.LeaseState;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Runs a command while a lease is held, and ends it when the lease is lost. Confined to the thread that runs it, which is
 * interrupted when this process is to end.
 */
final class LeasedCommandRunner {
    private static final int NOT_EXECUTABLE = 126;
    private static final int NOT_FOUND = 127;
    /** The exit codes after SIGHUP, SIGINT, SIGQUIT, SIGKILL and SIGTERM. Such a command has not left its processes on purpose. */
    private static final Set<Integer> ENDED_BY_SIGNAL = Set.of(129, 130, 131, 137, 143);
    /** A command that handles a signal to all processes can exit before this process has noticed that signal. */
    static final Duration SIGNAL_DELAY = Duration.ofSeconds(1);

    private static final Duration REMINDER = Duration.ofSeconds(10);

    private final PinfoldClient client;
    private final ServerOptions servers;
    private final ChildOptions options;
    private final PrintWriter err;
    /** If this is false, the command runs on without its lease, because nobody would repeat it. */
    private final boolean stopsOnLoss;

    /**
     * How it ended.
     *
     * @param exitCode the command's own, or why there is none
     * @param signalled whether a signal has asked this process to end
     * @param mayRunAgain whether only the loss of the lease has ended the command, and none of its processes is left
     */
    record Outcome(int exitCode, boolean signalled, boolean mayRunAgain) {}

    LeasedCommandRunner(
            PinfoldClient client, ServerOptions servers, ChildOptions options, PrintWriter err, boolean stopsOnLoss) {
        this.client = client;
        this.servers = servers;
        this.options = options;
        this.err = err;
        this.stopsOnLoss = stopsOnLoss;
    }

    /** Runs the command to its end; the lease is the caller's to close, after that. */
    Outcome run(String path, Lease lease, Map<String, String> more) throws InterruptedException {
        CompletableFuture<String> over = new CompletableFuture<>();
        if (stopsOnLoss) {
            lease.lost().thenAccept(lost -> over.complete(sentence(lost.reason())));
        }
        Subscription news = client.addSessionListener((session, state) -> stopIfUncertain(lease, over));
        RunMark mark = RunMark.create();
        try (OrphanGuard guard = new OrphanGuard(mark, grace())) {
            stopIfUncertain(lease, over); // what happened before is not news
            tell("holding " + path + ", token " + lease.fencingToken());
            return run(new Child(options.command(), environment(path, lease, more), mark, guard), lease, over);
        } catch (IOException e) {
            err.println("pinfold: " + e.getMessage());
            return new Outcome(
                    isNotExecutable(options.command().getFirst()) ? NOT_EXECUTABLE : NOT_FOUND, false, false);
        } finally {
            news.close();
        }
    }

    private Outcome run(Child child, Lease lease, CompletableFuture<String> over) throws InterruptedException {
        CompletableFuture<Integer> ended = child.ended();
        boolean isSignalled = false;
        try {
            CompletableFuture.anyOf(ended, over).get();
            if (!over.isDone() && ENDED_BY_SIGNAL.contains(ended.join())) {
                terminate(child, lease, over);
            } else {
                child.await(SIGNAL_DELAY, over); // Unless a signal arrives, what the command has left lives on.
            }
        } catch (InterruptedException e) { // this process is to end: so is the command, in its own time
            isSignalled = true;
            tell("forwarding the signal");
            terminate(child, lease, over);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause()); // neither fails
        }
        if (!over.isDone() && (!stopsOnLoss || lease.state() != LeaseState.LOST)) {
            tell("the command exited with code " + ended.join());
            return new Outcome(ended.join(), isSignalled, false);
        }
        String why = over.getNow("the lease was lost while the command was exiting");
        err.println("pinfold: lost " + lease.path() + ": " + why);
        child.end(grace());
        String survivors = child.remaining();
        if (!survivors.isEmpty()) {
            err.println("pinfold: these processes could not be ended, and run on without the lease: " + survivors
                    + ". If they belong to another user, run pinfold as that user");
        }
        return new Outcome(Failure.LOST, isSignalled, !isSignalled && survivors.isEmpty());
    }

    /** Waits for as long as the lease is held, because SIGKILL would cut a slow planned stop short. */
    private void terminate(Child child, Lease lease, CompletableFuture<String> over) throws InterruptedException {
        while (!child.terminate(REMINDER, over)) {
            err.println("pinfold: holding " + lease.path() + " until these processes have ended: " + child.remaining());
        }
    }

    /**
     * Java reports why a start failed only in a message, which changes between releases. If an executable file does not start,
     * its interpreter is missing, which counts as not found.
     */
    private static boolean isNotExecutable(String program) {
        List<File> files = Child.candidates(program);
        return files.stream().anyMatch(File::exists)
                && files.stream().noneMatch(file -> file.isFile() && file.canExecute());
    }

    private Duration grace() {
        return options.grace(client.session().timeout());
    }

    private void stopIfUncertain(Lease lease, CompletableFuture<String> over) {
        LeaseState state = lease.state();
        if (state == LeaseState.UNCERTAIN && options.stopsWhenUncertain()) {
            over.complete("the connection was lost");
        }
    }

    private Map<String, String> environment(String path, Lease lease, Map<String, String> more) {
        Map<String, String> environment = new HashMap<>(more);
        environment.put("PINFOLD_PATH", path);
        environment.put("PINFOLD_TOKEN", String.valueOf(lease.fencingToken()));
        environment.put("PINFOLD_LEASE", lease.path());
        environment.put(
                "PINFOLD_SESSION",
                String.format(Locale.ROOT, "0x%x", client.session().id()));
        environment.putAll(servers.environment());
        return environment;
    }

    private void tell(String what) {
        if (options.isVerbose()) {
            err.println("pinfold: " + what);
        }
    }

    private static String sentence(LeaseLost.Reason reason) {
        return switch (reason) {
            case TIME_RAN_OUT -> "no server responded in time, so the session may expire";
            case SESSION_EXPIRED -> "the session expired";
            case NODE_DELETED -> "its znode was deleted";
            case CLIENT_CLOSED -> "this process is shutting down";
        };
    }
}
