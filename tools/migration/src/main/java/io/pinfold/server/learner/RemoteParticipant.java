package io.pinfold.server.learner;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.move.TakeoverCaller;
import java.io.IOException;
import java.util.HexFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Another server that takes part in a takeover; {@link TakeoverCallee} is at the other end. Confined to one thread. */
final class RemoteParticipant implements TakeoverParticipant, AutoCloseable {
    static final String GREET = "greet";
    static final String PREPARE = "prepare";
    static final String HOLD = "hold";
    static final String STOP = "stop";
    static final String BEGIN = "begin";
    static final String RELEASE = "release";
    static final String OK = "ok ";
    static final String REFUSED = "refused ";

    private static final Logger LOG = LoggerFactory.getLogger(RemoteParticipant.class);
    private static final int ANSWER_MILLIS = 5_000;
    /** Requests of clients wait for a server that is silent, until it counts as lost. */
    private static final int LATE_MILLIS = 1_000;

    private final ClusterMember member;
    private final TakeoverCaller.Call call;
    private final String members;
    private boolean isLost;

    private RemoteParticipant(ClusterMember member, String members, TakeoverCaller.Call call) {
        this.member = member;
        this.members = members;
        this.call = call;
    }

    /**
     * Connects with a server that still follows the old ensemble.
     *
     * @param members what the other server has to have in its configuration, too
     */
    static RemoteParticipant connect(ClusterMember member, String members, TakeoverCaller caller) throws IOException {
        RemoteParticipant server;
        try {
            server = new RemoteParticipant(member, members, caller.call(member));
        } catch (IOException e) {
            throw new IOException(
                    name(member) + " cannot be asked to take part (" + e.getMessage()
                            + "); start it with pinfold.follow, pinfold.followClients=true and the same server.N lines",
                    e);
        }
        boolean isGreeted = false;
        try {
            server.greet();
            isGreeted = true;
            return server;
        } finally {
            if (!isGreeted) {
                server.close();
            }
        }
    }

    private static String name(ClusterMember member) {
        return "server " + member.id() + " (" + member.host() + ":" + member.peerPort() + ")";
    }

    private String ask(String line, long timeoutMillis) throws IOException {
        if (isLost) { // a late answer would be taken for this one
            throw new IOException(name(member) + " is lost");
        }
        String answer;
        try {
            answer = call.ask(line, timeoutMillis);
        } catch (IOException e) {
            isLost = true;
            close();
            throw new IOException(name(member) + " is lost: " + e.getMessage(), e);
        }
        if (answer.startsWith(REFUSED)) {
            throw new TakeoverRefusedException(name(member) + " refuses: " + answer.substring(REFUSED.length()));
        } else if (!answer.startsWith(OK)) {
            throw new IOException(name(member) + " runs a different version of Pinfold");
        }
        return answer.substring(OK.length());
    }

    private String greet() throws IOException {
        return ask(GREET + " " + members, ANSWER_MILLIS);
    }

    /** {@return whether the new ensemble may have begun, as far as the other server knows now} */
    boolean mayHaveBegun() throws IOException {
        return greet().equals(BEGIN);
    }

    @Override
    public int id() {
        return member.id();
    }

    @Override
    public long prepare() throws IOException {
        return HexFormat.fromHexDigitsToLong(ask(PREPARE, ANSWER_MILLIS));
    }

    @Override
    public void hold(long mark, long timeoutMillis) throws IOException {
        ask(HOLD + " " + Long.toHexString(mark) + " " + timeoutMillis, timeoutMillis + LATE_MILLIS);
    }

    @Override
    public Position stop(long timeoutMillis) throws IOException {
        String[] parts =
                ask(STOP + " " + timeoutMillis, timeoutMillis + ANSWER_MILLIS).split(" ");
        return new Position(HexFormat.fromHexDigitsToLong(parts[0]), HexFormat.fromHexDigitsToLong(parts[1]));
    }

    @Override
    public void begin(long zxid, TakeoverFile.Founding founding) throws IOException {
        ask(BEGIN + " " + Long.toHexString(zxid) + " " + founding.toText(), ANSWER_MILLIS);
    }

    @Override
    public void release() {
        try {
            ask(RELEASE, ANSWER_MILLIS);
        } catch (IOException e) {
            LOG.warn("takeover-not-released reason={}", e.getMessage()); // it notices by itself
        }
    }

    @Override
    public void close() {
        call.close();
    }
}
