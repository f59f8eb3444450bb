package io.pinfold.server.tree;

import static io.pinfold.wire.QuotaText.amount;

import io.pinfold.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import org.jspecify.annotations.Nullable;

/**
 * The quotas of subtrees. The limits for {@code /a/b} are the data of {@code /zookeeper/quota/a/b/zookeeper_limits}, and the
 * usage is that of {@code zookeeper_stats} beside it; clients create both with ordinary requests. A znode counts for the nearest
 * quota at or above it, and for no other. Belongs to the {@link DataTree}.
 */
final class Quotas {
    private static final String PREFIX = DataTree.SYSTEM_QUOTA + "/";
    private static final String LIMITS = "/zookeeper_limits";
    private static final String STATS = "/zookeeper_stats";

    /** By the path of the subtree. No change may depend on the order. */
    private final HashMap<String, Quota> byPath = new HashMap<>();
    /** The same by the uppermost znode of the subtree, for those that exist. */
    private final HashMap<Znode, Quota> byTop = new HashMap<>();

    /** The quota of one subtree. */
    static final class Quota {
        final String path;
        final Znode limits;
        /** The znode with the usage; without it, the quota has no effect. */
        @Nullable
        Znode stats;

        private final Amounts limited = new Amounts();
        private final Amounts used = new Amounts();

        Quota(String path, Znode limits, @Nullable Znode stats) {
            this.path = path;
            this.limits = limits;
            this.stats = stats;
        }

        private Amounts limited() {
            return limited.read(limits);
        }

        private Amounts used() {
            return used.read(stats);
        }

        QuotaUse use() {
            Amounts limits = limited();
            Amounts use = used();
            return new QuotaUse(
                    Math.max(0, use.count),
                    limits.countHardLimit < 0 ? limits.count : limits.countHardLimit,
                    Math.max(0, use.bytes),
                    limits.byteHardLimit < 0 ? limits.bytes : limits.byteHardLimit);
        }

        /** Whether so many more znodes are too many; those of changes in flight are among them. */
        boolean refusesCount(long more, TxnPreparerOptions options) {
            Amounts limits = limited();
            return refuses("count", used().count + more, limits.count, limits.countHardLimit, options);
        }

        /** Whether so many more bytes are too many; those of changes in flight are among them. */
        boolean refusesBytes(long more, TxnPreparerOptions options) {
            Amounts limits = limited();
            return refuses("bytes", used().bytes + more, limits.bytes, limits.byteHardLimit, options);
        }

        /** Only the hard limit counts where there is one; −1 is none. */
        private boolean refuses(String unit, long wanted, long soft, long hard, TxnPreparerOptions options) {
            long limit = hard > -1 ? hard : soft;
            if (stats == null || limit < 0 || wanted <= limit) {
                return false;
            }
            boolean binds = hard > -1 && options.quotasEnforced();
            options.exceeded().accept(new ExceededQuota(path, unit, wanted, limit, binds));
            return binds;
        }
    }

    /** The numbers in the data of a znode; clients can make these long, so they are read once for each change. */
    private static final class Amounts {
        private @Nullable Object identity;
        long count = -1;
        long bytes = -1;
        long countHardLimit = -1;
        long byteHardLimit = -1;

        Amounts read(@Nullable Znode node) {
            Object found = node == null ? null : node.dataIdentity();
            if (found != identity) {
                identity = found;
                byte[] data = node == null ? null : node.data();
                count = amount(data, "count");
                bytes = amount(data, "bytes");
                countHardLimit = amount(data, "countHardLimit");
                byteHardLimit = amount(data, "byteHardLimit");
            }
            return this;
        }
    }

    boolean isEmpty() {
        return byPath.isEmpty();
    }

    /** {@return the use of the quota of a subtree; null if it has none with an effect} */
    @Nullable
    QuotaUse useAt(String path) {
        Quota quota = byPath.get(path);
        return quota == null || quota.stats == null ? null : quota.use();
    }

    private static @Nullable String subtree(String path, String name) {
        boolean named =
                path.length() >= PREFIX.length() + name.length() && path.startsWith(PREFIX) && path.endsWith(name);
        return named ? path.substring(PREFIX.length() - 1, path.length() - name.length()) : null;
    }

    /** A znode came into being. */
    void created(String path, Znode node, DataTree tree) {
        Quota own = byPath.get(path);
        if (own != null) {
            byTop.put(node, own);
        }
        if (path.startsWith(PREFIX)) {
            add(path, node, tree);
            recount(path, node, tree);
        }
        count(node, 1, node.dataLength(), tree);
    }

    /** A znode may be one that makes a quota. */
    void add(String path, Znode node, DataTree tree) {
        String limited = subtree(path, LIMITS);
        if (limited != null) {
            Quota quota = new Quota(limited, node, tree.get(DataTree.SYSTEM_QUOTA + limited + STATS));
            byPath.put(limited, quota);
            Znode top = limited.isEmpty() ? null : tree.get(limited);
            if (top != null) {
                byTop.put(top, quota);
            }
        }
        Quota counting = ofStats(path);
        if (counting != null) {
            counting.stats = node;
        }
    }

    /** A znode goes; it still knows its parent. */
    void deleted(String path, Znode node, DataTree tree) {
        if (path.startsWith(PREFIX)) {
            remove(path, tree);
        }
        count(node, -1, -node.dataLength(), tree);
        byTop.remove(node);
    }

    private void remove(String path, DataTree tree) {
        String limited = subtree(path, LIMITS);
        if (limited != null) {
            byPath.remove(limited);
            byTop.remove(tree.get(limited));
        }
        Quota counting = ofStats(path);
        if (counting != null) {
            counting.stats = null;
        }
    }

    /** A change counts for the quota of its znode, if it has one. */
    void count(Znode node, int count, int bytes, DataTree tree) {
        Quota quota = byPath.isEmpty() ? null : of(node);
        Znode stats = quota == null ? null : quota.stats;
        if (stats != null) {
            Amounts used = quota.used();
            tree.keep(stats, used(used.count + count, used.bytes + bytes));
        }
    }

    /** Writes down what a subtree uses if a znode is meant for that; later changes are added. */
    static void recount(String path, Znode stats, DataTree tree) {
        String counted = subtree(path, STATS);
        if (counted == null) {
            return;
        }
        Znode top = tree.get(counted);
        long count = top == null ? 0 : 1 + top.descendants();
        long bytes = top == null ? 0 : top.subtreeBytes();
        tree.keep(stats, used(count, bytes));
    }

    private @Nullable Quota ofStats(String path) {
        String counted = subtree(path, STATS);
        return counted == null ? null : byPath.get(counted);
    }

    /** The quota for which a znode counts. */
    @Nullable
    Quota of(Znode node) {
        for (Znode at = node; at != null; at = at.parent) {
            Quota quota = byTop.get(at);
            if (quota != null) {
                return quota;
            }
        }
        return null;
    }

    /** The quota for which a znode with this path would count. */
    @Nullable
    Quota of(String path, DataTree tree) {
        for (String at = path; at.length() > 1; at = ZnodePath.parent(at)) {
            Quota quota = byPath.get(at);
            if (quota != null) {
                return quota;
            }
            Znode node = tree.get(at);
            if (node != null) {
                return of(node); // needs no text for each znode above
            }
        }
        return null;
    }

    /** What is used, as clients read it. */
    static byte[] used(long count, long bytes) {
        return ("count=" + count + ",bytes=" + bytes).getBytes(StandardCharsets.US_ASCII);
    }
}
