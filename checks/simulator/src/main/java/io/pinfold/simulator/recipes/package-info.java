/**
 * Programs that use the recipes, for the simulator.
 *
 * <p>There is a {@linkplain io.pinfold.simulator.recipes.RecipeFamily family} of programs for each recipe. The seed of a run chooses a few
 * families, so that runs stay short and a failure in one does not hide another.
 *
 * <p>To add a family:
 * <ol>
 *   <li>Write its {@link io.pinfold.simulator.recipes.RecipeWorkload}: a few {@link io.pinfold.simulator.recipes.Program}s, each with a
 *       {@link io.pinfold.simulator.recipes.Program.Script} for one lifetime of its process. The simulator pauses, kills and restarts them.
 *   <li>Write its checks. Use {@link io.pinfold.simulator.Holders} for what a program holds, and
 *       {@link io.pinfold.testing.sim.SimContext#onCommit} for what must hold in each committed state. Report a violation with
 *       {@link io.pinfold.testing.sim.SimContext#violated}; futures swallow exceptions of their callbacks. {@code requireDone} checks
 *       the end: all faults are over, and nothing new was begun for ten seconds.
 *   <li>Add the family to {@link io.pinfold.simulator.recipes.RecipeFamily}, and for each check a
 *       {@link io.pinfold.simulator.recipes.Mistake} that violates it. {@code MistakesTest} requires that the check finds it.
 * </ol>
 *
 * <p>Everything must follow from the seed. Get all randomness from {@link io.pinfold.testing.sim.SimContext#below} or
 * {@link io.pinfold.simulator.recipes.ProgramRun#below}, iterate only over ordered collections, and read no clock but that of the
 * simulation.
 *
 * <p>In some runs, other programs behave like Curator on the same znodes. No program may wait for ever, and each family
 * has these invariants:
 *
 * <ul>
 *   <li>{@code locks}, {@code read-write}, {@code lock-set}: one holder, or readers only; fencing tokens grow; first
 *       come, first served; writes of former holders are refused.
 *   <li>{@code semaphore}: never more permits than its size; several permits at once or none.
 *   <li>{@code rate-limiter}: no period of the leader's clock has more permits than the limit.
 *   <li>{@code jobs}: one run at a time; no period is completed twice.
 *   <li>{@code election}: one leader; observers see the terms in order.
 *   <li>{@code queue}: each item is handled by one consumer at a time, and acknowledged once; order per key;
 *       deduplication; dead letters only after a rejection or too many deliveries; no stored retry delay ends early, and no
 *       postponed delivery counts.
 *   <li>{@code batches}: the order per key, also while consumers poll a backlog that grows by whole buckets; a batch has
 *       at most one item of a key; each item is handled before it leaves the queue.
 *   <li>{@code replace}: a key is delivered again after each successful call; the last replacement wins; a key has at
 *       most one item that was never claimed.
 *   <li>{@code counter}: each change happens exactly once, or once or never if its outcome is unknown; no id twice.
 *   <li>{@code config}: each snapshot is a state of the tree; listeners get all differences.
 *   <li>{@code group}, {@code registry}: views are states of the tree; one member per name.
 *   <li>{@code partition}: one owner per resource.
 *   <li>{@code barrier}, {@code double-barrier}, {@code cyclic-barrier}, {@code latch}: no process passes too early.
 * </ul>
 */
@NullMarked
package io.pinfold.simulator.recipes;

import org.jspecify.annotations.NullMarked;
