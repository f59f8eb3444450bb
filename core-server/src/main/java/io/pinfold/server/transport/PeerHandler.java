package io.pinfold.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.concurrent.ScheduledFuture;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.consensus.ProbeResult;
import io.pinfold.server.engine.PeerLink;
import io.pinfold.server.engine.members.PeerAdmission;
import io.pinfold.wire.FrameDecoder;
import io.pinfold.wire.FrameLimits;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One socket between two members: greets, then carries frames of the engine, each with its length and checksum in front. A link
 * that is idle is kept alive by empty frames, and one that stays silent is given up. Confined to the node loop.
 */
final class PeerHandler extends ChannelInboundHandlerAdapter implements PeerLink {
    static final int CHECKSUM_BYTES = 4;
    private static final int HEADER_BYTES = 4 + CHECKSUM_BYTES;
    private static final int MAX_FRAME_BYTES = 512 << 20;
    /** A peer that leaves more than this unread is as good as gone. */
    private static final long MAX_QUEUED_BYTES = 256L << 20;

    private static final int TICK_MILLIS = 500;
    private static final int SILENT_TICKS = 10;
    /** A live peer sends something in each tick. */
    private static final int HEARD_TICKS = 2;
    /** First byte of a frame with the members; the frames of the engine begin with others. */
    private static final byte MEMBERS = 64;
    /** First byte of the question for the health of a member, and of its answer, which is text. */
    private static final byte HEALTH_QUESTION = 65;

    private static final byte HEALTH_ANSWER = 66;

    private final NodeLoop node;
    private final PeerConnectionManager connections;
    /** The member that was connected to; 0 when the other one connected. */
    private final int dialled;

    private final ProbeRequests probes;
    private final FrameDecoder frames = new FrameDecoder(FrameLimits.MAX_HANDSHAKE);
    private final CRC32C checksum = new CRC32C();
    private final Runnable flush = this::flush;
    /** The questions for the health of the other end that it has not answered yet, the oldest first. */
    private final ArrayDeque<CompletableFuture<String>> questions = new ArrayDeque<>();

    private @Nullable ChannelHandlerContext context;
    private @Nullable ScheduledFuture<?> ticking;
    private boolean unflushed;
    private boolean sent;
    private int silentTicks;
    private int greetingTicks;
    /** How long the other end has been no member. */
    private int strangerTicks;

    private @Nullable PeerLinkKeys keys;
    private @Nullable PeerHello said;
    private PeerHandshakeFrame.@Nullable Hello greeting;
    /** When the process of the other end began, on the clock of this one. */
    private long begunNanos;

    private boolean up;
    /** Whether this member was in a cluster when it compared that with the one of the other end. */
    private boolean compared;

    private boolean closed;
    private boolean refused;
    private boolean probe;
    /** Whether it was seen that the other end closed the connection. */
    private boolean ended = true;

    private String reason = "the connection ended";

    PeerHandler(NodeLoop node, PeerConnectionManager connections, int dialled) {
        this.node = node;
        this.connections = connections;
        this.dialled = dialled;
        this.probes = new ProbeRequests(this, connections::probe);
    }

    /** {@return the other member; 0 while it is not known} */
    int peer() {
        return greeting == null ? dialled : greeting.from();
    }

    /** {@return whether the greeting is over and the link carries frames} */
    boolean isUp() {
        return up && !closed;
    }

    /** {@return whether the greeting ended well, also when the link broke later} */
    boolean wasUp() {
        return up;
    }

    boolean isDialled() {
        return dialled != 0;
    }

    /** {@return the other end, if it is still heard although another process says that it is this peer} */
    PeerAdmission.@Nullable Rival asRivalOf(PeerHandshakeFrame.Hello other) {
        if (!isUp() || greeting == null || greeting.process() == other.process() || silentTicks > HEARD_TICKS) {
            return null;
        }
        boolean isYounger = begunNanos > node.nowNanos() - other.ageNanos();
        return new PeerAdmission.Rival(greeting.state().incarnation(), isYounger, host());
    }

    /** {@return whether the other end was not who it had to be} */
    boolean wasRefused() {
        return refused;
    }

    /** {@return whether the other end only asked who answers here} */
    boolean wasProbe() {
        return probe;
    }

    /** {@return the process that the other end names when it is probed} */
    long probedProcess() {
        return greeting == null ? 0 : greeting.process();
    }

    /** {@return why the link broke} */
    String reason() {
        return reason;
    }

    /** {@return the address of the other end without its port} */
    String host() {
        return PeerConnectionManager.hostOf(context().channel());
    }

    /** {@return the other end, for the log} */
    String remote() {
        return String.valueOf(context().channel().remoteAddress());
    }

    /** Nobody knows this handler before it is in a pipeline. */
    ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    // ---- the socket ----

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        if (!connections.admit(this)) {
            close("no links are made at the moment");
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        connections.forget(this);
    }

