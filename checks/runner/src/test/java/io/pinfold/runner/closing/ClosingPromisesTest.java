package io.pinfold.runner.closing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.testing.kit.SimulatedEnsemble;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Closes generated applications in simulated time, and judges them only by the five promises of closing. */
@Tag("tunable")
class ClosingPromisesTest {
    static LongStream seeds() {
        long first = Long.getLong("pinfold.seed", 1);
        return LongStream.range(first, first + Long.getLong("pinfold.closing.seeds", 30));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyProgramKeepsThePromises(long seed) throws Exception {
        Program program = Program.generate(seed);
        SimulatedEnsemble.run(1, seed, ensemble -> {
            History history = new Application(ensemble, program).run();

            assertThat(new Promises(program, history).broken())
                    .as(
                            "-Dpinfold.seed=%d, with the signal at %d and the exit at %d: %s",
                            seed, history.signal, history.halt, program)
                    .isEmpty();
        });
    }
}
