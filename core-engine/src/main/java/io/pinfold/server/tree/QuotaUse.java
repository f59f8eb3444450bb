package io.pinfold.server.tree;

/**
 * What one or several quotas allow, and what is used of them. Immutable.
 *
 * @param count how many znodes there are
 * @param countLimit how many there may be; -1 without a limit
 * @param bytes how many bytes of data they have
 * @param bytesLimit how many they may have; -1 without a limit
 */
public record QuotaUse(long count, long countLimit, long bytes, long bytesLimit) {
    /** {@return the sum of two quotas} */
    public QuotaUse plus(QuotaUse other) {
        return new QuotaUse(
                count + other.count,
                limit(countLimit, other.countLimit),
                bytes + other.bytes,
                limit(bytesLimit, other.bytesLimit));
    }

    private static long limit(long one, long other) {
        return one < 0 ? other : one + Math.max(0, other);
    }
}
