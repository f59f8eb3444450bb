package io.pinfold.framework;

import io.pinfold.ConnectionLostException;
import io.pinfold.PinfoldException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A small model of a server with one queue directory, of its clients, and of the faults between them. The test decides
 * what happens next. Confined to one thread.
 */
final class QueueModel {
    static final PlaceNames NAMES = new PlaceNames("lock-");

    /** The faults of one actor. */
    enum Fault {
        /** The connection breaks; pending requests are lost, and the client does not know their outcome. */
        LOSE_REQUESTS,
        /** The connection breaks after all requests were executed; all answers and events are lost. */
        LOSE_REPLIES,
        /** The connection breaks before anything was sent, so the client knows that nothing happened. */
        REFUSE,
        /** Like LOSE_REPLIES, but the client reconnects at once. */
        BLINK,
        /** The connection breaks until the leases are lost by the clock, and then comes back. */
        CLOCK_RUNS_OUT,
        /** The session ends on the server. */
        EXPIRE,
        /** The client treats the session as expired before the server does. */
        GHOST,
        /** All pending reads fail, as after the client's operation timeout. */
        READS_FAIL,
        /** The caller cancels, or closes the lease. */
        CANCEL,
        /** An administrator deletes the actor's znodes. */
        ADMIN_DELETES
    }

    private record Znode(long czxid, long owner) {}

    /** A request of a client. */
    private sealed interface Call {
        record Create(String guid, String request) implements Call {}

        /** @param last the child at which a window ends, empty for the youngest; null for a full listing */
        record Listing(int round, @Nullable String last) implements Call {}

        record Identify(String name, int round) implements Call {}

        record Watch(String name, boolean own) implements Call {}

        record Check(String name) implements Call {}

        record Delete(String name) implements Call {}
    }

    /** A message of the server; {@code call} is the answered request, or null for an event. */
    private record Message(@Nullable Call call, Runnable input) {}

    final Map<String, Znode> nodes = new LinkedHashMap<>();
    final List<Actor> actors = new ArrayList<>();
    /** Tokens in the order of the grants. */
    final List<Long> grants = new ArrayList<>();

    private final Set<Long> liveSessions = new LinkedHashSet<>();
    private long zxid = 100;
    /** Stays at the largest number, as in Apache ZooKeeper. */
    int counter = 10;

    private long sessions;
    private int guids;
    /** True until the first creation. */
    private boolean directoryMissing = true;

    boolean adminWasHere;

    /** The number of children in a partial listing; 0 for a server that always returns all. */
    int window;

    Actor enter(boolean waits) {
        Actor actor = new Actor(waits);
        actors.add(actor);
        actor.input(actor.contender::enter);
        return actor;
    }

    void addStrangers(String... names) {
        for (String name : names) {
            nodes.put(name, new Znode(++zxid, 0));
        }
    }

    /** Adds a persistent znode that is named like a place, with a sequence at any distance from the next one. */
    void addLookAlike(int distance) {
        addStrangers(NAMES.request("copy" + guids++) + String.format("%010d", counter + distance));
    }

    /** {@return the names of the ephemeral znodes} */
    List<String> places() {
        return nodes.keySet().stream().filter(this::isPlace).toList();
    }

    private boolean isPlace(String name) {
        return nodes.containsKey(name) && nodes.get(name).owner() != 0;
    }

    private PlaceListing list(@Nullable String last) {
        List<String> all = List.copyOf(nodes.keySet());
        if (last == null || window == 0) {
            return new PlaceListing(all);
        }
        int end = last.isEmpty() ? all.size() : all.indexOf(last) + 1;
        return new PlaceListing(all.subList(Math.max(0, end - window), end), window, all.size());
    }

    /** At the end of the counter, ZooKeeper gives negative numbers to creations that overlap. */
    private int nextSequence() {
        return counter < Integer.MAX_VALUE ? counter++ : counter + (int) (zxid % 3);
    }

