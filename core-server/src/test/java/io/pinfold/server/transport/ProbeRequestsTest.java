package io.pinfold.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.ProbeResult;
import io.pinfold.server.consensus.ProbeResult.Outcome;
import io.pinfold.server.engine.PeerLink;
import io.pinfold.wire.JuteReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProbeRequestsTest implements PeerLink {
    private final List<String> sent = new ArrayList<>();
    private final Map<Integer, Consumer<ProbeResult>> probing = new HashMap<>();
    private final Map<Integer, ProbeResult> results = new HashMap<>();
    private final ProbeRequests requests = new ProbeRequests(this, probing::put);
    private boolean isClosed;

    @ParameterizedTest
    @CsvSource({"NEW_WORKS, 00", "ONLY_OLD_WORKS, 01", "NEITHER_WORKS, 02"})
    void resultReachesItsOwnRequestAndAlwaysHasTheSameBytes(Outcome outcome, String code) {
        ask(3);
        ask(254);
        receive(sent.get(1));
        probing.get(254).accept(new ProbeResult(outcome, "a"));
        receive(sent.get(2));

        assertEquals(List.of("430000000100000003", "4300000002000000fe", "4400000002" + code + "0000000161"), sent);
        assertEquals(Map.of(254, new ProbeResult(outcome, "a")), results);
    }

    @ParameterizedTest
    @ValueSource(strings = {"43", "44000000020000000000", "44000000010300000000", "4400000001ff00000000"})
    void malformedFrameClosesTheLink(String frame) {
        ask(3);
        receive(frame);

        assertTrue(isClosed);
        assertEquals(Map.of(), results);
    }

    private void ask(int member) {
        requests.ask(member, result -> results.put(member, result));
    }

    private void receive(String frame) {
        byte[] bytes = HexFormat.of().parseHex(frame);
        assertTrue(ProbeRequests.handles(bytes[0]));
        requests.onFrame(new JuteReader().reset(bytes, 0, bytes.length));
    }

    @Override
    public void send(byte[] bytes, int length) {
        sent.add(HexFormat.of().formatHex(bytes, 0, length));
    }

    @Override
    public void close(String reason) {
        isClosed = true;
    }
}
