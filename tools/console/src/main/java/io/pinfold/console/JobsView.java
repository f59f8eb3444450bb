package io.pinfold.console;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pinfold.console.diagnosis.RecipeLayout.JobRecord;
import io.pinfold.console.monitor.ContenderInfo;
import io.pinfold.console.monitor.JobState;
import io.pinfold.console.monitor.Recipe;
import io.pinfold.locks.format.StoredFailure;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The jobs with their last recorded run, their failure and their present runner. Failed jobs come first. */
final class JobsView implements View {
    private static final int MAX_ROWS = 200;
    private static final Comparator<Recipe> ORDER =
            Comparator.comparing((Recipe job) -> stateOf(job).failure() == null).thenComparing(Recipe::path);

    private final RecipeIndex index;

    JobsView(RecipeIndex index) {
        this.index = index;
    }

    @Override
    public Set<Refresh> refresh() {
        return Set.of(Refresh.RECIPES);
    }

    @Override
    public CompletableFuture<String> read(Viewer viewer, Query query) {
        RecipeFilter filter = new RecipeFilter(viewer, query.text("filter"));
        index.recipes().stream().filter(recipe -> recipe.job() != null).forEach(filter::offer);
        List<String> gaps = index.gaps(true);
        gaps.addAll(filter.gaps());
        List<Recipe> rows =
                filter.matches().stream().sorted(ORDER).limit(MAX_ROWS).toList();
        return CompletableFuture.completedFuture(Json.object(json -> {
            json.writeNumberField("total", filter.matches().size());
            Json.writeGaps(gaps, json);
            json.writeArrayFieldStart("rows");
            for (Recipe row : rows) {
                json.writeStartObject();
                json.writeStringField("path", row.path());
                writeRecord(row, json);
                writeFailure(viewer, stateOf(row), json);
                writeRunner(viewer, stateOf(row), json);
                json.writeEndObject();
            }
            json.writeEndArray();
        }));
    }

    private static JobState stateOf(Recipe job) {
        return Objects.requireNonNull(job.job());
    }

    private static void writeRecord(Recipe job, JsonGenerator json) throws IOException {
        JobRecord last = stateOf(job).last();
        if (last != null) {
            json.writeObjectFieldStart("last");
            json.writeNumberField("at", job.stat().mtime());
            json.writeStringField("owner", last.owner());
            json.writeEndObject();
        }
    }

    /** A failure that the viewer may not read has no fields. Like the error of a queue's item, the exception needs a login. */
    private static void writeFailure(Viewer viewer, JobState job, JsonGenerator json) throws IOException {
        StoredFailure failure = job.failure();
        if (failure == null) {
            return;
        }
        json.writeObjectFieldStart("failure");
        if (viewer.mayRead(job.failureAcl())) {
            json.writeNumberField("at", failure.time().toEpochMilli());
            json.writeNumberField("count", failure.count());
            json.writeStringField("owner", failure.owner());
            if (viewer.isLoggedIn()) {
                json.writeStringField("exception", failure.exceptionClass());
            }
        }
        json.writeEndObject();
    }

    /** A runner that the viewer may not read has no fields. With {@code holdAtLeast}, it keeps the lock after its run. */
    private static void writeRunner(Viewer viewer, JobState job, JsonGenerator json) throws IOException {
        ContenderInfo runner = job.runner();
        if (runner == null) {
            return;
        }
        json.writeObjectFieldStart("runner");
        if (viewer.mayRead(runner.acl())) {
            json.writeStringField("owner", runner.owner());
            json.writeStringField("session", Json.hex(runner.sessionId()));
            json.writeNumberField("since", runner.sinceMillis());
            StoredFailure failure = viewer.mayRead(job.failureAcl()) ? job.failure() : null;
            JobRecord last = job.last();
            json.writeBooleanField("hasFailed", failure != null && failure.fencingToken() == runner.token());
            json.writeBooleanField("isRecorded", last != null && last.fencingToken() == runner.token());
        }
        json.writeEndObject();
    }
}
