/**
 * The liveness mode of the simulator. It chooses a majority of the members, the <em>core</em>, makes slow disks, slow links and the
 * faults of the other members permanent, and requires progress. The invariants of the other modes are checked, too.
 *
 * <p>{@code Conditions} are drawn from the seed. {@code LivenessRun} applies them to a {@code Stage}, and {@code Survival} causes
 * an {@code Incident} and a {@code Complication}. What the {@code Clients}, the {@code Readers} and the {@code Sessions} experience is
 * compared with limits that are small multiples of the fsync time and the round-trip time.
 */
@NullMarked
package io.pinfold.simulator.liveness;

import org.jspecify.annotations.NullMarked;
