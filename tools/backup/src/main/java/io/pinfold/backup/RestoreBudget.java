package io.pinfold.backup;

import static io.pinfold.wire.QuotaText.amount;

import io.pinfold.ErrorCode;
import io.pinfold.NoAuthException;
import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.wire.Ancestors;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Adds up what a restore needs, and compares its peak with the hard quotas and the ensemble's data limit. Confined to one thread. */
final class RestoreBudget {
    private final PinfoldClient client;
    private final RequestLimit requestLimit;
    /** By the path of the subtree. A znode counts for the nearest quota at or above it. */
    private final Map<String, Quota> quotas = new TreeMap<>();

    private final Amount growth;
    private final @Nullable Boolean enforcesQuotas;
    private final List<String> unchecked = new ArrayList<>();
    private boolean seesAllQuotas = true;

    private record Quota(Amount znodes, Amount bytes) {}

    /** The use of one limit while the restore runs. */
    private static final class Amount {
        private final String unit;
        /** Negative if there is none. */
        private final long limit;

        private final long before;
        private long used;
        private long peak;

        Amount(String unit, long limit, long used) {
            this.unit = unit;
            this.limit = limit;
            this.before = Math.max(0, used);
            this.used = before;
        }

        void add(long change) {
            used += change;
            peak = change == 0 ? peak : Math.max(peak, used);
        }

        boolean isExceeded() {
            return limit >= 0 && peak > limit;
        }

        /** {@return the smallest growth that exceeds the limit} */
        long excess() {
            return Math.max(0, limit - before) + 1;
        }
    }

    /**
     * @param freeBytes how much the data may grow; null if the servers do not report it
     * @param enforcesQuotas null if the servers do not report it
     */
    RestoreBudget(
            PinfoldClient client,
            RequestLimit requestLimit,
            @Nullable Long freeBytes,
            @Nullable Boolean enforcesQuotas) {
        this.client = client;
        this.requestLimit = requestLimit;
        this.growth = new Amount("bytes", freeBytes == null ? -1 : Math.max(0, freeBytes), 0);
        this.enforcesQuotas = enforcesQuotas;
        if (freeBytes == null) {
            unchecked.add("the data limit, because the servers have none or do not answer the four-letter word load");
        }
        if (!requestLimit.isKnown()) {
            unchecked.add("the request limit, because the servers do not report their jute.maxbuffer");
        }
        Deque<String> subtrees = new ArrayDeque<>(List.of(""));
        while (!subtrees.isEmpty()) {
            findQuota(subtrees.remove(), subtrees);
        }
    }

    /** @param below receives the subtrees that may have further quotas */
    private void findQuota(String subtree, Deque<String> below) {
        String directory = SystemZnodes.QUOTAS + subtree;
        try {
            List<String> names = client.children(directory);
            if (names.contains(SystemZnodes.LIMITS) && names.contains(SystemZnodes.STATS)) {
                byte[] limits =
                        client.get(directory + "/" + SystemZnodes.LIMITS).data();
                byte[] stats = client.get(directory + "/" + SystemZnodes.STATS).data();
                quotas.put(
                        subtree,
                        new Quota(
                                new Amount("znodes", amount(limits, "countHardLimit"), amount(stats, "count")),
                                new Amount("bytes", amount(limits, "byteHardLimit"), amount(stats, "bytes"))));
            }
            names.stream()
                    .filter(name -> !name.equals(SystemZnodes.LIMITS) && !name.equals(SystemZnodes.STATS))
                    .forEach(name -> below.add(subtree + "/" + name));
        } catch (NoNodeException e) {
            // The quota was deleted a moment ago.
        } catch (NoAuthException e) {
            seesAllQuotas = false;
            unchecked.add("the quotas in " + directory + ", because this login may not read them");
        }
    }

    boolean seesAllQuotas() {
        return seesAllQuotas;
    }

    RequestLimit requestLimit() {
        return requestLimit;
    }

    /** {@return the limits that could stop the restore although nothing was found, each with the reason} */
    List<String> unchecked() {
        return unchecked;
    }

    /**
     * Records one write.
     *
     * @param bytes the change of the data's length, which counts for a quota
     * @param size the change of the logical size, which counts for the data limit
     */
    void add(String path, int znodes, long bytes, long size) {
        growth.add(size);
        List<String> above = quotas.containsKey(path) ? List.of(path) : Ancestors.of(path, quotas.keySet());
        Quota nearest = above.isEmpty() ? null : quotas.get(above.get(0));
        if (nearest != null) {
            nearest.znodes.add(znodes);
            nearest.bytes.add(bytes);
        }
    }

    /** Fails if the recorded writes would exceed a limit. */
    void requireRoom() throws IOException {
        if (growth.isExceeded()) {
            throw new IOException(String.format(
                    Locale.ROOT,
                    "nothing was changed, because the restore needs %,d bytes and the data limit leaves %,d; give the servers a"
                            + " larger heap or pinfold.dataLimit, or delete what is not needed",
                    growth.peak,
                    growth.limit));
        }
        for (Map.Entry<String, Quota> entry : quotas.entrySet()) {
            Quota quota = entry.getValue();
            if (quota.znodes.isExceeded()) {
                requireUnenforced(entry.getKey(), quota.znodes, quota.znodes.excess(), 0);
            }
            if (quota.bytes.isExceeded()) {
                requireUnenforced(entry.getKey(), quota.bytes, 1, quota.bytes.excess());
            }
        }
    }

    private void requireUnenforced(String subtree, Amount amount, long znodes, long bytes) throws IOException {
        String excess = String.format(
                Locale.ROOT,
                "%s would need %,d %s and its hard quota allows %,d",
                subtree,
                amount.peak,
                amount.unit,
                amount.limit);
        // The leader decides, and its setting may differ from that of the member that answered.
        Boolean isEnforced = Boolean.TRUE.equals(enforcesQuotas) ? enforcesQuotas : tryToExceed(subtree, znodes, bytes);
        if (isEnforced == null) {
            unchecked.add("whether the servers enforce quotas; " + excess);
        } else if (isEnforced) {
            throw new IOException("nothing was changed, because " + excess
                    + "; raise the limit with setquota, or delete what is not needed");
        }
    }

    /** {@return whether the servers would reject so much growth because of a quota; null if no trial can show that} */
    private @Nullable Boolean tryToExceed(String subtree, long znodes, long bytes) {
        String prefix = ZnodePath.child(subtree, SequenceCounter.COUNTED);
        // The trial must exceed the quota and fit into one request, perhaps together with the subtree's own creation.
        long room = requestLimit.transactionBytes() - TrialTransaction.EXTRA_BYTES - bytes;
        if (znodes >= room / RequestLimit.bytesOf(List.of(Op.create(prefix + znodes, null)))) {
            return null;
        }
        List<Op> ops = new ArrayList<>();
        if (client.exists(subtree).isEmpty()) {
            ops.add(Op.create(subtree, new byte[0]));
        }
        for (int i = 0; i < znodes; i++) {
            ops.add(Op.create(prefix + i, new byte[(int) bytes]));
        }
        try {
            TrialTransaction.run(client, ops);
            return false;
        } catch (TransactionFailedException e) {
            return e.code() == ErrorCode.QUOTA_EXCEEDED ? Boolean.TRUE : null;
        }
    }
}
