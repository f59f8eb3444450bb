package io.pinfold.cli;

import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Recognizes the processes of one run of a command, also after their parents have ended. Such a process is in the session of this
 * process, which shared daemons leave, and has the run's ID in its environment. This works only on Linux. Immutable.
 *
 * @param id the text that only the processes of this run have in their environment
 * @param session the ID of this process's session; empty on other systems
 * @param ownsSession whether this process was alone in its session before the run, as a service is. Then the environment does not matter,
 *     which many servers overwrite with their process title.
 */
record RunMark(String id, String session, boolean ownsSession) {
    private static final String VARIABLE = "PINFOLD_RUNS";

    /** {@return a new mark} Call it before starting any process for the run. */
    static RunMark create() {
        String session = ProcFs.session(ProcessHandle.current());
        boolean isAlone = seesAllOf(session) && othersIn(session).noneMatch(ProcFs::runs);
        return new RunMark(UUID.randomUUID().toString(), session, isAlone);
    }

    /**
     * A session that this process leads contains only its own descendants. Another may have members that are invisible: its ID is 0 if it
     * began outside this container, and a system that hides the processes of other users hides the first process too.
     */
    private static boolean seesAllOf(String session) {
        return session.equals(Long.toString(ProcessHandle.current().pid()))
                || (!session.equals("0")
                        && !ProcessHandle.of(1).map(ProcFs::session).orElse("").isEmpty());
    }

    private static Stream<ProcessHandle> othersIn(String session) {
        return session.isEmpty()
                ? Stream.empty()
                : ProcessHandle.allProcesses()
                        .filter(process -> ProcFs.session(process).equals(session))
                        .filter(process -> !process.equals(ProcessHandle.current()));
    }

    /** Adds this mark to a command's environment, which keeps the marks of the runs around this process. */
    void addTo(Map<String, String> environment) {
        environment.merge(VARIABLE, id, (outer, own) -> outer + "," + own);
    }

    /** {@return the processes that this mark identifies now} */
    Stream<ProcessHandle> processes() {
        return othersIn(session)
                .filter(process -> ownsSession || ProcFs.environment(process).contains(id));
    }
}
