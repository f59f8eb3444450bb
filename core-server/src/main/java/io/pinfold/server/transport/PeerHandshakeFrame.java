package io.pinfold.server.transport;

import io.pinfold.server.consensus.ClientAddresses;
import io.pinfold.server.consensus.ConfiguredMembers;
import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.engine.members.KnownMembers;
import io.pinfold.server.engine.members.PeerAdmission;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The first frames of a link between peers. The one that connected says {@link Hello}; the other one answers with a hello of
 * its own, or with a {@link Refusal}. A member that belongs to no cluster yet is then told the {@link Key}. Immutable.
 */
sealed interface PeerHandshakeFrame {
    /** "PNFD". */
    int MAGIC = 0x504e4644;

    /** Version of everything that peers say to each other. */
    int VERSION = 2;

    /**
     * Who connects, and with whom.
     *
     * @param from the member that speaks
     * @param to the member that it means to speak with
     * @param state what it is
     * @param readsMembers whether it understands a frame with the members, which earlier versions do not
     * @param process a random number of its process; 0 in earlier versions
     * @param ageNanos for how long that process has run
     * @param reportsHealth whether it answers the question for its health, which earlier versions do not
     * @param view what it knows about its ensemble
     * @param hasFlowControl whether it answers probes and takes several snapshot blocks at a time, which earlier versions do not
     * @param readsLoans whether it understands a frame with the memory that is lent to clients, which earlier versions do not
     * @param probesAddresses whether it understands {@link ProbeRequests} and names its process to a probe, which earlier versions do not
     */
    record Hello(
            int from,
            int to,
            PeerHello state,
            boolean readsMembers,
            long process,
            long ageNanos,
            boolean reportsHealth,
            PeerView view,
            boolean hasFlowControl,
            boolean readsLoans,
            boolean probesAddresses)
            implements PeerHandshakeFrame {

        /** Creates the greeting of an earlier version. */
        Hello(int from, int to, PeerHello state, boolean readsMembers) {
            this(from, to, state, readsMembers, 0, 0, false, PeerView.UNKNOWN, false, false, false);
        }

        /** {@return what the rules of admission need of it} */
        PeerAdmission.Greeting greeting() {
            return new PeerAdmission.Greeting(
                    new KnownMembers.Peer(from, state, view.lastZxid()), to, process, view.addresses());
        }

        /** {@return whether another process than this one said the other greeting, as far as is known} */
        boolean isOfOther(Hello other) {
            return process != 0 && other.process != 0 && process != other.process;
        }

        @Override
        public void write(JuteWriter out) {
            out.writeByte(1);
            out.writeInt(MAGIC);
            out.writeInt(VERSION);
            out.writeInt(from);
            out.writeInt(to);
            out.writeLong(state.cluster().getMostSignificantBits());
            out.writeLong(state.cluster().getLeastSignificantBits());
            out.writeLong(state.incarnation());
            out.writeBool(state.joined());
            out.writeBool(state.history());
            // Earlier versions read no further.
            writeIds(out, state.configured().voters());
            writeIds(out, state.configured().observers());
            out.writeBool(state.declaredNew());
            out.writeBool(state.ready());
            out.writeBool(readsMembers);
            if (process != 0) {
                out.writeLong(process);
                out.writeLong(ageNanos);
                out.writeString(state.clients().plain());
                out.writeString(state.clients().secure());
                if (reportsHealth) {
                    out.writeBool(true);
                    view.write(out);
                    out.writeBool(hasFlowControl);
                    out.writeBool(readsLoans);
                    writeLines(out, state.configured().lines());
                    out.writeBool(probesAddresses);
                }
            }
        }
    }

    /**
     * Why the link is not wanted.
     *
     * @param reason one sentence for the operator of the other member
     * @param copied whether another process has the same data directory; never in earlier versions
     * @param unknown whether the one who refuses belongs to an ensemble that does not know the other; never in earlier versions
     * @param process the process that refuses, if the addresses of the two disagree or the greeting was a probe; otherwise 0
     */
    record Refusal(String reason, boolean copied, boolean unknown, long process) implements PeerHandshakeFrame {
        @Override
        public void write(JuteWriter out) {
            out.writeByte(2);
            out.writeString(reason);
            if (copied || unknown || process != 0) { // earlier versions read no further
                out.writeBool(copied);
                out.writeBool(unknown);
                out.writeLong(process);
            }
        }
    }

    /**
     * The secret of the cluster.
     *
     * @param sessionKey from which the passwords of sessions are made
     */
    record Key(byte[] sessionKey) implements PeerHandshakeFrame {
        @Override
        public void write(JuteWriter out) {
            out.writeByte(3);
            out.writeBuffer(sessionKey);
        }

