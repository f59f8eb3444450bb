package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForwardedMultiTest {
    @ParameterizedTest
    @ValueSource(ints = {58_000, 150_000})
    @Tag("slow")
    void largeTransactionThroughAFollowerFailsLikeAnyOther(int size) {
        EngineTeam team = new EngineTeam(3);
        EngineClient client = team.member(2).session();
        List<Request> ops = new ArrayList<>(Collections.nCopies(size, new Request.Check("/", -1)));
        ops.add(new Request.Check("/missing", -1));

        client.send(new Request.Multi(ops));
        client.create("/next");
        team.settleSubmitted(2);

        assertEquals(List.of("1 0", "2 0"), client.received());
    }
}
