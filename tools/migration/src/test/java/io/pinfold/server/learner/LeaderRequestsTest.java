package io.pinfold.server.learner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.security.SecureRandom;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaderRequestsTest {
    /** Several servers follow with the same id, and all join a new leader at the same time. */
    @Test
    void sessionsOfServersThatJoinAtTheSameTimeDiffer() {
        Set<Long> first = LongStream.range(0, 100)
                .map(server -> LeaderRequests.firstSession(new SecureRandom().nextLong(), 254))
                .boxed()
                .collect(Collectors.toSet());

        assertEquals(100, first.size());
        first.forEach(session -> assertEquals(254, session >>> 56));
    }
}
