package io.pinfold.console.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.NoNodeException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.Blocking;
import io.pinfold.client.Children;
import io.pinfold.client.PinfoldClient;
import io.pinfold.console.diagnosis.RecipeLayout.Marker;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Place;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.LockView;
import io.pinfold.locks.ReadWriteLockView;
import io.pinfold.locks.ReadWritePlace;
import io.pinfold.locks.SemaphoreView;
import io.pinfold.queue.format.QueueNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/** Finds out what a path is used for, who is there, and what is wrong with it. Confined to the thread that asks. */
public final class PathDiagnoser {
    private static final String KAZOOS_LOCK = "__lock__";
    private static final String INTERNAL_PREFIX = "_pinfold-";
    private static final int STRANGERS_NAMED = 5;
    private static final int REQUESTS_IN_FLIGHT = 500;
    /** With more znodes, the search for deadlocks would take longer than people wait. */
    private static final int MOST_SEARCHED = 100_000;

    private final PinfoldClient client;
    private final String path;
    private final List<Participant> seats = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();
    private final Map<String, String> facts = new LinkedHashMap<>();

    private PathDiagnoser(PinfoldClient client, String path) {
        this.client = client;
        this.path = path;
    }

    /** {@return what is the matter at a path, or at its parent if the path is somebody's place, and a deadlock with other locks} */
    public static Diagnosis examine(PinfoldClient client, String path) {
        return examine(client, path, MOST_SEARCHED);
    }

    /** As {@link #examine(PinfoldClient, String)}, and searches so many znodes for a deadlock. */
    static Diagnosis examine(PinfoldClient client, String path, int mostSearched) {
        client.sync(path); // a member may be behind the others
        Diagnosis found = examineAlone(client, path);
        return found.waits().isEmpty() ? found : found.with(WaitSearch.around(client, found.path(), mostSearched));
    }

    /** As {@link #examine(PinfoldClient, String)}, without a look at other paths. */
    public static Diagnosis examineAlone(PinfoldClient client, String path) {
        Optional<Stat> there = client.exists(path);
        boolean place = there.isPresent() && there.get().ephemeralOwner() != 0;
        String recipe = RecipeLayout.recipeOf(new ClientTree(client), place ? ZnodePath.parent(path) : path);
        return new PathDiagnoser(client, recipe).examine();
    }

    private Diagnosis examine() {
        if (client.exists(path).isEmpty()) {
            String there = path;
            while (!"/".equals(there) && client.exists(there).isEmpty()) {
                there = ZnodePath.parent(there);
            }
            faults.add("the path does not exist; its nearest existing ancestor is " + there);
            return answer("nothing", "nobody holds or waits");
        }
        Children children = client.childrenWithStat(path);
        Set<String> names = new TreeSet<>(children.names());
        Set<RecipeKind> kinds = RecipeLayout.kindsOf(names);
        ClientTree tree = new ClientTree(client);
        boolean isQueue = names.contains(QueueNames.ITEMS) && RecipeLayout.isQueue(tree, path);
        boolean isSemaphore = names.contains(RecipeLayout.LEASES) && RecipeLayout.isSemaphore(tree, path);
        if (kinds.size() + (isQueue ? 1 : 0) + (isSemaphore ? 1 : 0) > 1) {
            faults.add("different recipes use this path, and they do not exclude each other");
        }
        if (isQueue || isSemaphore) {
            return isQueue ? queue() : semaphore();
        }
        return kinds.isEmpty()
                ? new JobDiagnoser(client, path)
                        .examine(children)
                        .or(() -> RateLimiterDiagnoser.examine(client, children))
                        .orElseGet(() -> others(names))
                : places(kinds, names);
    }

    /** A lock, a read-write lock, an election, or several of them by mistake. */
    private Diagnosis places(Set<RecipeKind> kinds, Set<String> names) {
        String verdict = "";
        for (RecipeKind kind : kinds) {
            verdict = switch (kind) {
                case LOCK -> lock();
                case READ_WRITE_LOCK -> readWriteLock();
                default -> election();
            };
        }
        strangers(kinds, names);
        return answer(kinds.stream().map(RecipeKind::toString).collect(Collectors.joining(" and ")), verdict);
    }

    private String lock() {
        LockView view = DistributedLock.at(client, path).inspect();
        view.holder().ifPresent(holder -> seats.add(Participant.of("holder", holder)));
        view.waiters().forEach(waiter -> seats.add(Participant.of("waiter", waiter)));
        facts.put("note", "elections of Curator's LeaderSelector look the same");
        long kazoos =
                seats.stream().filter(seat -> seat.path().contains(KAZOOS_LOCK)).count();
        if (kazoos > 0 && kazoos < seats.size()) {
            gaps.add("a kazoo client may also hold the lock, because kazoo's Lock waits for other clients only with"
                    + " extra_lock_patterns=[\"lock-\"]");
        }
        return view.isFree() ? "free" : "held, " + counted(view.waiters().size(), "waiter", "waiters");
    }

    private String readWriteLock() {
        ReadWriteLockView view = DistributedReadWriteLock.at(client, path).inspect();
        view.holders().forEach(each -> seats.add(Participant.of(role(each, "reader", "writer"), each.place())));
        view.waiters()
                .forEach(each ->
                        seats.add(Participant.of(role(each, "waiting reader", "waiting writer"), each.place())));
        return view.isFree()
                ? "free"
                : counted(view.holders().size(), "holder", "holders") + ", "
                        + counted(view.waiters().size(), "waiter", "waiters");
    }

    private static String role(ReadWritePlace each, String reader, String writer) {
        return each.mode() == ReadWritePlace.Mode.READ ? reader : writer;
    }

