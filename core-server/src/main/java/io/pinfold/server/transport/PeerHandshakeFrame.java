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
     * @param process a random number of its process
     * @param ageNanos for how long that process has run
     * @param view what it knows about its ensemble
     */
    record Hello(int from, int to, PeerHello state, long process, long ageNanos, PeerView view)
            implements PeerHandshakeFrame {

        /** {@return what the rules of admission need of it} */
        PeerAdmission.Greeting greeting() {
            return new PeerAdmission.Greeting(
                    new KnownMembers.Peer(from, state, view.lastZxid()), to, process, view.addresses());
        }

        @Override
        public void write(JuteWriter out) {
            writeHead(out, from, to, state);
            out.writeBool(true); // 3.0.0 skips five constant flags, so they have to be there
            out.writeLong(process);
            out.writeLong(ageNanos);
            out.writeString(state.clients().plain());
            out.writeString(state.clients().secure());
            out.writeBool(true);
            view.write(out);
            out.writeBool(true);
            out.writeBool(true);
            writeLines(out, state.configured().lines());
            out.writeBool(true);
        }
    }

    /** Asks who answers. It begins like a {@link Hello} from and to member 0. */
    record Probe() implements PeerHandshakeFrame {
        @Override
        public void write(JuteWriter out) {
            writeHead(out, 0, 0, new PeerHello(new UUID(0, 0), 0, false, false));
            out.writeBool(false);
        }
    }

    /**
     * Why the link is not wanted.
     *
     * @param reason one sentence for the operator of the other member
     * @param copied whether another process has the same data directory
     * @param unknown whether the one who refuses belongs to an ensemble that does not know the other
     * @param process the process that refuses, if the addresses of the two disagree or the greeting was a probe; otherwise 0
     */
    record Refusal(String reason, boolean copied, boolean unknown, long process) implements PeerHandshakeFrame {
        @Override
        public void write(JuteWriter out) {
            out.writeByte(2);
            out.writeString(reason);
            out.writeBool(copied);
            out.writeBool(unknown);
            out.writeLong(process);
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
            return new Refusal(in.readText(), in.readBool(), in.readBool(), in.readLong());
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

    private static PeerHandshakeFrame readHello(JuteReader in) throws MalformedFrameException {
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
        if (from == 0 && to == 0) {
            return new Probe();
        }
        try {
            return readFields(from, to, in);
        } catch (MalformedFrameException e) {
            if (in.remaining() > 0) {
                throw e;
            }
            throw new MalformedFrameException("member " + from + " runs a release that is too old to work beside"
                    + " this one; upgrade the ensemble one release at a time, or stop all members and upgrade them");
        }
    }

    /** Each release has appended its fields, so the greeting of a release that lacks a feature ends early. */
    private static Hello readFields(int from, int to, JuteReader in) throws MalformedFrameException {
        UUID cluster = new UUID(in.readLong(), in.readLong());
        PeerHello state = readConfigured(new PeerHello(cluster, in.readLong(), in.readBool(), in.readBool()), in);
        in.readBool();
        long process = in.readLong();
        long ageNanos = in.readLong();
        state = state.withClients(new ClientAddresses(in.readText(), in.readText()));
        in.readBool();
        PeerView view = PeerView.read(in);
        in.readBool();
        in.readBool();
        state = state.withConfigured(readLines(state.configured(), in));
        in.readBool();
        return new Hello(from, to, state, process, ageNanos, view);
    }

    private static void writeHead(JuteWriter out, int from, int to, PeerHello state) {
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
        writeIds(out, state.configured().voters());
        writeIds(out, state.configured().observers());
        out.writeBool(state.declaredNew());
        out.writeBool(state.ready());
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
