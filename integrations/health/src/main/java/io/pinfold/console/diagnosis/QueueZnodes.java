package io.pinfold.console.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.ErrorCode;
import io.pinfold.NoAuthException;
import io.pinfold.NoNodeException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.BlockingRead;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.queue.WorkQueue;
import io.pinfold.queue.format.Item;
import io.pinfold.queue.format.ItemBatches;
import io.pinfold.queue.format.ItemNameParser;
import io.pinfold.queue.format.KeyFilter;
import io.pinfold.queue.format.QueueNames;
import io.pinfold.queue.format.StoredItem;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the znodes of a work queue, or of its dead letters, for {@code pinfold queue} and {@code pinfold why}. It never writes, so
 * it cannot ask for the leader's time. Its methods block. Immutable.
 */
public record QueueZnodes(PinfoldClient client, String path) {
    private static final int MAX_IN_FLIGHT = 256;

    /** The znode of an item. */
    public record Entry(String path, Item item) {}

    /** {@return the queue at a path, with all changes from before this call; throws if there is none} */
    public static QueueZnodes open(PinfoldClient client, String path) throws IOException {
        client.sync(path);
        if (client.exists(path).isEmpty()) {
            throw new IOException("there is no queue at " + path + ": the path does not exist");
        }
        for (String part : QueueNames.REQUIRED_CHILDREN) {
            if (client.exists(ZnodePath.child(path, part)).isEmpty()) {
                throw notAQueue(path, "it has no child \"" + part + '"');
            }
        }
        QueueZnodes queue = new QueueZnodes(client, path);
        if (!RecipeLayout.isQueue(new ClientTree(client), path)) {
            // If the reason is a missing permission, these reads report it.
            client.children(QueueNames.items(path));
            client.children(queue.claimsPath());
            throw notAQueue(path, "its items are not in buckets");
        }
        return queue;
    }

    private static IOException notAQueue(String path, String reason) {
        return new IOException(path + " is not a queue in Pinfold's format: " + reason);
    }

    /** {@return the dead letters, which are empty if their znodes do not exist yet} */
    public QueueZnodes deadLetters() {
        return new QueueZnodes(client, QueueNames.deadLetters(path));
    }

    /** {@return whether the path is that of another queue's dead letters, in any format} */
    public boolean isDeadLetters() {
        return QueueNames.isNamedLikeDeadLetters(path)
                && (QueueNames.isBesideCuratorQueue(ZnodePath.parent(path)) || origin().isPresent());
    }

    /** {@return the queue of these dead letters; empty if it has one of Curator's formats} */
    public Optional<String> origin() {
        return RecipeLayout.isDeadLetters(new ClientTree(client), path)
                ? Optional.of(ZnodePath.parent(path))
                : Optional.empty();
    }

    public String claimsPath() {
        return QueueNames.claims(path);
    }

    public boolean isPaused() {
        return children(claimsPath()).contains(QueueNames.PAUSED);
    }

    /** {@return the number of items that consumers hold} */
    public long held() {
        return markers().size();
    }

    /** {@return the consumers of the held items, once for each item} */
    List<Participant> claims() {
        return readAll(markers(), this::readClaim);
    }

    private List<String> markers() {
        return children(claimsPath()).stream()
                .filter(name -> !name.equals(QueueNames.PAUSED))
                .toList();
    }

    private CompletableFuture<Participant> readClaim(String marker) {
        String znode = QueueNames.marker(path, marker);
        return client.async().get(znode).thenApply(node -> {
            byte[] consumer = node.data();
            Stat stat = node.stat();
            return new Participant(
                    "claim",
                    consumer == null ? "" : new String(consumer, UTF_8),
                    stat.czxid(),
                    Instant.ofEpochMilli(stat.ctime()),
                    stat.ephemeralOwner(),
                    znode,
                    marker);
        });
    }

    /** {@return the number of items, without listing them} */
    public int size() {
        try (WorkQueue<byte[]> queue = WorkQueue.at(client, path, Codec.BYTES)) {
            return queue.size();
        }
    }

    /**
     * {@return the znodes of all items, in the order of their arrival} The stream lists one bucket at a time, so each has the
     * whole operation timeout on a slow link, and the caller need not keep them.
     */
    public Stream<Entry> entries() {
        return buckets().stream().flatMap(number -> {
            String bucket = QueueNames.bucket(path, number);
            return children(bucket).stream()
                    .flatMap(name -> ItemNameParser.parse(number, name).stream()
                            .map(item -> new Entry(ZnodePath.child(bucket, name), item)))
                    .sorted(Comparator.comparing(Entry::item, Item.BY_ARRIVAL));
        });
    }

