package io.pinfold.simulator.life;

import io.pinfold.NoNodeException;
import io.pinfold.NodeExistsException;
import io.pinfold.PinfoldException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Waiting;
import io.pinfold.locks.DistributedLock;
import io.pinfold.simulator.life.Application.Instance;
import io.pinfold.simulator.life.LifeEnvironment.Refusal;
import io.pinfold.testing.OpType;
import io.pinfold.testing.sim.ClientNetwork;
import io.pinfold.testing.sim.SimClientEnvironment;
import io.pinfold.testing.sim.oracle.CommittedZnode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What happens to the application on a bad day, and what operators do by hand. Confined to the programs of the simulation. */
final class Troubles {
    private static final String ITEMS = Application.QUEUE + "/items/";
    private static final Duration LOST_WITHIN = Duration.ofMinutes(1);
    private static final int SERVER = 1;
    private static final List<Refusal> REFUSALS =
            List.of(Refusal.WATCHES, Refusal.CREATIONS, Refusal.READS_AND_CREATIONS);

    /** Kinds of trouble. */
    private enum Kind {
        CONNECTION_LOST(true),
        OUTAGE(true),
        SLOW_LINK(true),
        REPLY_LOST(true),
        REQUEST_LOST(true),
        QUOTA_FULL(false),
        REFUSED(true),
        CLOCK_SET(false),
        ZNODE_DELETED(false),
        ITEM_DELETED(false),
        FORCED_RELEASE(false),
        COPY_RESTORED(false);

        /** Whether the process may lose its leases, without an operator who takes them. */
        private final boolean costsLeases;

        Kind(boolean costsLeases) {
            this.costsLeases = costsLeases;
        }
    }

    private final LifeWorld world;
    private final PinfoldClient operator;
    private final List<Kind> kinds = new ArrayList<>();
    private final List<String> restored = new ArrayList<>();
    private int underWay;

    Troubles(LifeWorld world) {
        this.world = world;
        for (Kind kind : Kind.values()) {
            if (world.isPeculiar(kind.name(), 3)) {
                kinds.add(kind);
            }
        }
        this.operator = PinfoldClient.builder(SimClientEnvironment.connectString(world.cluster()))
                .build(new SimClientEnvironment(
                        new ClientNetwork(world.cluster(), world.programs()::requireTurn), "operator"));
    }

    /** Causes troubles for some time. Blocks until all of them are over. */
    void disturb(List<Instance> processes, Duration time) throws InterruptedException {
        long end = world.nowNanos() + time.toNanos();
        world.say("the troubles of this life are " + kinds);
        while (world.nowNanos() < end && !kinds.isEmpty()) {
            Kind kind = kinds.get(world.below("trouble", kinds.size()));
            Instance victim = processes.get(world.below("trouble.victim", processes.size()));
            begin(kind, victim);
            world.pauseUpTo("trouble.pause", Duration.ofSeconds(25));
        }
        world.eventually(Duration.ofMinutes(5), () -> underWay == 0);
        processes.forEach(Instance::heal);
        world.faults().setDiskSpaceLow(SERVER, false);
    }

    private void begin(Kind kind, Instance victim) {
        underWay++;
        world.start("trouble." + kind, () -> {
            try {
                happen(kind, victim);
            } catch (PinfoldException e) {
                world.say(kind + " was not possible: " + e);
            } finally {
                underWay--;
            }
        });
    }

    private void happen(Kind kind, Instance victim) throws InterruptedException {
        world.say(kind + " " + victim.name());
        if (kind.costsLeases) {
            victim.disturbed();
        }
        switch (kind) {
            case CONNECTION_LOST -> victim.network().disconnect();
            case OUTAGE -> {
                world.outage();
                victim.network().isolate(true);
                world.pauseUpTo("outage", Duration.ofSeconds(35));
                victim.network().isolate(false);
                victim.disturbed();
            }
            case SLOW_LINK -> {
                world.outage(); // the session may not survive it
                victim.environment().delayReplies(Duration.ofMillis(1 + world.below("slow.delay", 12_000)));
                world.pauseUpTo("slow", Duration.ofSeconds(35));
                victim.environment().delayReplies(Duration.ZERO);
                victim.disturbed();
            }
            case REPLY_LOST, REQUEST_LOST -> {
                OpType lost = world.oneIn("lost.creation", 2) ? OpType.CREATE : OpType.WRITE;
                Waiting.inTime(
                        victim.network().lose(lost, 1 + world.below("nth", 3), kind == Kind.REQUEST_LOST), LOST_WITHIN);
                victim.disturbed();
            }
            case QUOTA_FULL -> {
                world.faults().setDiskSpaceLow(SERVER, true);
                world.pauseUpTo("quota", Duration.ofSeconds(30));
                world.faults().setDiskSpaceLow(SERVER, false);
            }
            case REFUSED -> {
                Refusal refusal = REFUSALS.get(world.below("refusal", REFUSALS.size()));
                world.say("the server refuses " + refusal);
                victim.environment().refuse(refusal);
                world.pauseUpTo("refused", Duration.ofSeconds(15));
                victim.environment().refuse(Refusal.NOTHING);
                victim.disturbed();
            }
            case CLOCK_SET -> victim.environment().stepClock(Duration.ofMinutes(world.below("clock", 240) - 120));
            case ZNODE_DELETED -> deleteEphemeral();
            case ITEM_DELETED -> deleteItem();
            case FORCED_RELEASE -> forceRelease();
            case COPY_RESTORED -> restoreCopy();
        }
    }

