package io.pinfold.console.monitor;

import io.pinfold.Acl;
import io.pinfold.console.diagnosis.Diagnosis;
import io.pinfold.console.diagnosis.Problem;
import io.pinfold.server.admin.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * What the monitor adds to the pages of the console, so that they say the same as {@code pinfold why}. Immutable.
 *
 * @param member the member that serves the pages
 */
public record Diagnoses(MemberInfo member) {
    /** {@return a diagnosis with silent holders, and the alarms of its path that a reader may see} */
    public Diagnosis complete(Diagnosis found, Predicate<List<Acl>> mayRead) {
        return member.monitor().get() instanceof MemberMonitor monitor
                ? monitor.report(mayRead).addTo(found, "")
                : found;
    }

    /** {@return what is known to be wrong with a recipe that a reader may read, the worst first} */
    public List<Problem> problems(Recipe recipe, Predicate<List<Acl>> mayRead) {
        List<Problem> problems = new ArrayList<>();
        TreeSurvey.Result survey =
                member.monitor().get() instanceof MemberMonitor monitor ? monitor.latestSurvey() : null;
        if (survey != null) {
            DeadlockSearch.Deadlock deadlock = survey.deadlocks().get(recipe.path());
            if (deadlock != null
                    && recipe.waiters() > 0
                    && deadlock.acls().stream().allMatch(mayRead)) {
                problems.add(deadlock.problem());
            }
            for (ContenderInfo holder : recipe.holding()) {
                Long silent = survey.silentMillis().get(holder.token());
                if (silent != null && mayRead.test(holder.acl())) {
                    problems.add(Problem.silentHolder(holder.as("holder"), silent));
                }
            }
        }
        problems.addAll(recipe.problems(mayRead));
        return problems;
    }
}
