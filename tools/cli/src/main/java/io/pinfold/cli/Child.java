package io.pinfold.cli;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toCollection;

import io.pinfold.shell.UserLocale;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A command that runs as a child of this process, with this process's input, output and process group, and all of its processes. These
 * are its descendants, the processes with its {@link RunMark}, and their descendants. Confined to the thread that started it.
 */
final class Child {
    /** For processes that were killed to be gone. */
    private static final Duration BURIAL = Duration.ofSeconds(2);

    private static final long POLL_NANOS = 20_000_000L;

    private final Process root;
    private final RunMark mark;
    private final OrphanGuard guard;
    /** The processes that have received SIGTERM from this one. Some programs take a second signal as a request to abort. */
    private final Set<ProcessHandle> terminated = new HashSet<>();
    /** The processes that ran at the last search. They stay known when their parents end, even without the mark. */
    private Set<ProcessHandle> family;

    /** Starts a command with more in its environment. */
    Child(List<String> command, Map<String, String> more, RunMark mark, OrphanGuard guard) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().putAll(more);
        mark.addTo(builder.environment());
        this.root = UserLocale.start(builder);
        this.mark = mark;
        this.guard = guard;
        this.family = Set.of(root.toHandle());
        guard.guard(family);
    }

    /** {@return the files that the name of a program can mean, in the order in which a shell tries them} */
    static List<File> candidates(String program) {
        return program.contains(File.separator)
                ? List.of(new File(program))
                : Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                        .map(directory -> new File(directory.isEmpty() ? "." : directory, program))
                        .filter(File::isFile)
                        .toList();
    }

    /** {@return the exit code, when the command has ended; 128 and more for a signal} */
    CompletableFuture<Integer> ended() {
        return root.onExit().thenApply(Process::exitValue);
    }

    /** {@return the PIDs and programs of the processes that run} Their arguments may contain secrets. */
    String remaining() {
        return search().stream()
                .map(each -> each.pid()
                        + each.info()
                                .command()
                                .map(path -> " (" + new File(path).getName() + ")")
                                .orElse(""))
                .collect(joining(", "));
    }

    /** {@return whether all processes have ended within a time, or the wait was called off} It sends no signal. */
    boolean await(Duration timeout, Future<?> calledOff) throws InterruptedException {
        return poll(timeout, () -> calledOff.isDone() || areGone());
    }

    /**
     * Like {@link #await}, but sends SIGTERM to the command, and to its other processes once it has exited. Call it again to wait longer.
     */
    boolean terminate(Duration timeout, Future<?> calledOff) throws InterruptedException {
        search();
        return poll(timeout, () -> {
            if (calledOff.isDone() || areGone()) {
                return true;
            }
            if (family.contains(root.toHandle())) {
                terminateOnce(root.toHandle());
            } else {
                terminateRest();
            }
            return false;
        });
    }

    /**
     * The first call signals all processes. What they start afterwards may be a step of their cleanup, and so is left to them. If its
     * parent ends, however, nobody else would stop it.
     */
    private void terminateRest() {
        boolean isFirst = terminated.stream().allMatch(root.toHandle()::equals);
        family.stream()
                .filter(each -> !terminated.contains(each))
                .filter(each ->
                        isFirst || each.parent().filter(family::contains).isEmpty())
                .toList()
                .forEach(this::terminateOnce);
    }

    private void terminateOnce(ProcessHandle process) {
        if (terminated.add(process)) {
            process.destroy();
        }
    }

    /** Sends SIGTERM to all processes, and SIGKILL after a grace period or when this thread is interrupted. */
    void end(Duration grace) throws InterruptedException {
        search().forEach(this::terminateOnce);
        try {
            poll(grace, this::areGone);
        } finally {
            search().forEach(ProcessHandle::destroyForcibly);
            search().forEach(ProcessHandle::destroyForcibly); // Some may have started during the first search.
        }
        poll(BURIAL, this::areGone);
    }

    /** A search can miss a process that is just starting, so only two empty ones count. */
    private boolean areGone() {
        boolean isUnchanged = !family.isEmpty() && family.stream().allMatch(ProcFs::runs);
        return !isUnchanged && search().isEmpty() && search().isEmpty();
    }

    private Set<ProcessHandle> search() {
        Set<ProcessHandle> known = running(Stream.concat(family.stream(), mark.processes()));
        // Each call of descendants() reads all processes of the system, so only the root of each tree gets one.
        Stream<ProcessHandle> descendants = known.stream()
                .filter(each -> each.parent().filter(known::contains).isEmpty())
                .flatMap(ProcessHandle::descendants);
        family = running(Stream.concat(known.stream(), descendants));
        guard.guard(family);
        return family;
    }

    private Set<ProcessHandle> running(Stream<ProcessHandle> processes) {
        return processes.filter(each -> !guard.is(each) && ProcFs.runs(each)).collect(toCollection(LinkedHashSet::new));
    }

    private static boolean poll(Duration timeout, BooleanSupplier isDone) throws InterruptedException {
        long begun = System.nanoTime();
        while (!isDone.getAsBoolean()) {
            if (System.nanoTime() - begun >= timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
        return true;
    }
}
