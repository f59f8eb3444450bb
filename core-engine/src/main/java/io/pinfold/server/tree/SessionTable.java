package io.pinfold.server.tree;

import io.pinfold.wire.JuteWriter;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The committed sessions and their ephemeral znodes, ordered by the id of the session. Only the {@link DataTree} changes it.
 * Confined to the owner of the tree.
 *
 * <p>A session with thousands of ephemeral znodes is over when the first of them are deleted. From then on it does not exist for
 * anybody, and is only kept as the {@linkplain #ending owner of the others}.
 */
public final class SessionTable {
    /** The timeout of a session that is over, as snapshots have it. */
    private static final int OVER = Integer.MIN_VALUE;

    /** Imported znodes of one transaction can have the same ordinal, so the path decides last. */
    private static final Comparator<Znode> BY_CREATION = (one, other) -> {
        if (one.czxid != other.czxid) { // a chain of comparators costs a transaction with many znodes measurably more
            return Long.compare(one.czxid, other.czxid);
        }
        return one == other || one.ordinal != other.ordinal
                ? Integer.compare(one.ordinal, other.ordinal)
                : one.path().compareTo(other.path());
    };

    private final TreeMap<Long, Session> sessions = new TreeMap<>();
    /** The sessions that are over, but still own znodes. */
    private final TreeSet<Long> ending = new TreeSet<>();

    private int ephemeralTotal;
    private int ownerCount;

    private static final class Session {
        final int timeoutMillis;

        @Nullable
        TreeSet<Znode> ephemerals;

        long ephemeralBytes;
        /** The generation of the last {@link SnapshotCapture} that has this session or does not need it. */
        short capture;

        Session(int timeoutMillis, short capture) {
            this.timeoutMillis = timeoutMillis;
            this.capture = capture;
        }
    }

    /** {@return the timeout that was agreed on when the session began, or {@code null} if there is no such session} */
    public @Nullable Integer timeoutMillis(long sessionId) {
        Session session = sessions.get(sessionId);
        return session == null || ending.contains(sessionId) ? null : session.timeoutMillis;
    }

    public boolean contains(long sessionId) {
        return sessions.containsKey(sessionId) && !ending.contains(sessionId);
    }

    public int size() {
        return sessions.size() - ending.size();
    }

    /** {@return the sessions that are over, but still own znodes, which the leader deletes} */
    public List<Long> ending() {
        return List.copyOf(ending);
    }

    /** {@return the sessions by id; others may come and go before the last one was taken} */
    public Iterator<Long> ids() {
        return Stream.iterate(Long.MIN_VALUE, Objects::nonNull, sessions::higherKey)
                .skip(1) // the seed
                .filter(this::contains)
                .iterator();
    }

    /** Visits the id and the timeout of every session, ordered by id. */
    public void forEach(BiConsumer<Long, Integer> visitor) {
        sessions.forEach((id, session) -> {
            if (!ending.contains(id)) {
                visitor.accept(id, session.timeoutMillis);
            }
        });
    }

    /** Writes the snapshot record of a session, unless it does not exist or this capture has it. {@return whether it did} */
    boolean capture(long sessionId, short generation, JuteWriter out) {
        Session session = sessions.get(sessionId);
        if (session == null || session.capture == generation) {
            return false;
        }
        session.capture = generation;
        SnapshotRecordFormat.writeSession(out, sessionId, ending.contains(sessionId) ? OVER : session.timeoutMillis);
        return true;
    }

    /** {@return the next higher id of a {@linkplain #isRecorded recorded} session, or null after the last one} */
    @Nullable
    Long recordAfter(long sessionId) {
        return sessions.higherKey(sessionId);
    }

    /** {@return whether a session exists, or is over and owns znodes} */
    boolean isRecorded(long sessionId) {
        return sessions.containsKey(sessionId);
    }

    /** {@return the number of sessions in a snapshot} */
    int recordCount() {
        return sessions.size();
    }

    /** {@return the paths of a session's ephemeral znodes, the oldest first; empty for an unknown session} */
    public List<String> ephemerals(long sessionId) {
        return ephemeralsOf(sessionId).stream().map(Znode::path).toList();
    }

    /**
     * {@return the next ephemeral znode of a session, or null after the last one} Lets a reader pause between two znodes.
     *
     * @param older the previous znode, which may have been deleted meanwhile; null for the oldest one
     */
    public @Nullable Znode ephemeralAfter(long sessionId, @Nullable Znode older) {
        NavigableSet<Znode> all = ephemeralsOf(sessionId);
        return all.isEmpty() ? null : older == null ? all.first() : all.higher(older);
    }

    /** As {@link #ephemerals}, without a copy: valid until the next change. */
    NavigableSet<Znode> ephemeralsOf(long sessionId) {
        Session session = sessions.get(sessionId);
        return session == null || session.ephemerals == null ? Collections.emptyNavigableSet() : session.ephemerals;
    }

    /** {@return how many ephemeral znodes a session owns} */
    public int ephemeralCount(long sessionId) {
        return ephemeralsOf(sessionId).size();
    }

    /** {@return how many ephemeral znodes all sessions own} */
    public int ephemeralCount() {
        return ephemeralTotal;
    }

    /** {@return how many sessions own ephemeral znodes} */
    public int ownerCount() {
        return ownerCount;
    }

    /** How many bytes the paths of a session's ephemeral znodes take in the transaction that ends the session. */
    long ephemeralBytes(long sessionId) {
        Session session = sessions.get(sessionId);
        return session == null ? 0 : session.ephemeralBytes;
    }

    boolean add(long sessionId, int timeoutMillis, short captureGeneration) {
        if (timeoutMillis == OVER) {
            ending.add(sessionId);
        }
        return sessions.putIfAbsent(sessionId, new Session(timeoutMillis, captureGeneration)) == null;
    }

    /** A session is over, and the next transactions delete its remaining znodes. */
    void beginEnd(long sessionId) {
        if (sessions.containsKey(sessionId)) {
            ending.add(sessionId);
        }
    }

    void remove(long sessionId) {
        ephemeralTotal -= ephemeralCount(sessionId);
        ownerCount -= Math.min(1, ephemeralCount(sessionId));
        sessions.remove(sessionId);
        ending.remove(sessionId);
    }

    /** The owner must be {@linkplain #isRecorded recorded}. */
    void addEphemeral(Znode node, String path) {
        Session session = Objects.requireNonNull(sessions.get(node.ephemeralOwner()));
        if (session.ephemerals == null) {
            session.ephemerals = new TreeSet<>(BY_CREATION);
            ownerCount++;
        }
        if (session.ephemerals.add(node)) {
            session.ephemeralBytes += TxnCodec.size(path);
            ephemeralTotal++;
        }
    }

    void removeEphemeral(Znode node, String path) {
        Session session = sessions.get(node.ephemeralOwner());
        if (session == null || session.ephemerals == null || !session.ephemerals.remove(node)) {
            return;
        }
        session.ephemeralBytes -= TxnCodec.size(path);
        ephemeralTotal--;
        if (session.ephemerals.isEmpty()) {
            session.ephemerals = null;
            ownerCount--;
        }
    }
}