    /** {@return the znodes of one key's items, or of all if the key is null} For a key, it reads all dead letters. */
    public List<Entry> entriesOf(@Nullable String key) {
        return select(entries(), key);
    }

    /** Like {@link #entriesOf}, for entries that are already known. */
    public List<Entry> select(Stream<Entry> entries, @Nullable String key) {
        KeyFilter filter = KeyFilter.of(path, key);
        List<Entry> candidates =
                entries.filter(entry -> filter.mayMatch(entry.item())).toList();
        Set<Item> matching = read(candidates.stream()
                        .filter(entry -> filter.needsData(entry.item()))
                        .toList())
                .filter(filter::matches)
                .map(StoredItem::name)
                .collect(Collectors.toSet());
        return candidates.stream()
                .filter(entry -> !filter.needsData(entry.item()) || matching.contains(entry.item()))
                .toList();
    }

    /** {@return all items, in the order of their arrival} It takes fewer round trips and less heap than all entries. */
    List<Item> items() {
        return readAll(buckets(), this::readBucket).stream()
                .flatMap(List::stream)
                .sorted(Item.BY_ARRIVAL)
                .toList();
    }

    private List<Integer> buckets() {
        return QueueNames.bucketNumbers(children(QueueNames.items(path)));
    }

    private CompletableFuture<List<Item>> readBucket(int number) {
        return client.async()
                .children(QueueNames.bucket(path, number))
                .thenApply(children -> children.names().stream()
                        .flatMap(name -> ItemNameParser.parse(number, name).stream())
                        .toList());
    }

    /** {@return how many of these items are not due at a time} */
    public static long countDelayed(Stream<Item> items, long nowMillis) {
        return items.filter(item -> item.isDelayedAt(nowMillis)).count();
    }

    /** {@return those of some items that are still in the queue, with their data} The stream reads one batch at a time. */
    public Stream<StoredItem> read(List<Entry> entries) {
        return ItemBatches.of(entries, this::stats).flatMap(batch -> readAll(batch, this::readAsync).stream());
    }

    /** {@return the metadata of each item; empty if it has left the queue} */
    private List<Optional<Stat>> stats(List<Entry> entries) {
        return readAll(entries, entry -> client.async().exists(entry.path()));
    }

    /** {@return how many of these items consumers hold} */
    public long countHeld(List<Entry> entries) {
        return stats(entries).stream()
                .flatMap(Optional::stream)
                .filter(stat -> StoredItem.isHeld(stat))
                .count();
    }

    private CompletableFuture<StoredItem> readAsync(Entry entry) {
        return client.async()
                .get(entry.path())
                .thenApply(node -> new StoredItem(entry.item(), node.stat(), node::data));
    }

    /** {@return when an item was put; empty if it has left the queue} A large or protected item is dated by its znode. */
    Optional<Instant> putTime(Item item) {
        Entry entry = new Entry(ZnodePath.child(QueueNames.bucket(path, item.bucket()), item.name()), item);
        return client.exists(entry.path()).map(stat -> Instant.ofEpochMilli(putMillis(entry, stat)));
    }

    private long putMillis(Entry entry, Stat stat) {
        try {
            return StoredItem.isWorthReadingForPutTime(entry.item(), stat)
                    ? readAll(List.of(entry), this::readAsync).stream()
                            .findFirst()
                            .map(StoredItem::putMillis)
                            .orElse(stat.ctime())
                    : stat.ctime();
        } catch (NoAuthException e) {
            return stat.ctime();
        }
    }

    private List<String> children(String parent) {
        try {
            return client.children(parent);
        } catch (NoNodeException e) {
            return List.of(); // a queue without dead letters
        }
    }

    /** {@return the results of pipelined reads, in order, without those of the znodes that have been deleted} */
    public <K, T> List<T> readAll(List<K> znodes, Function<K, CompletableFuture<T>> read) {
        List<T> results = new ArrayList<>();
        for (int from = 0; from < znodes.size(); from += MAX_IN_FLIGHT) {
            List<CompletableFuture<Optional<T>>> reads = new ArrayList<>();
            for (K znode : znodes.subList(from, Math.min(from + MAX_IN_FLIGHT, znodes.size()))) {
                reads.add(Failures.ifRefused(
                        read.apply(znode).thenApply(Optional::of), ErrorCode.NO_NODE, Optional.empty()));
            }
            for (CompletableFuture<Optional<T>> result : reads) {
                BlockingRead.await(() -> result, path).ifPresent(results::add);
            }
        }
        return results;
    }
}
