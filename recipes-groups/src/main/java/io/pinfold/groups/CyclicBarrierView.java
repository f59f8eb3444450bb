package io.pinfold.groups;

import io.pinfold.PinfoldException;
import io.pinfold.ReadOp;
import io.pinfold.ReadResult;
import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import io.pinfold.internal.Futures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What one process knows about a cyclic barrier. It reads the barrier and all its parties in the same round.
 * The read is repeated when the round ends, or on demand. Parties that arrive or leave in between cost no request,
 * because their events contain their names.
 *
 * <p>Confined to its executor.
 */
final class CyclicBarrierView implements WatchedChildren.Listener {
    private static final Pattern PARTY = Pattern.compile("\\d+-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(-m)?");
    /** ZooKeeper allows 1,000 reads in a request, and one of them is the barrier's. */
    private static final int PARTIES_PER_REQUEST = 999;

    /**
     * The znode of a waiting process.
     *
     * @param path its path
     * @param znode its content; null if it has arrived since the last read was sent
     */
    record Party(String path, ReadResult.@Nullable Data znode) {
        boolean isRead() {
            return znode != null;
        }

        /** {@return how its round ended for this party; empty if no other process has recorded that} */
        byte[] mark() {
            byte[] data = znode == null ? null : znode.data();
            return data == null ? new byte[0] : data;
        }

        private long order() {
            return znode == null ? Long.MAX_VALUE : znode.stat().czxid();
        }
    }

    private final String path;
    private final AsyncClient async;
    private final WatchedChildren children;
    private final Runnable onChange;
    private final Predicate<WatchEvent> absorbs;
    private final Consumer<PinfoldException> onFailure;

    /** The results of the last read, by the name of the child. */
    private final Map<String, ReadResult> lastRead = new HashMap<>();

    private ReadResult.@Nullable Data barrier;
    private boolean hasUnreadDeparture;
    /** The number of reads so far. Only the reply to the last one counts. */
    private int reads;

    private boolean reading;
    /** Whether a round has ended while a read was under way. */
    private boolean readAgain;

    /** @param absorbs handles the arrival or departure of a child if it can, so that no change needs to be reported */
    CyclicBarrierView(
            RecipeClient client,
            String path,
            Executor executor,
            Runnable onChange,
            Predicate<WatchEvent> absorbs,
            Consumer<PinfoldException> onFailure) {
        this.path = path;
        this.async = client.async(executor);
        this.children = new WatchedChildren(client, path, executor, this);
        this.onChange = onChange;
        this.absorbs = absorbs;
        this.onFailure = onFailure;
    }

    void start() {
        children.start();
    }

    void close() {
        children.close();
    }

    /** {@return the barrier's znode; empty while the view is being updated, after which it reports a change} */
    Optional<ReadResult.Data> barrier() {
        return reading || !children.isCurrent() ? Optional.empty() : Optional.ofNullable(barrier);
    }

    /** {@return the parties of a round, in the order of their arrival} */
    List<Party> parties(long round) {
        String prefix = round + "-";
        List<Party> parties = new ArrayList<>();
        for (String name : children.names()) {
            if (name.startsWith(prefix)) {
                ReadResult result = lastRead.get(name);
                if (result instanceof ReadResult.Data znode && znode.stat().isEphemeral()) {
                    parties.add(new Party(ZnodePath.child(path, name), znode));
                } else if (result == null && isParty(name)) {
                    parties.add(new Party(ZnodePath.child(path, name), null));
                }
            }
        }
        parties.sort(Comparator.comparingLong(Party::order));
        return parties;
    }

    boolean exists(String party) {
        return children.names().contains(ZnodePath.name(party));
    }

    /** {@return whether all these parties have been read; if not, reads them and then reports a change} */
    boolean ensureRead(List<Party> parties) {
        boolean allRead = parties.stream().allMatch(Party::isRead);
        if (!allRead) {
            read();
        }
        return allRead;
    }

    /**
     * {@return whether no party has left since the last read; otherwise reads again and then reports a change}
     * The event of a departure may belong to a transaction that also deletes the barrier.
     */
    boolean ensureDeparturesRead() {
        boolean allRead = !hasUnreadDeparture;
        if (!allRead) {
            read();
        }
        return allRead;
    }

    @Override
    public void listed() {
        read();
    }

    @Override
    public void changed(WatchEvent event) {
        boolean isBarrier = event.path().equals(path);
        if (isBarrier && reading) {
            readAgain = true;
        } else if (isBarrier) {
            read();
        } else if (event.type() != WatchEvent.Type.NODE_DATA_CHANGED) { // marks change together with the barrier
            hasUnreadDeparture |= event.type() == WatchEvent.Type.NODE_DELETED;
            if (!absorbs.test(event)) {
                onChange.run();
            }
        }
    }

    @Override
    public void failed(PinfoldException cause) {
        onFailure.accept(cause);
    }

    private void read() {
        int asked = ++reads;
        reading = true;
        readAgain = false;
        List<String> names =
                children.names().stream().filter(CyclicBarrierView::isParty).toList();
        List<List<String>> batches = new ArrayList<>();
        for (int from = 0; from == 0 || from < names.size(); from += PARTIES_PER_REQUEST) {
            batches.add(names.subList(from, Math.min(names.size(), from + PARTIES_PER_REQUEST)));
        }
        var _ = Futures.map(batches, this::readWithBarrier).whenComplete((replies, failure) -> {
            if (asked != reads || !children.isCurrent()) {
                return; // the next listing starts another read
            }
            if (replies == null) {
                children.recoverFrom(failure);
            } else if (replies.stream()
                            .map(reply -> reply.barrier().stat().mzxid())
                            .distinct()
                            .count()
                    > 1) {
                read(); // a round ended between two requests, so some of its marks may be missing
            } else {
                onRead(names, replies);
            }
        });
    }

    private record Reply(List<ReadResult> parties, ReadResult.Data barrier) {}

    private CompletableFuture<Reply> readWithBarrier(List<String> names) {
        List<ReadOp> ops = new ArrayList<>();
        names.forEach(name -> ops.add(new ReadOp.GetData(ZnodePath.child(path, name))));
        ops.add(new ReadOp.GetData(path));
        return async.multiRead(ops).thenApply(results -> {
            ReadResult last = results.get(names.size());
            if (last instanceof ReadResult.Failed refusal) {
                throw PinfoldException.of(refusal.code(), path);
            }
            return new Reply(results.subList(0, names.size()), (ReadResult.Data) last);
        });
    }

    private void onRead(List<String> names, List<Reply> replies) {
        List<ReadResult> results =
                replies.stream().flatMap(reply -> reply.parties().stream()).toList();
        lastRead.clear();
        for (int i = 0; i < names.size(); i++) {
            lastRead.put(names.get(i), results.get(i));
        }
        barrier = replies.get(0).barrier();
        hasUnreadDeparture = false;
        reading = false;
        onChange.run();
        if (readAgain) {
            read();
        }
    }

    static boolean isParty(String name) {
        return PARTY.matcher(name).matches();
    }
}
