package io.pinfold.framework;

import static java.util.Objects.requireNonNull;

import io.pinfold.PinfoldException;
import io.pinfold.framework.ContenderActions.Grant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One contender for a place in a queue of ephemeral sequential znodes: the algorithm behind locks, elections and
 * permits. A pure state machine: inputs are method calls, and what follows from them are calls of {@link
 * ContenderActions}.
 *
 * <pre>{@code
 *                          +--------------------+
 *                          |                    v
 *   IDLE -> CREATING -> RANKING <-> WAITING -> HELD -> GONE
 *              |           ^
 *              v           |
 *          RESOLVING -> IDENTIFYING          any -> (cleaning up) -> GONE
 * }</pre>
 *
 * <p>Its invariants:
 * <ul>
 *   <li>Each creation has its own GUID. After a lost reply, a listing after a {@code sync} shows the outcome before
 *       anything else happens; so a contender has at most one znode.
 *   <li>Our znode is identified by its name <em>and</em> its owner: a znode of an expired session is never taken for it.
 *   <li>Each read has a round number; answers to reads of older rounds are ignored.
 *   <li>After a reconnection the queue is listed again before the contender moves on.
 *   <li>A partial listing grants the place only if it begins at the oldest child. Sequences follow the order of
 *       creation, so such a listing contains every contender before us.
 *   <li>If the predecessor was the first at the last listing, its deletion alone makes us the first, because later
 *       contenders queue after us. The watch on our znode is set before the one on the predecessor, so the deletion of
 *       our znode is reported first.
 *   <li>A place whose sequence does not show its order yields to all others; see {@link ExhaustedSequences}.
 *   <li>At every end our znode is deleted, is known not to exist, or its session has expired.
 * </ul>
 *
 * <p>Confined to its driver.
 */
final class Contender {
    /** The state of the contender. */
    enum Phase {
        /** It has no znode and requested none. */
        IDLE,
        /** The creation is under way. */
        CREATING,
        /** The creation's reply was lost; a listing will show the outcome. */
        RESOLVING,
        /** The listing contains our znode; its metadata is being read. */
        IDENTIFYING,
        /** We have a znode; a listing is under way. */
        RANKING,
        /** Another place is before ours: we watch it or, if we do not wait, find out whether a process has it. */
        WAITING,
        /** We hold the place. */
        HELD,
        /** Nothing is left to do. */
        GONE
    }

    /** Our znode. */
    private record Own(String name, long czxid, long owner) {}

    private final PlaceNames names;
    private final Ranking ranking;
    private final boolean waits;
    private final Supplier<String> guids;
    private final ContenderActions actions;

    private Phase phase = Phase.IDLE;
    /** The number of the latest read; answers to older ones are ignored. */
    private int round;
    /** Failures and doubted grants since the last useful listing. */
    private int setbacks;
    /** The caller has its answer; only the cleanup remains. */
    private boolean leaving;
    /**
     * The sessions that have ended since the latest creation was sent. It may have run in any of them, and not in an earlier one, even if
     * a new session has the same id.
     */
    private Set<Long> deadSessions = Set.of();
    /** The GUID of the latest creation. */
    private String guid = "";
    /** The listing that was sent together with the creation, if it was answered first. */
    private @Nullable Collection<String> early;
    /** Children that are named like places but are none. */
    private Set<String> foreignNames = Set.of();
    /** Whether the listing that was sent together with the creation is under way. */
    private boolean earlyPending;
    /** In IDENTIFYING: the listing that contains our znode, and the znode's name. */
    private Collection<String> resolved = List.of();

    private String found = "";
    private @Nullable Own own;
    private boolean ownWatched;
    private @Nullable String predecessor;
    /** Whether the watch on the predecessor is set or being set; the client keeps it over reconnections. */
    private boolean predecessorWatched;

    /** Whether the predecessor's deletion alone makes the place held, whatever else has happened. */
    private boolean decisive;

    /**
     * Creates a contender.
     *
     * @param waits whether to wait for other holders and through failures; otherwise the first listing or failure
     *     decides
     * @param guids returns a new GUID at each call
     * @param actions does what the contender wants
     */
    Contender(PlaceNames names, Ranking ranking, boolean waits, Supplier<String> guids, ContenderActions actions) {
        this.names = names;
        this.ranking = ranking;
        this.waits = waits;
        this.guids = guids;
        this.actions = actions;
    }

