package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.AuthId;
import io.pinfold.server.engine.PendingRequest.Kind;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwardingCodecTest {
    @Test
    void forwardedChangeContainsTheIdentitiesOfItsClient() throws MalformedFrameException {
        List<AuthId> identities = List.of(new AuthId("ip", "10.0.0.7"), new AuthId("digest", "bob:hash"));
        Request request = new Request.Delete("/a", 3);
        JuteWriter out = new JuteWriter();
        ForwardedRequest forwarded = new ForwardedRequest(Kind.WRITE, 1, 5, 2, 3, 4, 0, request, identities);
        ForwardingCodec.writeRequest(out, forwarded);

        JuteReader in = new JuteReader(out.toByteArray());
        in.readByte();
        for (int i = 0; i < 3; i++) {
            in.readLong();
        }
        in.readInt();
        in.readInt();
        assertEquals(request.opCode().number(), in.readInt());
        assertEquals(request, RequestCodec.read(request.opCode(), in));
        assertEquals(identities, ReplyFieldCodec.readAuthIds(in));
        assertEquals(0, in.remaining());
        assertEquals(forwarded, ForwardingCodec.readRequest(new JuteReader(out.toByteArray()), 1));
    }
}
