package io.pinfold.spring;

import static io.pinfold.runner.RunnerUser.inThread;

import io.pinfold.runner.RunnerContractTest;
import io.pinfold.runner.RunnerUser;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;

/** The contract for the code that the starter runs. */
@Tag("slow")
class SpringRunnerTest extends RunnerContractTest {
    @Override
    protected List<SpringUser> allUsers() {
        return users().toList();
    }

    static Stream<SpringUser> users() {
        return Arrays.stream(SpringUser.values());
    }

    static Stream<SpringUser> starters() {
        return users().filter(user -> !user.runsAtTheEnd());
    }

    /** {@code Lock.lock()} cannot refuse to let its caller continue; its {@code unlock()} reports the loss. */
    static Stream<SpringUser> checkedStarters() {
        return starters().filter(user -> user != SpringUser.SPRING_LOCK_REGISTRY);
    }

    /** The interfaces of ShedLock and of a {@code Lock} have no method that says whether the lock is held. */
    static Stream<SpringUser> startersThatSayHeld() {
        return starters().filter(user -> user != SpringUser.SPRING_SHEDLOCK && user != SpringUser.SPRING_LOCK_REGISTRY);
    }

    static Stream<SpringUser> startersWithAStop() {
        return starters().filter(user -> user.stop() != RunnerUser.Stop.NONE);
    }

    static Stream<SpringUser> lateStarters() {
        return Stream.of(SpringUser.SPRING_SHEDLOCK, SpringUser.SPRING_LOCK_REGISTRY);
    }

    static Stream<Arguments> finalLosses() {
        return combine(starters(), Loss.SESSION, Loss.ZNODE);
    }

    static Stream<Arguments> losses() {
        return finalLosses();
    }

    @ParameterizedTest
    @EnumSource
    void stoppingASpringContextWaitsForTheCode(SpringUser user) throws Exception {
        Run run = begin(user, this::ignoreInterrupts);

        assertWaits(run, inThread(run::closeRecipe));
    }

    @ParameterizedTest
    @EnumSource
    void closingASpringContextWaitsForTheCode(SpringUser user) throws Exception {
        Run run = begin(user, this::ignoreInterrupts);

        assertWaits(run, inThread(run.application));
    }
}