    Phase phase() {
        return phase;
    }

    // Inputs, in their usual order.

    void enter() {
        enlist();
    }

    /** {@return whether it waits for other holders and through failures} */
    boolean waits() {
        return waits;
    }

    /** {@return whether a creation is still needed that had to wait for the {@link EntryLimiter}} */
    boolean wantsPlace(String ofGuid) {
        return phase == Phase.CREATING && ofGuid.equals(guid) && !leaving;
    }

    /** The creation was not sent, because it was not needed any more. */
    void notCreated(String ofGuid) {
        if (phase == Phase.CREATING && ofGuid.equals(guid)) {
            finish();
        }
    }

    /** The creation succeeded. */
    void created(String ofGuid, String name, long czxid, long owner) {
        if (phase != Phase.CREATING || !ofGuid.equals(guid)) {
            actions.delete(name);
        } else if (deadSessions.contains(owner)) {
            actions.delete(name);
            startOver();
        } else if (leaving) {
            deleteAndFinish(name);
        } else {
            own = new Own(name, czxid, owner);
            ownWatched = false;
            phase = Phase.RANKING;
            if (early != null) {
                rank(early);
            } else if (!earlyPending) {
                ask();
            }
        }
    }

    /** The creation failed without effect. */
    void createFailed(String ofGuid, PinfoldException cause) {
        if (phase == Phase.CREATING && ofGuid.equals(guid)) {
            phase = Phase.IDLE;
            setback(cause);
        }
    }

    /** The creation's reply was lost. */
    void createUnknown(String ofGuid) {
        if (phase == Phase.CREATING && ofGuid.equals(guid)) {
            phase = Phase.RESOLVING;
            ask();
        }
    }

    /** The directory was listed; a missing directory has no children. */
    void listed(int ofRound, Collection<String> children) {
        if (ofRound == round) {
            if (phase == Phase.CREATING) {
                early = children;
            } else if (phase == Phase.RESOLVING) {
                resolve(children);
            } else if (phase == Phase.RANKING) {
                rank(children);
            }
        }
    }

    /** The metadata of our znode was read; {@code czxid} is 0 if the znode was deleted. */
    void identified(int ofRound, long czxid, long owner) {
        if (ofRound == round && phase == Phase.IDENTIFYING) {
            if (czxid == 0) {
                startOver();
            } else if (deadSessions.contains(owner)) {
                actions.delete(found);
                startOver();
            } else {
                own = new Own(found, czxid, owner);
                ownWatched = false;
                phase = Phase.RANKING;
                Collection<String> children = resolved;
                resolved = List.of(); // it may be long, and there may be many contenders
                rank(children);
            }
        }
    }

    /** A listing or another read failed. */
    void readFailed(int ofRound, PinfoldException cause) {
        if (ofRound == round) {
            if (phase == Phase.CREATING) {
                earlyPending = false;
            } else {
                setback(cause);
            }
        }
    }

    /** The server refused the creation, and a retry would not help. */
    void createRefused(String ofGuid, PinfoldException cause) {
        if (phase == Phase.CREATING && ofGuid.equals(guid)) {
            fail(cause);
        }
    }

    /** The server refused a read, and a retry would not help. */
    void readRefused(int ofRound, PinfoldException cause) {
        if (ofRound == round && phase == Phase.CREATING) {
            earlyPending = false;
        } else if (ofRound == round && phase == Phase.RESOLVING) {
            if (!leaving) {
                actions.fail(cause);
                leaving = true;
            }
            pause(); // our znode may exist and would block the queue, so it is deleted as soon as it can be found
        } else if (ofRound == round && phase != Phase.HELD) {
            fail(cause);
        }
    }

    /** The client was closed. */
    void closed(PinfoldException cause) {
        fail(cause);
    }

    void pauseOver(int ofRound) {
        if (ofRound == round) {
            proceed();
        }
    }

    /**
     * The predecessor's znode was deleted.
     *
     * @param wasFirst whether it is known that it was the first place in the queue, so that ours is the first now
     */
    void predecessorGone(String name, boolean wasFirst) {
        if (name.equals(predecessor)) {
            predecessor = null;
            if (phase == Phase.WAITING && (decisive || wasFirst)) {
                hold();
            } else if (phase == Phase.WAITING) {
                phase = Phase.RANKING;
                ask();
            }
        }
    }