    private long newSession() {
        liveSessions.add(++sessions);
        return sessions;
    }

    private void delete(String name) {
        if (nodes.remove(name) != null) {
            zxid++;
            actors.forEach(actor -> actor.nodeDeleted(name));
        }
    }

    /** Expires the sessions that no client uses any more. */
    void reapGhosts() {
        for (long session : List.copyOf(liveSessions)) {
            if (actors.stream().noneMatch(actor -> actor.session == session)) {
                expire(session);
            }
        }
    }

    private void expire(long session) {
        liveSessions.remove(session);
        nodes.entrySet().stream()
                .filter(node -> node.getValue().owner() == session)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::delete);
    }

    /** Throws an exception if an invariant is violated. */
    void check() {
        List<Actor> holders = actors.stream().filter(Actor::believesToHold).toList();
        long inPlace = holders.stream()
                .filter(actor -> nodes.containsKey(actor.heldName))
                .count();
        require(inPlace <= 1, "two leases are held");
        require(adminWasHere || holders.size() <= 1, "two contenders count as the holder");
        for (Actor holder : holders) {
            List<String> queue = places(); // in the order of creation
            require(
                    !nodes.containsKey(holder.heldName) || queue.get(0).equals(holder.heldName),
                    "the holder is not the first");
        }
        // A contender that is granted the place just before an administrator deletes its znode may hold it for a
        // moment.
        for (int i = 1; i < grants.size() && !adminWasHere; i++) {
            require(grants.get(i - 1) < grants.get(i), "tokens do not increase: " + grants);
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }

    /** One client with one contender. */
    final class Actor implements ContenderActions {
        final Contender contender;
        private long session = newSession();
        private boolean connected = true;
        private boolean clockOut;
        private final Deque<Call> requests = new ArrayDeque<>();
        private final Deque<Message> inbox = new ArrayDeque<>();
        private final Deque<Integer> pauses = new ArrayDeque<>();
        private final Set<String> serverWatches = new LinkedHashSet<>();
        private final Map<String, Boolean> clientWatches = new LinkedHashMap<>();
        private final Deque<Runnable> inputs = new ArrayDeque<>();
        private boolean running;

        boolean wants = true;
        boolean granted;
        boolean refused;
        private boolean holding;
        private String heldName = "";

        Actor(boolean waits) {
            contender = new Contender(NAMES, Ranking.first(NAMES), waits, () -> "guid" + guids++, this);
        }

        boolean believesToHold() {
            return holding && !clockOut;
        }

        boolean isGone() {
            return contender.phase() == Contender.Phase.GONE;
        }

        boolean canServe() {
            return connected && !requests.isEmpty();
        }

        boolean canDeliver() {
            return !inbox.isEmpty();
        }

        boolean canPause() {
            return !pauses.isEmpty();
        }

        boolean isConnected() {
            return connected;
        }

        void input(Runnable input) {
            inputs.add(input);
            if (!running) {
                running = true;
                while (!inputs.isEmpty()) {
                    inputs.remove().run();
                }
                running = false;
            }
        }

        // The possible next steps.

        void serve() {
            Call call = requests.remove();
            if (call instanceof Call.Create create) {
                serveCreate(create);
            } else if (call instanceof Call.Listing listing) {
                PlaceListing children = list(listing.last());
                answer(call, () -> contender.listed(listing.round(), children));
            } else if (call instanceof Call.Identify identify) {
                Znode node = nodes.get(identify.name());
                answer(
                        call,
                        () -> contender.identified(
                                identify.round(), node == null ? 0 : node.czxid(), node == null ? 0 : node.owner()));
            } else if (call instanceof Call.Watch watch) {
                serveWatch(watch);
            } else if (call instanceof Call.Check check) {
                boolean isThere = isPlace(check.name());
                answer(call, () -> {
                    if (isThere) {
                        contender.predecessorIsPlace(check.name());
                    } else {
                        contender.predecessorIsNoPlace(check.name());
                    }
                });
            } else if (call instanceof Call.Delete deletion) {
                QueueModel.this.delete(deletion.name());
            }
        }

        private void serveCreate(Call.Create create) {
            if (directoryMissing) {
                directoryMissing =
                        false; // the client creates the directory and repeats the creation, after the requests that
                // were sent since
                requests.add(create);
                return;
            }
            String name = create.request() + String.format("%010d", nextSequence());
            Znode node = new Znode(++zxid, session);
            nodes.put(name, node);
            answer(create, () -> contender.created(create.guid(), name, node.czxid(), node.owner()));
        }

        private void serveWatch(Call.Watch watch) {
            if (nodes.containsKey(watch.name())) {
                serverWatches.add(watch.name());
                boolean isPlace = isPlace(watch.name());
                answer(watch, () -> {
                    clientWatches.put(watch.name(), watch.own());
                    if (!isPlace) {
                        contender.predecessorIsNoPlace(watch.name());
                    }
                });
            } else {
                answer(watch, () -> gone(watch.name(), watch.own()));
            }
        }

        private void answer(Call call, Runnable input) {
            inbox.add(new Message(call, input));
        }

        private void nodeDeleted(String name) {
            if (serverWatches.remove(name)) {
                inbox.add(new Message(null, () -> {
                    Boolean own = clientWatches.remove(name);
                    if (own != null) {
                        gone(name, own);
                    }
                }));
            }
        }

        private void gone(String name, boolean own) {
            if (own) {
                contender.ownDeleted(name);
            } else {
                contender.predecessorGone(name, false);
            }
        }

        void deliver() {
            input(inbox.remove().input());
        }

        void pauseEnds() {
            int round = pauses.remove();
            input(() -> contender.pauseOver(round));
        }

        void release() {
            holding = false;
            wants = false;
            input(contender::withdraw);
        }

        void reconnect() {
            connected = true;
            if (!liveSessions.contains(session)) {
                sessionEnds();
            }
            clockOut = false;
            for (Map.Entry<String, Boolean> watch : Map.copyOf(clientWatches).entrySet()) {
                serverWatches.add(watch.getKey());
                if (!nodes.containsKey(watch.getKey())) {
                    nodeDeleted(watch.getKey());
                }
            }
            inbox.add(new Message(null, contender::sessionResumed));
        }

        void suffer(Fault fault) {
            switch (fault) {
                case LOSE_REQUESTS -> disconnect(true);
                case LOSE_REPLIES -> {
                    serveAll();
                    disconnect(true);
                }
                case REFUSE -> disconnect(false);
                case BLINK -> {
                    serveAll();
                    disconnect(true);
                    reconnect();
                }
                case CLOCK_RUNS_OUT -> {
                    disconnect(true);
                    clockRunsOut();
                }
                case EXPIRE -> {
                    disconnect(true);
                    clockRunsOut();
                    expire(session);
                }
                case GHOST -> {
                    disconnect(true);
                    clockRunsOut();
                    sessionEnds();
                }
                case READS_FAIL -> readsFail(List.copyOf(requests));
                case CANCEL -> release();
                case ADMIN_DELETES -> {
                    adminWasHere = true;
                    nodes.entrySet().stream()
                            .filter(node -> node.getValue().owner() == session)
                            .map(Map.Entry::getKey)
                            .toList()
                            .forEach(QueueModel.this::delete);
                }
            }
        }

        private void serveAll() {
            while (canServe()) {
                serve();
            }
        }

        private void disconnect(boolean sent) {
            if (!connected) {
                return;
            }
            connected = false;
            serverWatches.clear();
            List<Call> pending = new ArrayList<>();
            inbox.stream().filter(message -> message.call() != null).forEach(message -> pending.add(message.call()));
            inbox.clear();
            int answered = pending.size();
            pending.addAll(requests);
            requests.clear();
            for (int i = 0; i < pending.size(); i++) {
                Call call = pending.get(i);
                if (!(call instanceof Call.Create create)) {
                    requests.add(call); // reads and deletions are repeated
                } else if (sent || i < answered) {
                    input(() -> contender.createUnknown(create.guid()));
                } else {
                    input(() -> contender.createFailed(create.guid(), lost()));
                }
            }
        }

        private void clockRunsOut() {
            if (connected) {
                return;
            }
            clockOut = true;
            if (holding) {
                release();
            }
        }

        /** The client learns or decides that its session has expired, and gets a new one. */
        private void sessionEnds() {
            long old = session;
            session = newSession();
            if (holding) {
                release();
            }
            List<Call> pending = List.copyOf(requests);
            requests.clear();
            clientWatches.clear();
            input(() -> contender.sessionExpired(old));
            for (Call call : pending) {
                if (call instanceof Call.Create create) {
                    input(() -> contender.createFailed(create.guid(), lost()));
                }
            }
            readsFail(pending);
        }

        private void readsFail(List<Call> calls) {
            for (Call call : calls) {
                if (call instanceof Call.Listing listing) {
                    requests.remove(call);
                    input(() -> contender.readFailed(listing.round(), lost()));
                } else if (call instanceof Call.Identify identify) {
                    requests.remove(call);
                    input(() -> contender.readFailed(identify.round(), lost()));
                } else if (call instanceof Call.Watch watch && !watch.own()) {
                    requests.remove(call);
                    input(() -> contender.predecessorUnwatched(watch.name()));
                } else if (call instanceof Call.Check check) {
                    requests.remove(call);
                    input(() -> contender.predecessorHidden(check.name(), lost()));
                }
            }
        }

        private PinfoldException lost() {
            return new ConnectionLostException(null, "lost");
        }

        // The actions of the contender.

        @Override
        public void enlist(String guid, String request, int round) {
            requests.add(new Call.Create(guid, request));
            listPlacesUpTo("", round);
        }

        @Override
        public void listPlacesUpTo(String name, int round) {
            requests.add(new Call.Listing(round, name));
        }

        @Override
        public void listPlaces(int round) {
            requests.add(new Call.Listing(round, null));
        }

        @Override
        public void resolve(int round) {
            requests.add(new Call.Listing(round, null));
        }

        @Override
        public void identify(String name, int round) {
            requests.add(new Call.Identify(name, round));
        }

        @Override
        public void watchPredecessor(String name) {
            requests.add(new Call.Watch(name, false));
        }

        @Override
        public void checkPredecessor(String name) {
            requests.add(new Call.Check(name));
        }

        @Override
        public void unwatchPredecessor(String name) {
            clientWatches.remove(name, false);
        }

        @Override
        public void watchOwn(String name) {
            requests.add(new Call.Watch(name, true));
        }

        @Override
        public void pause(int round, int setbacks) {
            require(setbacks < 50, "does not make progress");
            pauses.add(round);
        }

        @Override
        public void delete(String name) {
            requests.add(new Call.Delete(name));
        }

        @Override
        public Grant grant(String name, long czxid, long owner) {
            if (!wants) {
                input(contender::withdraw);
            } else if (owner != session) {
                return Grant.STALE;
            } else if (clockOut) {
                return Grant.DOUBTED;
            } else {
                holding = true;
                granted = true;
                heldName = name;
                grants.add(czxid);
            }
            return Grant.ACCEPTED;
        }

        @Override
        public void refuse() {
            refused = true;
            wants = false;
        }

        @Override
        public void fail(PinfoldException cause) {
            refused = true;
            wants = false;
        }

        @Override
        public void failExhausted() {
            require(counter == Integer.MAX_VALUE, "refused although sequence numbers are left");
            refuse();
        }

        @Override
        public void lose() {
            holding = false;
            wants = false;
        }

        @Override
        public void done() {
            // A finished contender requests nothing more; its deletions continue.
        }
    }
}
