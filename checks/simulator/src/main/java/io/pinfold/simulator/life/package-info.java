/**
 * Weeks in the life of an application that uses many recipes at once, on shared paths.
 *
 * <p>{@link io.pinfold.simulator.life.Life} repeats days: several processes of an {@link io.pinfold.simulator.life.Application} use the
 * recipes while {@link io.pinfold.simulator.life.Troubles} disturb them. Then all must work again, everything is closed, and a night later nothing
 * may be left. The checks know what the documentation promises, and no list of faults.
 *
 * <p>To add a use of a recipe, write a {@code Habit} and add it to {@code AllHabits}, both in the package {@code habits}.
 * Programs may block in calls of the library and of {@link io.pinfold.simulator.life.LifeWorld}, but nowhere else.
 *
 * <p>With even seeds, some processes use the client and the recipes of a released commit, as during a rolling
 * deployment. The first such run builds them from the project's history, so it needs a full clone and a JDK.
 *
 * <p>Handlers are slow or throw, and share small pools. Jobs and handlers stop halfway when their lease is lost, recipes
 * use separate namespace views, and short-lived processes shut down in any order while their code runs.
 * Each day has five minutes of troubles: lost connections,
 * requests and replies; slow links; a full quota, refused watches and missing permissions; wall clocks that are set by hours; and
 * operators who delete znodes, release a lock by force, or restore the place of a process that is gone.
 */
@NullMarked
package io.pinfold.simulator.life;

import org.jspecify.annotations.NullMarked;
