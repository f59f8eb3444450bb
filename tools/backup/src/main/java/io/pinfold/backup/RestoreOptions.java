package io.pinfold.backup;

import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;
import io.pinfold.shell.Connector;
import io.pinfold.shell.EnsembleStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongConsumer;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** How to bring a backup into a running ensemble. Confined to the thread that runs the command. */
final class RestoreOptions {
    /** The check that a restore answers. */
    static final String PLACED = "whether all znodes are there";

    /** Follows each message that offers to keep existing znodes. */
    static final String KEEP_WARNING =
            "If applications have run since the data was lost, keeping their znodes makes IDs"
                    + " repeat, because their counters began again at 0. In that case, stop the applications, overwrite the"
                    + " znodes, and raise the ID counters";

    private static final long NANOS_BETWEEN_REPORTS = 5_000_000_000L;

    @ArgGroup
    private Existing existing = new Existing();

    @Option(names = "--dry-run", description = "Only report what would be done, or why it would be refused.")
    private boolean isDryRun;

    /** Only one of them has a meaning. */
    private static final class Existing {
        @Option(
                names = "--keep",
                description =
                        "Leave znodes that exist with different content, and create the others. " + KEEP_WARNING + ".")
        private boolean isKept;

        @Option(names = "--replace", description = "Overwrite znodes that exist with different content.")
        private boolean isReplaced;
    }

    private ExistingPolicy policy() {
        if (existing.isReplaced) {
            return ExistingPolicy.REPLACE;
        }
        return existing.isKept ? ExistingPolicy.KEEP : ExistingPolicy.REFUSE;
    }

    /**
     * Restores a subtree, or says what that would do.
     *
     * @param checks has {@link #PLACED}, and perhaps what the caller found out about the file
     * @return whether there are znodes left to create, because it was a dry run
     */
    boolean restore(
            Path file,
            Selection selection,
            Connector connector,
            PinfoldClient client,
            PrintWriter out,
            Checklist checks)
            throws IOException, InterruptedException {
        try (RestoreSurvey survey = RestoreSurvey.of(file, client, selection)) {
            requireNoConflict(survey, selection, out);
            RestoreBudget budget = budget(connector, client);
            new RestoreRehearsal(client, selection, policy(), survey, budget)
                    .run(file)
                    .forEach(limit -> out.println("not checked in advance: " + limit));
            if (isDryRun) {
                return survey.missing() > 0;
            }
            SubtreeRestore restore = new SubtreeRestore(
                    client, selection, policy(), survey, budget.requestLimit(), reports(survey, out));
            run(restore, file, survey, out, checks);
        }
        Verdict verdict = checks.verdict();
        if (!verdict.isGood()) {
            throw new IOException(selection.top() + " is only partly restored: " + verdict.reason());
        }
        out.println(selection.top() + " is restored");
        return false;
    }

    private void requireNoConflict(RestoreSurvey survey, Selection selection, PrintWriter out) throws IOException {
        if (survey.znodes() == 0) {
            throw new IOException("the backup has no znode " + selection.top());
        }
        if (isDryRun) {
            print(out, "%,d znodes to create, %,d exist unchanged, %,d exist with different content", survey);
            survey.examples().forEach(path -> out.println("different content: " + path));
        }
        if (survey.different() > 0 && policy() == ExistingPolicy.REFUSE) {
            throw new IOException(String.format(
                    Locale.ROOT,
                    "nothing was changed, because %,d znodes exist with different content, such as %s; --keep leaves"
                            + " them, --replace overwrites them. %s",
                    survey.different(),
                    survey.examples().get(0),
                    KEEP_WARNING));
        }
    }

    private void run(SubtreeRestore restore, Path file, RestoreSurvey survey, PrintWriter out, Checklist checks)
            throws IOException, InterruptedException {
        String last = policy() == ExistingPolicy.REPLACE ? "overwriting %,d" : "keeping %,d";
        print(out, "Creating %,d znodes; %,d exist unchanged; " + last + " with different content", survey);
        restore.reportTo(out::println);
        long placed;
        InterruptOnExit signals = new InterruptOnExit(out::println);
        try {
            placed = restore.run(file);
        } catch (IOException | PinfoldException | InterruptedException e) {
            out.println(restore.result());
            out.println("To continue, remove the cause and run the same command again with the same login.");
            throw e;
        } finally {
            signals.close();
        }
        if (placed == survey.compared()) {
            checks.good(PLACED);
        } else {
            checks.bad(PLACED, String.format(Locale.ROOT, "%,d of %,d znodes are there", placed, survey.compared()));
        }
    }

    private static RestoreBudget budget(Connector connector, PinfoldClient client) {
        Map<String, String> facts = EnsembleStatus.firstAnswer(connector);
        String free = facts.get("Data free");
        String enforced = facts.get("Quotas enforced");
        String longest = facts.get("Request limit");
        return new RestoreBudget(
                client,
                longest == null ? RequestLimit.UNKNOWN : RequestLimit.of(Integer.parseInt(longest)),
                free == null ? null : Long.valueOf(free),
                enforced == null ? null : Boolean.valueOf(enforced));
    }

    private static void print(PrintWriter out, String format, RestoreSurvey survey) {
        out.println(String.format(Locale.ROOT, format, survey.missing(), survey.equal(), survey.different()));
    }

    private static LongConsumer reports(RestoreSurvey survey, PrintWriter out) {
        long[] last = {System.nanoTime()};
        return done -> {
            if (System.nanoTime() - last[0] > NANOS_BETWEEN_REPORTS) {
                last[0] = System.nanoTime();
                out.println(String.format(Locale.ROOT, "%,d of %,d znodes", done, survey.znodes()));
            }
        };
    }
}
