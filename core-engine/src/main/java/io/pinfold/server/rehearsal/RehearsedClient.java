package io.pinfold.server.rehearsal;

import io.pinfold.Acl;
import io.pinfold.server.engine.ClientLink;
import io.pinfold.server.engine.Connection;
import io.pinfold.wire.ConnectRequest;
import io.pinfold.wire.ConnectResponse;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A client that keeps its session from one member to the next. Confined to its {@link ElectionRehearsal}. */
final class RehearsedClient implements ClientLink {
    private static final String PATH = "/rehearsal";
    private static final byte[] DATA = new byte[100];

    private @Nullable RehearsedMember member;
    private @Nullable Connection connection;
    private long sessionId;
    private byte[] password = new byte[16];
    private boolean greeted;
    private int sent;
    private int answers;

    int answers() {
        return answers;
    }

    void connect(RehearsedMember server) {
        member = server;
        greeted = false;
        server.turn(() -> connection = server.engine().onConnected(this, "rehearsal"));
        JuteWriter out = new JuteWriter();
        new ConnectRequest(0, 0, 20_000, sessionId, password, false, true).write(out);
        send(out);
    }

    /** Creates the znode, and overwrites it from then on. */
    void write() {
        Request request = sent == 0
                ? new Request.Create(OpCode.CREATE, PATH, DATA, Acl.OPEN, 0, -1)
                : new Request.SetData(PATH, DATA, -1);
        JuteWriter out = new JuteWriter();
        out.writeInt(++sent);
        out.writeInt(request.opCode().number());
        request.write(out);
        send(out);
    }

    private void send(JuteWriter out) {
        Connection open = Objects.requireNonNull(connection);
        RehearsedMember server = Objects.requireNonNull(member);
        server.turn(() -> server.engine().onFrame(open, out.array(), 0, out.size()));
    }

    void disconnect() {
        Connection open = Objects.requireNonNull(connection);
        RehearsedMember server = Objects.requireNonNull(member);
        server.turn(() -> server.engine().onDisconnected(open));
    }

    @Override
    public void send(byte[] bytes, int length) {
        if (greeted) {
            answers++;
            return;
        }
        greeted = true;
        try {
            ConnectResponse response = ConnectResponse.read(new JuteReader().reset(bytes, 4, length));
            sessionId = response.sessionId();
            password = response.password();
        } catch (MalformedFrameException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close(String reason, boolean orderly) {
        throw new IllegalStateException(reason);
    }

    @Override
    public void read(boolean wanted) {}
}