    /** Both ends have shown that they know the secret. */
    void agreed(PeerLinkKeys agreed) {
        keys = agreed;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (closed) {
            return;
        }
        ticking = ctx.executor().scheduleAtFixedRate(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        if (dialled != 0) {
            sayHello(dialled);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closed = true;
        if (ticking != null) {
            ticking.cancel(false);
        }
        connections.down(this, ended);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            silentTicks = 0;
            if (!closed && !node.hasFailed() && !connections.isIsolated()) {
                node.turn();
                int received = in.readableBytes();
                byte[] bytes = node.scratch(received);
                in.readBytes(bytes, 0, received);
                frames.accept(bytes, 0, received, this::onFrame);
                if (isUp() && frames.hasRest() && !node.hasFailed()) {
                    node.input(engine -> engine.onPeerProgress(peer(), this));
                }
            }
        } catch (MalformedFrameException e) {
            close(String.valueOf(e.getMessage()));
        } finally {
            in.release();
        }
    }

    private boolean onFrame(byte[] bytes, int offset, int length) {
        if (closed || node.hasFailed()) {
            return false;
        }
        if (length < CHECKSUM_BYTES) {
            close("a frame of " + length + " bytes");
            return false;
        }
        int at = offset + CHECKSUM_BYTES;
        int size = length - CHECKSUM_BYTES;
        if (checksumOf(bytes, at, size) != ByteBuffer.wrap(bytes).getInt(offset)) {
            close("a frame with a wrong checksum");
            return false;
        }
        if (up && endsAsForeign()) {
            return false;
        }
        if (up && size > 0 && bytes[at] == MEMBERS) {
            onMembers(Arrays.copyOfRange(bytes, at + 1, at + size));
        } else if (up && size > 0 && bytes[at] == HEALTH_QUESTION) {
            send(HEALTH_ANSWER, connections.health().getBytes(StandardCharsets.UTF_8));
        } else if (up && size > 0 && bytes[at] == HEALTH_ANSWER && !questions.isEmpty()) {
            questions.remove().complete(new String(bytes, at + 1, size - 1, StandardCharsets.UTF_8));
        } else if (up && size > 0 && ProbeRequests.handles(bytes[at])) {
            probes.onFrame(new JuteReader().reset(bytes, at, at + size));
        } else if (up) {
            node.input(engine -> engine.onPeerFrame(peer(), this, bytes, at, size));
        } else if (size > 0) {
            greeted(bytes, at, size);
        }
        return !closed;
    }

    /** A new member links with members before it joins their cluster, and one of them may belong to another. {@return whether this one does} */
    private boolean endsAsForeign() {
        if (!compared && greeting != null) {
            PeerHello own = node.turn().hello();
            compared = own.joined();
            if (PeerAdmission.isForeign(own, greeting.state())) {
                close(PeerAdmission.FOREIGN);
            }
        }
        return closed;
    }

    private void onMembers(byte[] payload) {
        try {
            connections.reported(this, ClusterMembership.fromPayload(payload));
        } catch (MalformedFrameException e) {
            close(String.valueOf(e.getMessage()));
        }
    }

    /** Tells the other end who the members are. */
    void sendMembers(ClusterMembership members) {
        if (isUp()) {
            send(MEMBERS, members.toPayload());
        }
    }

    /** {@return what the other end says about its health} Never completes if the link breaks. */
    CompletableFuture<String> askHealth() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        questions.add(answer);
        send(HEALTH_QUESTION, new byte[0]);
        return answer;
    }

    private void send(byte type, byte[] payload) {
        byte[] frame = new byte[1 + payload.length];
        frame[0] = type;
        System.arraycopy(payload, 0, frame, 1, payload.length);
        send(frame, frame.length);
    }

    private int checksumOf(byte[] bytes, int offset, int length) {
        checksum.reset();
        checksum.update(bytes, offset, length);
        return (int) checksum.getValue();
    }

