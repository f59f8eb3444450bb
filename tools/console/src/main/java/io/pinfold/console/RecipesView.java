package io.pinfold.console;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pinfold.console.diagnosis.Problem;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.console.monitor.ContenderInfo;
import io.pinfold.console.monitor.Diagnoses;
import io.pinfold.console.monitor.QueueCounts;
import io.pinfold.console.monitor.Recipe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Locks, read-write locks, semaphores and elections, those first that somebody waits for the longest; or queues, those with problems first. */
final class RecipesView implements View {
    private static final int MOST_ROWS = 200;

    private static final Comparator<Recipe> BY_WAIT = Comparator.comparingLong(
                    (Recipe recipe) -> recipe.waitingSinceMillis() == 0 ? Long.MAX_VALUE : recipe.waitingSinceMillis())
            .thenComparing(recipe -> recipe.first() == null)
            .thenComparing(Recipe::path);

    private final RecipeIndex index;
    private final Diagnoses diagnoses;
    private final boolean areQueues;

    RecipesView(RecipeIndex index, Diagnoses diagnoses, boolean areQueues) {
        this.diagnoses = diagnoses;
        this.index = index;
        this.areQueues = areQueues;
    }

    @Override
    public Set<Refresh> refresh() {
        return Set.of(Refresh.RECIPES, Refresh.TIME); // a holder falls silent without a change
    }

    @Override
    public CompletableFuture<String> read(Viewer viewer, Query query) {
        String filter = query.text("filter").toLowerCase(Locale.ROOT);
        Comparator<Recipe> order = areQueues
                ? Comparator.comparing((Recipe queue) ->
                                diagnoses.problems(queue, viewer::mayRead).isEmpty())
                        .thenComparing(Recipe::path)
                : BY_WAIT;
        PriorityQueue<Recipe> best = new PriorityQueue<>(order.reversed());
        int total = 0;
        int hidden = 0;
        int waited = 0;
        List<String> gaps = index.gaps(!areQueues);
        for (Recipe recipe : index.recipes()) {
            if (areQueues != (recipe.kind() == RecipeKind.QUEUE)) {
                continue;
            }
            if (!viewer.maySee(recipe.visibility())) {
                hidden++;
            } else if (matches(viewer, recipe, filter)) {
                total++;
                waited += recipe.waiters() > 0 ? 1 : 0;
                best.add(recipe);
                if (best.size() > MOST_ROWS) {
                    best.remove();
                }
            } else if (!recipe.holding().stream().allMatch(holder -> viewer.mayRead(holder.acl()))) {
                hidden++; // one of them may be wanted
            }
        }
        if (hidden > 0) {
            gaps.add("you may not read " + hidden + " more");
        }
        List<Recipe> rows = new ArrayList<>(best);
        rows.sort(order);
        int all = total;
        int contended = waited;
        return CompletableFuture.completedFuture(Json.object(json -> {
            json.writeNumberField("total", all);
            json.writeNumberField("contended", contended);
            Json.writeGaps(gaps, json);
            json.writeArrayFieldStart("rows");
            for (Recipe row : rows) {
                write(viewer, row, json);
            }
            json.writeEndArray();
        }));
    }

    private static boolean matches(Viewer viewer, Recipe recipe, String filter) {
        if (filter.isEmpty() || recipe.path().toLowerCase(Locale.ROOT).contains(filter)) {
            return true;
        }
        return recipe.holding().stream()
                .filter(holder -> viewer.mayRead(holder.acl()))
                .anyMatch(holder -> holder.owner().toLowerCase(Locale.ROOT).contains(filter)
                        || Json.hex(holder.sessionId()).equals(filter));
    }

    private void write(Viewer viewer, Recipe recipe, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField("path", recipe.path());
        json.writeStringField("kind", recipe.kind().toString());
        QueueCounts queue = recipe.queue();
        Problem.write(diagnoses.problems(recipe, viewer::mayRead), json);
        if (queue != null) {
            json.writeNumberField("waiting", queue.waiting());
            json.writeNumberField("claimed", queue.claimed());
            json.writeNumberField("delayed", queue.delayed());
            json.writeNumberField("dead", queue.dead());
            json.writeNumberField("oldest", queue.oldestMillis());
            json.writeNumberField("dueSince", queue.dueSinceMillis());
            json.writeBooleanField("isPaused", queue.isPaused());
            writeConsumers(viewer, recipe, json);
            json.writeNumberField("perMinute", index.history().itemsPerMinute(recipe.path()));
        } else {
            json.writeNumberField("size", recipe.size());
            json.writeNumberField("holders", recipe.holders());
            json.writeNumberField("waiters", recipe.waiters());
            json.writeNumberField("waitingSince", recipe.waitingSinceMillis());
            write(viewer, recipe.first(), json);
        }
        json.writeEndObject();
    }

    /** Writes the consumers that hold claims, each with the number of its claims. */
    private static void writeConsumers(Viewer viewer, Recipe queue, JsonGenerator json) throws IOException {
        Map<Long, List<ContenderInfo>> bySession = queue.holding().stream()
                .filter(claim -> viewer.mayRead(claim.acl()))
                .collect(Collectors.groupingBy(ContenderInfo::sessionId, TreeMap::new, Collectors.toList()));
        json.writeArrayFieldStart("consumers");
        for (List<ContenderInfo> claims : bySession.values()) {
            json.writeStartObject();
            json.writeStringField("name", claims.get(0).owner());
            json.writeStringField("session", Json.hex(claims.get(0).sessionId()));
            json.writeNumberField("claims", claims.size());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void write(Viewer viewer, @Nullable ContenderInfo first, JsonGenerator json) throws IOException {
        if (first != null && viewer.mayRead(first.acl())) {
            json.writeStringField("holder", first.owner());
            json.writeStringField("session", Json.hex(first.sessionId()));
            json.writeStringField("token", Long.toString(first.token()));
            json.writeNumberField("since", first.sinceMillis());
        }
    }
}