    private String election() {
        List<Place> places =
                Place.readAll(client, path, Marker.CANDIDATE.names()).join();
        for (int i = 0; i < places.size(); i++) {
            String[] says = places.get(i).text().split("\0", -1);
            String metadata = says.length == 3 ? says[2] : "";
            seats.add(Participant.of(i == 0 ? "leader" : "candidate", says[0], places.get(i), metadata));
        }
        return places.isEmpty()
                ? "nobody leads"
                : "led, " + counted(places.size() - 1, "other candidate", "other candidates");
    }

    private Diagnosis semaphore() {
        SemaphoreView view = DistributedSemaphore.at(client, path).inspect();
        view.permits().forEach(permit -> seats.add(Participant.of("permit", permit)));
        view.waiters().forEach(waiter -> seats.add(Participant.of("waiter", waiter)));
        int given = view.permits().size();
        if (view.size() == 0) {
            faults.add(
                    "the number of permits is not stored, so processes may assume different sizes, as Curator's semaphore allows");
        } else if (view.free() < 0) {
            faults.add(given + " permits are held, but the size is " + view.size()
                    + ": the semaphore was shrunk, or processes assume different sizes");
        }
        facts.put("size", String.valueOf(view.size()));
        return answer(
                "semaphore", given + " given out, " + counted(view.waiters().size(), "waiter", "waiters"));
    }

    private Diagnosis queue() {
        return new QueueDiagnoser(client, path, facts, seats, faults).examine();
    }

    /** Members are there as long as their sessions; everything else is no recipe's. */
    private Diagnosis others(Set<String> names) {
        List<String> all = List.copyOf(names);
        int orphans = 0;
        for (int from = 0; from < all.size(); from += REQUESTS_IN_FLIGHT) {
            orphans += addMembers(all.subList(from, Math.min(all.size(), from + REQUESTS_IN_FLIGHT)));
        }
        if (seats.isEmpty() && !names.isEmpty()) {
            String example = names.stream()
                    .filter(name -> !name.startsWith(INTERNAL_PREFIX))
                    .map(name -> ZnodePath.child(path, name))
                    .filter(child -> !child.equals("/zookeeper"))
                    .findFirst()
                    .map(child -> ", such as " + child)
                    .orElse("");
            gaps.add("nothing was examined: name the path of a lock, an election, a semaphore, a queue or a group"
                    + example);
            return answer("znode", "not used by a known recipe");
        }
        if (seats.isEmpty()) {
            return answer("znode", "no holders, waiters or members");
        }
        if (orphans > 0) {
            faults.add(counted(orphans, "znode here belongs", "znodes here belong")
                    + " to no session and will never expire");
        }
        return answer("group", counted(seats.size(), "member", "members"));
    }

    /** Adds the children that belong to a session. {@return how many of these children belong to none} */
    private int addMembers(List<String> names) {
        List<CompletableFuture<Optional<Stat>>> stats = names.stream()
                .map(name -> client.async().exists(ZnodePath.child(path, name), null))
                .toList();
        int orphans = 0;
        for (int i = 0; i < names.size(); i++) {
            Stat stat = await(stats.get(i)).orElse(null);
            if (stat != null && stat.isEphemeral()) {
                addMember(names.get(i), stat);
            } else if (stat != null) {
                orphans++;
            }
        }
        return orphans;
    }

    private void addMember(String name, Stat stat) {
        String znode = ZnodePath.child(path, name);
        byte[] data;
        try {
            data = client.get(znode).data();
        } catch (NoNodeException e) {
            return; // it has left meanwhile
        }
        String says = data == null ? "" : new String(data, UTF_8);
        seats.add(new Participant(
                "member", name, stat.czxid(), Instant.ofEpochMilli(stat.ctime()), stat.ephemeralOwner(), znode, says));
    }

    private static <T> T await(CompletableFuture<T> reply) {
        try {
            return Blocking.getUninterruptibly(reply);
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        }
    }

    private void strangers(Set<RecipeKind> kinds, Set<String> names) {
        List<String> strangers = new ArrayList<>();
        boolean isFirst = true;
        for (String name : names) {
            String znode = ZnodePath.child(path, name);
            Marker marker = Marker.of(name);
            if (marker == null || !kinds.contains(marker.kind())) {
                strangers.add(name);
            } else if (isNoPlace(znode)) {
                strangers.add(name);
                if (isFirst) {
                    faults.add(Problem.persistentPlace(znode).text());
                }
                isFirst = false;
            }
        }
        if (!strangers.isEmpty()) {
            faults.add(counted(strangers.size(), "child is", "children are") + " not part of the recipe and ignored: "
                    + String.join(", ", strangers.subList(0, Math.min(strangers.size(), STRANGERS_NAMED))));
        }
    }

    /** A znode may be called like a place, as another lock below this one; a place belongs to a session. */
    private boolean isNoPlace(String znode) {
        return seats.stream().noneMatch(participant -> participant.path().equals(znode))
                && client.exists(znode)
                        .filter(stat -> stat.ephemeralOwner() == 0)
                        .isPresent();
    }

    private Diagnosis answer(String kind, String verdict) {
        for (Participant participant : seats) {
            if (participant.isOrphan()) {
                faults.add("orphan: " + participant.path()
                        + " belongs to no session, so it keeps its position until it is deleted");
            }
        }
        return new Diagnosis(path, kind, verdict, facts, seats, faults, gaps);
    }

    /** {@return a number with its noun, such as {@code no waiters} or {@code 1 waiter}} */
    public static String counted(int count, String one, String many) {
        return count == 0 ? "no " + many : count + " " + (count == 1 ? one : many);
    }
}