    /** Failures of the engine do not come here, so this one concerns the link only. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException failure) {
            reason = String.valueOf(cause.getMessage());
            // A reset shows that the other process is gone, and silence of the network shows nothing.
            ended = !SocketFailures.isTimeout(failure);
            ctx.close();
        } else {
            node.requestFailed("peer " + remote(), cause);
            close(cause.toString());
        }
    }

    private void tick() {
        if (!connections.isIsolated() && !sent && isUp()) {
            write(new byte[0], 0);
            flush();
        }
        sent = false;
        if (++silentTicks > SILENT_TICKS) {
            close("nothing was heard for " + SILENT_TICKS * TICK_MILLIS + " ms");
        } else if (!up && ++greetingTicks > SILENT_TICKS) {
            close("its greeting takes longer than " + SILENT_TICKS * TICK_MILLIS + " ms");
        } else if (isUp()) {
            // A removed member gets some time to learn of that, and to hand over if it leads.
            strangerTicks = connections.isMember(peer()) ? 0 : strangerTicks + 1;
            if (strangerTicks > SILENT_TICKS) {
                close("it is no member any more");
            }
        }
    }

    // ---- the greeting ----

    private void sayHello(int to) {
        PeerHello state = node.turn().hello().withClients(connections.clients());
        said = state;
        say(new PeerHandshakeFrame.Hello(
                connections.memberId(), to, state, connections.process(), node.nowNanos(), connections.view()));
    }

    private void say(PeerHandshakeFrame words) {
        JuteWriter out = new JuteWriter(256);
        words.write(out);
        write(out.array(), out.size());
        flush();
    }

    private void greeted(byte[] bytes, int offset, int length) {
        try {
            PeerHandshakeFrame words = PeerHandshakeFrame.read(new JuteReader().reset(bytes, offset, offset + length));
            if (words instanceof PeerHandshakeFrame.Probe && peer() == 0) {
                probe = true;
                refuse(ProbeHandler.answer(connections.memberId(), connections.process()));
            } else if (words instanceof PeerHandshakeFrame.Hello hello && greeting == null) {
                onHello(hello);
            } else if (words instanceof PeerHandshakeFrame.Key key && greeting != null) {
                onKey(key.sessionKey());
            } else if (words instanceof PeerHandshakeFrame.Refusal refusal && dialled != 0) {
                if (refusal.copied()) {
                    connections.copied(dialled);
                }
                if (refusal.unknown()) {
                    node.input(engine -> engine.onRefused(dialled));
                }
                connections.refusedBy(dialled, refusal.process());
                close("it refuses: " + refusal.reason());
            } else {
                close("a greeting out of order");
            }
        } catch (MalformedFrameException e) {
            refuse(new PeerHandshakeFrame.Refusal(String.valueOf(e.getMessage()), false, false, 0));
        }
    }

    private void onHello(PeerHandshakeFrame.Hello hello) {
        if (connections.decide(hello, dialled, context()) instanceof PeerAdmission.Refused no) {
            long process = no.reason() == PeerAdmission.Reason.CROSSED_ADDRESS ? connections.process() : 0;
            refuse(new PeerHandshakeFrame.Refusal(no.message(), no.isPeerCopy(), no.isPeerUnlisted(), process));
            return;
        }
        if (dialled == 0) {
            sayHello(hello.from());
        }
        greeting = hello;
        begunNanos = node.nowNanos() - hello.ageNanos();
        if (!hello.state().joined()) {
            byte[] key = node.turn().sessionKey();
            say(new PeerHandshakeFrame.Key(keys == null ? key : keys.seal(key)));
        }
        if (said != null && said.joined()) {
            becomeUp(new byte[0]);
        }
    }

    private void onKey(byte[] shown) {
        byte[] key = keys == null ? shown : keys.open(shown);
        if (key.length == 0) {
            close("the key of the cluster cannot be read");
        } else {
            becomeUp(key);
        }
    }

    private void becomeUp(byte[] key) {
        if (greeting != null && !closed) {
            up = true;
            frames.limit(MAX_FRAME_BYTES);
            connections.up(this, greeting, key);
        }
    }

    private void refuse(PeerHandshakeFrame.Refusal refusal) {
        refused = true;
        if (dialled == 0) {
            say(refusal);
        }
        close(refusal.reason());
    }

    // ---- what the engine asks for ----

    @Override
    public void send(byte[] bytes, int length) {
        if (node.hasFailed() || connections.isIsolated() || endsAsForeign()) {
            return;
        }
        write(bytes, length);
        if (!unflushed) {
            unflushed = true;
            node.atEndOfTurn(flush);
        }
        ChannelOutboundBuffer queued = context().channel().unsafe().outboundBuffer();
        if (queued != null && queued.totalPendingWriteBytes() > MAX_QUEUED_BYTES) {
            close("it does not read what it is sent");
        }
    }

    @Override
    public boolean hasFlowControl() {
        return true;
    }

    @Override
    public boolean readsLoans() {
        return true;
    }

    @Override
    public boolean probeAddress(int member, Consumer<ProbeResult> onResult) {
        if (member == peer()) {
            connections.probe(member, onResult);
        } else {
            probes.ask(member, onResult);
        }
        return true;
    }

    private void write(byte[] bytes, int length) {
        ChannelHandlerContext ctx = context();
        if (closed) {
            return;
        }
        ByteBuf out;
        try {
            out = ctx.alloc().directBuffer(HEADER_BYTES + length, HEADER_BYTES + length);
        } catch (OutOfMemoryError e) {
            close("there is no memory for a message of " + length + " bytes");
            return;
        }
        out.writeInt(CHECKSUM_BYTES + length);
        out.writeInt(checksumOf(bytes, 0, length));
        out.writeBytes(bytes, 0, length);
        sent = true;
        ctx.write(out, ctx.voidPromise());
    }

    @Override
    public void flush() {
        unflushed = false;
        if (!closed) {
            context().flush();
        }
    }

    /** Closes from this side, whatever the other side said. */
    @Override
    public void close(String why) {
        if (closed) {
            return;
        }
        closed = true;
        ended = false;
        reason = why;
        context().close();
    }

    /** Ends the connection as if this process had died. */
    void reset() {
        if (context().channel().isOpen()) {
            context().channel().config().setOption(ChannelOption.SO_LINGER, 0);
            close("reset");
        }
    }
}
