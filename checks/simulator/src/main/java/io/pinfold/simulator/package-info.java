/**
 * The project's own simulation, started by {@code pinfold sim}. A seed determines a plan of faults. Clients use the
 * simulated ensemble of {@code io.pinfold.testing.sim} meanwhile, and the plan of a failed run is reduced to the
 * necessary faults. {@link io.pinfold.simulator.recipes} contains the programs with recipes, and
 * {@link io.pinfold.simulator.liveness} the mode in which the faults never end.
 *
 * <h2>Phases of a run</h2>
 *
 * <ol>
 *   <li>One, three or five voters start with empty disks. Small limits for batches, files and epochs make rare states
 *       likely.
 *   <li>For about 13 seconds, clients work while faults occur. Each seed uses some kinds of faults, at different rates.
 *   <li>All faults end. The ensemble must serve within six seconds. All requests must get replies, all waiters their
 *       turn, and all members the same state.
 *   <li>All machines lose power. Only a majority of the voters with intact disks, chosen at random, starts again, and
 *       must serve with everything that was acknowledged. When the others are back, too, all must have the same state.
 * </ol>
 *
 * <p>The clients are ones that behave like ZooKeeper's, some that send malformed frames, Pinfold's own client, and
 * programs with recipes.
 *
 * <h2>Faults</h2>
 *
 * <ul>
 *   <li>Processes: crash, power loss (also within a disk operation), long pauses, start with an empty directory.
 *   <li>Clients: pauses, crashes, slow callbacks.
 *   <li>Network: broken, slow, half-open and one-way connections; partitions; late messages.
 *   <li>Disks: lost, kept or partly written sectors without an fsync; failed fsyncs; full or slow disks; unreadable
 *       sectors; flipped bits.
 *   <li>Clocks: different speeds; jumps of the wall clocks of members and programs by hours, in both directions.
 *   <li>Cluster: hand-overs, membership changes, loss of a majority of the disks, operators.
 * </ul>
 *
 * <p>The seeds of a build must reach each {@code RareState}.
 *
 * <h2>Operators</h2>
 *
 * <p>In a third of the seeds, operators do what the manual describes, one task after the other and in random order. In
 * half of these seeds, the other faults go on. A third of the ensembles that begin with one server grow in this way;
 * the server keeps its old configuration file, which lists no others.
 *
 * <ul>
 *   <li>Restart all members, the leader last ({@code rolling_restart}), after waiting until all members are ready.
 *   <li>Add all unused machines by configuration files ({@code add_listed}), after waiting until all members are ready.
 *   <li>Add a member with {@code reconfig}, perhaps again, with an empty directory ({@code add}).
 *   <li>Remove a member with {@code reconfig} ({@code remove}).
 *   <li>Replace a disk by an empty one, by an older copy, or damage it ({@code new_disk}, {@code copy_disk} and
 *       {@code old_copy}, {@code damaged_disk}), after waiting until all members are ready.
 * </ul>
 *
 * <p>They also make mistakes:
 *
 * <ul>
 *   <li>A configuration file that lists the first members only ({@code old_file}): the members stay the same.
 *   <li>Two members with the numbers of each other ({@code wrong_number}): both refuse to start.
 *   <li>The directory of another member ({@code copied_disk}): the member refuses to start.
 *   <li>Two new disks at once ({@code hasty_disk}): if the ensemble stops, it serves again when one of the old disks is
 *       back.
 * </ul>
 *
 * <p>{@code Operators} performs the tasks. Members link only if the server would link them, too: both use
 * {@code KnownMembers}. A new server with the number of a running member is not simulated; {@code WrongNumberTest}
 * shows that the members refuse it.
 *
 * <h2>Checks</h2>
 *
 * <p>The classes in {@code io.pinfold.testing.sim.oracle} check all invariants after each event. Examples:
 *
 * <ul>
 *   <li>There is one leader per epoch, and committed entries stay.
 *   <li>Nothing is acknowledged before it is on disk.
 *   <li>Each read equals a model of the tree at the zxid of its reply.
 *   <li>Requests of a session are applied in order, and events arrive before the state that they announce.
 *   <li>Sessions expire neither early nor late, and never come back. More than two ephemeral znodes are deleted in
 *       steps.
 * </ul>
 *
 * <p>To show that the checks work, the simulator takes away each {@code ReplicationRule} of the server, injects each
 * {@code PlantedBug} and {@code Mistake}, and must find them: {@code PlantedBugsTest}, {@code MistakesTest}. A build
 * does this for some of them; {@code -Dsim.planted=all} for all. {@code FollowerSimulationTest} and
 * {@code FollowerClientsTest} do the same with each {@code ZooKeeperBug}, which only {@code --follow} can inject.
 *
 * <p>Tests cover some small state spaces completely: all states of the links between three members
 * ({@code LinkStatesTest}), all lengths of a torn record ({@code TornTailTest}), and a power loss at each disk
 * operation ({@code CrashPointTest}, {@code DiskQueueTest}).
 *
 * <p>The packages {@code follow}, {@code recipes} and {@code life} describe the runs with {@code --follow},
 * {@code --recipes} and {@code --days}.
 */
@NullMarked
package io.pinfold.simulator;

import org.jspecify.annotations.NullMarked;
