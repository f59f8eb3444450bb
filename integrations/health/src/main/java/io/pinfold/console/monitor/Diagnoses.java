package io.pinfold.console.monitor;

import io.pinfold.Acl;
import io.pinfold.client.PinfoldClient;
import io.pinfold.console.diagnosis.Diagnosis;
import io.pinfold.console.diagnosis.Problem;
import io.pinfold.server.admin.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What the monitor adds to the pages of the console, so that they say the same as the alarms and {@code pinfold why}. Immutable.
 *
 * @param member the member that serves the pages
 */
public record Diagnoses(MemberInfo member) {
    private Optional<MemberMonitor> monitor() {
        return member.monitor().get() instanceof MemberMonitor monitor ? Optional.of(monitor) : Optional.empty();
    }

    /** {@return a diagnosis with silent holders and the alarms of its path} Blocks on the reader's client. */
    public Diagnosis complete(Diagnosis found, PinfoldClient client, Predicate<List<Acl>> mayRead) {
        return monitor()
                .map(monitor -> monitor.report(mayRead).addTo(found, client, ""))
                .orElse(found);
    }

    /** {@return the load that another member reported a few seconds ago; empty if it did not} */
    public Map<String, String> figuresOf(int other) {
        return monitor().map(monitor -> monitor.figuresOf(other)).orElse(Map.of());
    }

    /** {@return what is known to be wrong with a recipe that a reader may see, the worst first} */
    public List<Problem> problems(Recipe recipe, Predicate<List<Acl>> mayRead) {
        List<Problem> problems = new ArrayList<>();
        monitor().map(MemberMonitor::latestSurvey).ifPresent(survey -> {
            TreeSurvey.Deadlock deadlock = survey.deadlocks().get(recipe.path());
            if (deadlock != null
                    && deadlock.hasLasted()
                    && recipe.waiters() > 0
                    && deadlock.visibility().allows(mayRead)) {
                problems.add(deadlock.problem());
            }
            for (ContenderInfo holder : recipe.holding()) {
                Long silent = survey.silentMillis().get(holder.token());
                if (silent != null && recipe.queue() == null && mayRead.test(holder.acl())) {
                    problems.add(Problem.silentHolder(holder.as("holder"), silent));
                }
            }
        });
        if (problems.isEmpty()) { // otherwise they explain the wait
            boolean isHolderHidden =
                    recipe.queue() == null && !recipe.withHolders().allows(mayRead);
            for (RecipeRules.Condition condition :
                    monitor().map(monitor -> monitor.conditions(recipe)).orElse(List.of())) {
                Problem problem = condition.problem();
                problems.add(
                        isHolderHidden
                                ? new Problem(
                                        problem.name(),
                                        "the first waiter is blocked by a holder that you may not read",
                                        problem.remedy())
                                : problem);
            }
        }
        problems.addAll(recipe.problems(mayRead));
        return problems;
    }
}