    // ---- operators ----

    private void deleteEphemeral() {
        Map<String, CommittedZnode> places = ephemerals();
        if (!places.isEmpty()) {
            Map.Entry<String, CommittedZnode> place = any(places);
            String path = place.getKey();
            world.say("an operator deletes " + path);
            world.intervened(recipe(path));
            operator.delete(path);
            world.intervened(recipe(path));
        }
    }

    /** An item and whatever is below it. */
    private void deleteItem() {
        Map<String, CommittedZnode> items = new TreeMap<>();
        below(Application.QUEUE, items);
        items.keySet()
                .removeIf(path -> !path.startsWith(ITEMS)
                        || path.substring(ITEMS.length()).split("/").length != 2);
        if (!items.isEmpty()) {
            Map.Entry<String, CommittedZnode> item = any(items);
            String data = item.getValue().data();
            world.say("an operator deletes the item " + item.getKey() + " " + data);
            world.intervened(Application.QUEUE);
            ItemLog.of(world).deleted(data);
            deleteAll(operator, item.getKey());
            world.intervened(Application.QUEUE);
        }
    }

    static void deleteAll(PinfoldClient client, String path) {
        try {
            client.children(path).forEach(name -> deleteAll(client, path + "/" + name));
            client.delete(path);
        } catch (NoNodeException gone) {
            return; // somebody else was faster
        }
    }

    private void forceRelease() throws InterruptedException {
        DistributedLock lock = DistributedLock.at(operator, Application.MAIN);
        var holder = lock.inspect().holder();
        if (holder.isPresent()) {
            world.intervened(Application.MAIN);
            Waiting.forever(lock.forceRelease(holder.get()));
            world.intervened(Application.MAIN);
        }
    }

    /** Saves a znode, and restores it when its owner has gone, as whoever copies trees by hand does: as a persistent one. */
    private void restoreCopy() throws InterruptedException {
        Map<String, CommittedZnode> places = ephemerals();
        places.keySet()
                .removeIf(path ->
                        recipe(path).equals(Application.GROUP) || recipe(path).equals(Application.QUEUE));
        if (places.isEmpty()) {
            return;
        }
        Map.Entry<String, CommittedZnode> place = any(places);
        String path = place.getKey();
        if (world.eventually(Duration.ofMinutes(3), () -> world.cluster().committed(path) == null)) {
            try {
                world.say("an operator restores " + path);
                restored.add(path);
                operator.create(
                        path, place.getValue().data().getBytes(StandardCharsets.UTF_8), CreateOptions.PERSISTENT);
            } catch (NodeExistsException | NoNodeException changed) {
                world.say("the place of " + path + " is taken or gone");
            }
        }
    }

    /** Waits until the operator can work. */
    void begin() throws InterruptedException {
        operator.awaitConnected(Duration.ofMinutes(1));
    }

    void end() {
        operator.close();
    }

    /** Operators clear up what they restored. */
    void clearUp() {
        restored.forEach(path -> deleteAll(operator, path));
        restored.clear();
    }

    // ---- the tree ----

    private Map.Entry<String, CommittedZnode> any(Map<String, CommittedZnode> znodes) {
        return List.copyOf(znodes.entrySet()).get(world.below("znode", znodes.size()));
    }

    private static String recipe(String path) {
        int end = path.indexOf('/', "/app/".length());
        return end < 0 ? path : path.substring(0, end);
    }

    private Map<String, CommittedZnode> ephemerals() {
        Map<String, CommittedZnode> all = all();
        all.values().removeIf(znode -> znode.owner() == 0);
        return all;
    }

    /** {@return all znodes of the application} */
    Map<String, CommittedZnode> all() {
        Map<String, CommittedZnode> all = new TreeMap<>();
        below("/app", all);
        return all;
    }

    private void below(String path, Map<String, CommittedZnode> found) {
        CommittedZnode znode = world.cluster().committed(path);
        if (znode != null) {
            found.put(path, znode);
            znode.children().forEach(name -> below(path + "/" + name, found));
        }
    }
}