    /** The predecessor's znode changed, which consumed the watch, or the watch could not be set. */
    void predecessorUnwatched(String name) {
        if (name.equals(predecessor)) {
            predecessorWatched = false;
            watchPredecessor();
        }
    }

    /** The predecessor's znode is the place of a process. */
    void predecessorIsPlace(String name) {
        if (!waits && phase == Phase.WAITING && name.equals(predecessor)) {
            predecessor = null;
            actions.refuse();
            leave();
        }
    }

    /** The predecessor's znode is not ephemeral, so no process has it: for example, the tree was copied by hand. */
    void predecessorIsNoPlace(String name) {
        foreignNames = with(foreignNames, name);
        if (phase == Phase.WAITING && name.equals(predecessor)) {
            phase = Phase.RANKING;
            ask();
        }
    }

    /** The client may not read the predecessor's znode. */
    void predecessorHidden(String name, PinfoldException cause) {
        if (name.equals(predecessor)) {
            predecessorWatched = false;
            if (phase == Phase.WAITING) {
                fail(cause);
            }
        }
    }

    /** Another client deleted our znode. */
    void ownDeleted(String name) {
        if (own != null && own.name().equals(name)) {
            own = null;
            if (phase == Phase.HELD) {
                actions.lose();
                finish();
            } else {
                startOver();
            }
        }
    }

    /** A session was attached to a server, for the first time or again. */
    void sessionResumed() {
        if (phase == Phase.HELD && own != null) {
            actions.watchOwn(own.name());
        } else if (phase != Phase.GONE) {
            proceed();
        }
    }

    /** A session has expired. The server deletes its znode, if it has not done so already. */
    void sessionExpired(long session) {
        deadSessions = with(deadSessions, session);
        if (own != null && own.owner() == session) {
            if (phase == Phase.HELD) {
                finish(); // the lease detects the loss by its clock
            } else {
                own = null;
                startOver();
            }
        } else if (leaving && (phase == Phase.RESOLVING || phase == Phase.IDENTIFYING)) {
            finish();
        }
    }

    /** The caller no longer wants the place. */
    void withdraw() {
        leave();
    }

    /** {@return a set with one more element} Most contenders keep the empty one, and there may be many. */
    private static <T> Set<T> with(Set<T> some, T another) {
        Set<T> more = new HashSet<>(some);
        more.add(another);
        return more;
    }

    // Transitions.

    private void enlist() {
        guid = guids.get();
        deadSessions = Set.of();
        early = null;
        earlyPending = true;
        phase = Phase.CREATING;
        round++;
        actions.enlist(guid, names.request(guid), round);
    }

    /** Sends the read that the current phase needs. */
    private void ask() {
        round++;
        switch (phase) {
            case RESOLVING -> actions.resolve(round);
            case IDENTIFYING -> actions.identify(found, round);
            case RANKING -> actions.listPlacesUpTo(requireNonNull(own).name(), round);
            default -> throw new IllegalStateException("Nothing to ask in phase " + phase);
        }
    }

    private void proceed() {
        if (phase == Phase.IDLE) {
            enlist();
        } else if (phase == Phase.WAITING) {
            phase = Phase.RANKING;
            ask();
        } else if (phase == Phase.RESOLVING || phase == Phase.IDENTIFYING || phase == Phase.RANKING) {
            earlyPending = false;
            ask();
        }
    }

    private void resolve(Collection<String> children) {
        Optional<String> ours = names.find(children, guid);
        if (ours.isEmpty()) {
            startOver();
        } else if (leaving) {
            deleteAndFinish(ours.get());
        } else {
            resolved = children;
            found = ours.get();
            phase = Phase.IDENTIFYING;
            ask();
        }
    }

    private void rank(Collection<String> listed) {
        Collection<String> children = foreignNames.isEmpty()
                ? listed
                : listed.stream().filter(name -> !foreignNames.contains(name)).toList();
        Own mine = own;
        if (mine == null) {
            throw new IllegalStateException("Ranking without a place");
        }
        boolean sentAlong = earlyPending;
        early = null;
        earlyPending = false;
        if (PlaceListing.mayOmitOlder(listed)) {
            findPredecessor(mine.name(), children, sentAlong);
            return;
        }
        if (!children.contains(mine.name())) {
            if (sentAlong) {
                ask(); // the creation was repeated after the listing was sent
            } else {
                own = null;
                startOver();
            }
            return;
        }
        Optional<Ranking.Standing> standing = ExhaustedSequences.isExhausted(names, mine.name())
                ? ExhaustedSequences.judge(names, ranking, mine.name(), children)
                : Optional.of(ranking.judge(mine.name(), children));
        if (standing.isEmpty()) {
            actions.failExhausted();
            leave();
        } else if (standing.get().isHeld()) {
            hold(); // if this grant is doubted, it counts as one more setback
        } else {
            await(standing.get());
        }
    }

