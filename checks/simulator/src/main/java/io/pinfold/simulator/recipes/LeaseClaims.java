package io.pinfold.simulator.recipes;

import io.pinfold.framework.LeaseState;
import io.pinfold.simulator.Holders.Claim;

/** Converts lease states for the checkers. Stateless. */
final class LeaseClaims {
    private LeaseClaims() {}

    /**
     * {@return the claim of a program whose lease is in this state} An uncertain lease still excludes others: its holder goes on working
     * until the lease reports its loss.
     */
    static Claim of(ProgramRun run, LeaseState state) {
        if (run.isOver()) {
            return Claim.OVER;
        }
        return switch (state) {
            case HELD, UNCERTAIN -> Claim.HELD;
            case LOST, RELEASED -> Claim.OVER;
        };
    }
}