        @Override
        public String toString() {
            return "Key";
        }
    }

    /** Writes the greeting behind what is there. */
    void write(JuteWriter out);

    /** Reads a greeting; fails with a sentence for the operator. */
    static PeerHandshakeFrame read(JuteReader in) throws MalformedFrameException {
        int kind = in.readByte();
        if (kind == 1) {
            return readHello(in);
        }
        if (kind == 2) {
            String reason = in.readText();
            boolean copied = in.remaining() > 0 && in.readBool();
            boolean unknown = in.remaining() > 0 && in.readBool();
            return new Refusal(reason, copied, unknown, in.remaining() > 0 ? in.readLong() : 0);
        }
        if (kind == 3) {
            byte[] key = in.readBuffer();
            if (key == null || key.length == 0) {
                throw new MalformedFrameException("an empty key");
            }
            return new Key(key);
        }
        throw new MalformedFrameException("a greeting of unknown kind " + kind);
    }

    private static Hello readHello(JuteReader in) throws MalformedFrameException {
        if (in.readInt() != MAGIC) {
            throw new MalformedFrameException("whoever connected is no Pinfold server");
        }
        int version = in.readInt();
        if (version != VERSION) {
            throw new MalformedFrameException(
                    "it speaks version " + version + " of the protocol between peers, this member version " + VERSION);
        }
        int from = in.readInt();
        int to = in.readInt();
        UUID cluster = new UUID(in.readLong(), in.readLong());
        PeerHello state = new PeerHello(cluster, in.readLong(), in.readBool(), in.readBool());
        PeerHello whole = in.remaining() == 0 ? state : readConfigured(state, in);
        boolean readsMembers = in.remaining() > 0 && in.readBool();
        if (in.remaining() < 2 * Long.BYTES) {
            return new Hello(from, to, whole, readsMembers);
        }
        long process = in.readLong();
        long ageNanos = in.readLong();
        PeerHello reachable =
                in.remaining() == 0 ? whole : whole.withClients(new ClientAddresses(in.readText(), in.readText()));
        boolean reportsHealth = in.remaining() > 0 && in.readBool();
        PeerView view = in.remaining() > 0 ? PeerView.read(in) : PeerView.UNKNOWN;
        boolean hasFlowControl = in.remaining() > 0 && in.readBool();
        boolean readsLoans = in.remaining() > 0 && in.readBool();
        PeerHello withLines =
                in.remaining() == 0 ? reachable : reachable.withConfigured(readLines(reachable.configured(), in));
        boolean probesAddresses = in.remaining() > 0 && in.readBool();
        return new Hello(
                from,
                to,
                withLines,
                readsMembers,
                process,
                ageNanos,
                reportsHealth,
                view,
                hasFlowControl,
                readsLoans,
                probesAddresses);
    }

    private static void writeLines(JuteWriter out, List<ConfiguredMembers.Line> lines) {
        out.writeByte(lines.size());
        for (ConfiguredMembers.Line line : lines) {
            out.writeInt(line.host());
            out.writeByte(line.ports() >> Byte.SIZE);
            out.writeByte(line.ports());
        }
    }

    private static ConfiguredMembers readLines(ConfiguredMembers list, JuteReader in) throws MalformedFrameException {
        int count = in.readByte() & 0xff;
        if (count != 0 && count != list.voters().size() + list.observers().size()) {
            throw new MalformedFrameException("a greeting with " + count + " lines for another number of members");
        }
        List<ConfiguredMembers.Line> lines = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            lines.add(new ConfiguredMembers.Line(
                    in.readInt(), (short) ((in.readByte() << Byte.SIZE) | (in.readByte() & 0xff))));
        }
        return new ConfiguredMembers(list.voters(), list.observers(), lines);
    }

    private static PeerHello readConfigured(PeerHello state, JuteReader in) throws MalformedFrameException {
        return new PeerHello(
                state.cluster(),
                state.incarnation(),
                state.joined(),
                state.history(),
                new ConfiguredMembers(readIds(in), readIds(in)),
                in.readBool(),
                in.readBool(),
                ClientAddresses.UNKNOWN);
    }

    private static void writeIds(JuteWriter out, List<Integer> ids) {
        out.writeByte(ids.size());
        ids.forEach(out::writeByte);
    }

    private static List<Integer> readIds(JuteReader in) throws MalformedFrameException {
        int count = in.readByte() & 0xff;
        List<Integer> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(in.readByte() & 0xff);
        }
        return ids;
    }
}