    /** Without the oldest children, a listing shows at most whom we wait for, and not how far ahead the holder is. */
    private void findPredecessor(String ownName, Collection<String> window, boolean sentAlong) {
        boolean showsOrder = window.contains(ownName) && !ExhaustedSequences.isExhausted(names, ownName);
        Optional<String> waitsFor = showsOrder ? ranking.judge(ownName, window).waitsFor() : Optional.empty();
        if (waitsFor.isPresent()) {
            await(new Ranking.Standing(waitsFor, false));
        } else if (sentAlong) {
            ask(); // the window ended at the youngest child, not at ours
        } else {
            round++;
            actions.listPlaces(round); // other children fill the window
        }
    }

    private void await(Ranking.Standing standing) {
        setbacks = 0;
        String next = standing.waitsFor().orElseThrow();
        if (!next.equals(predecessor)) {
            unwatchPredecessor();
            predecessor = next;
            predecessorWatched = false;
        }
        decisive = standing.decisive();
        phase = Phase.WAITING;
        if (waits) {
            watchOwn();
            watchPredecessor();
        } else {
            actions.checkPredecessor(next);
        }
    }

    private void watchPredecessor() {
        if (phase == Phase.WAITING && predecessor != null && !predecessorWatched) {
            predecessorWatched = true;
            actions.watchPredecessor(predecessor);
        }
    }

    private void hold() {
        Own mine = own;
        if (mine == null) {
            throw new IllegalStateException("Holding without a place");
        }
        unwatchPredecessor();
        phase = Phase.HELD;
        Grant grant = actions.grant(mine.name(), mine.czxid(), mine.owner());
        watchOwn();
        if (grant == Grant.DOUBTED) {
            phase = Phase.RANKING;
            pause();
        } else if (grant == Grant.STALE) {
            deadSessions = with(deadSessions, mine.owner());
            actions.delete(mine.name()); // otherwise it would block the queue until the server expires the session
            own = null;
            startOver();
        }
    }

    private void watchOwn() {
        if (!ownWatched && own != null) {
            ownWatched = true;
            actions.watchOwn(own.name());
        }
    }

    private void unwatchPredecessor() {
        if (predecessor != null && waits) {
            actions.unwatchPredecessor(predecessor);
        }
        predecessor = null;
    }

    /** The znode was not created, or was deleted. */
    private void startOver() {
        unwatchPredecessor();
        if (leaving) {
            finish();
        } else {
            phase = Phase.IDLE;
            pause();
        }
    }

    private void setback(PinfoldException cause) {
        if (leaving && phase == Phase.IDLE) {
            finish();
        } else if (leaving || waits) {
            pause();
        } else {
            actions.fail(cause);
            leave();
            if (phase == Phase.RESOLVING) {
                pause();
            }
        }
    }

    private void fail(PinfoldException cause) {
        if (phase == Phase.GONE) {
            return;
        }
        if (!leaving && phase != Phase.HELD) {
            actions.fail(cause);
        }
        if (phase == Phase.CREATING || phase == Phase.RESOLVING) {
            finish(); // no znode exists, or the outcome cannot be found out
        } else {
            leave();
        }
    }

    private void pause() {
        round++;
        setbacks++;
        actions.pause(round, setbacks);
    }

    private void leave() {
        leaving = true;
        switch (phase) {
            case IDLE -> finish();
            case IDENTIFYING -> deleteAndFinish(found);
            case RANKING, WAITING, HELD -> {
                unwatchPredecessor();
                if (own != null) {
                    deleteAndFinish(own.name());
                }
            }
            default -> {} // CREATING, RESOLVING: first find out the outcome of the creation; GONE: nothing to do
        }
    }

    private void deleteAndFinish(String name) {
        actions.delete(name);
        finish();
    }

    private void finish() {
        unwatchPredecessor();
        own = null;
        phase = Phase.GONE;
        actions.done();
    }
}
