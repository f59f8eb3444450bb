package io.pinfold.spring;

import java.util.function.BooleanSupplier;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.Environment;
import org.springframework.util.PatternMatchUtils;

/**
 * Refuses a lock that could not prevent lost updates: one that would end before the commit of the caller's transaction, or that is
 * younger than the entities of its web request. Only the application knows whether a lock guards the data of a transaction, so it
 * can allow locks by their paths. Thread-safe.
 */
final class LockRefusal {
    private static final String ALLOWED = "pinfold.allow-locks";
    private static final ScopedValue<Boolean> OF_STARTER = ScopedValue.newInstance();

    private final String[] allowed;
    private final boolean isOpenInViewChosen;

    LockRefusal(Environment environment) {
        this.allowed = Binder.get(environment).bind(ALLOWED, String[].class).orElseGet(() -> new String[0]);
        this.isOpenInViewChosen = environment.containsProperty(StaleEntityCheck.OPEN_IN_VIEW);
        for (String pattern : allowed) {
            if (!pattern.isEmpty() && !pattern.startsWith("/") && !pattern.startsWith("*")) {
                throw new InvalidConfigurationPropertyValueException(
                        ALLOWED,
                        pattern,
                        "Each entry must be the path of a lock, such as /shop/locks/token or /locks/cache/*");
            }
        }
    }

    /** Acquires the lock of {@link WithLock}, which lasts until the commit, or that of a ShedLock task, which guards a schedule. */
    static <T> T ofStarter(ScopedValue.CallableOp<T, InterruptedException> acquisition) throws InterruptedException {
        return ScopedValue.where(OF_STARTER, true).call(acquisition);
    }

    /**
     * Throws an {@link UnprotectedException} if the calling thread must not take a lock. Without a transaction or a persistence
     * context, this only reads thread-local variables.
     *
     * @param isHeld returns whether the thread already holds the lock
     */
    void check(String lock, BooleanSupplier isHeld) {
        if (Transactions.isWriting()) {
            if (!OF_STARTER.isBound() && !isHeld.getAsBoolean() && mustCoverCommit(lock)) {
                throw new UnprotectedException(
                        "The lock " + lock + " would be released before " + Transactions.describe()
                                + " commits, so updates could be lost.",
                        "Take the lock outside the transaction, or use @WithLock in every place that takes it, because the"
                                + " annotation has paths of its own. " + howToAllow(lock));
            }
        } else if (!isOpenInViewChosen
                && PersistenceContexts.isOpenInView()
                && !isHeld.getAsBoolean()
                && guardsData(lock)) {
            throw new UnprotectedException(
                    "With Spring Boot's default for open-in-view, a transaction under the lock " + lock
                            + " would get the"
                            + " entities that its request has read before, and overwrite the changes of the previous holder.",
                    StaleEntityCheck.ADVICE + ' ' + howToAllow(lock));
        }
    }

    /** {@return whether a lock of the calling code has to last until the commit of the thread's open transaction} */
    boolean mustCoverCommit(String lock) {
        return guardsData(lock) && !LockCallers.isOutsideApplicationTransaction();
    }

    private boolean guardsData(String lock) {
        return !PatternMatchUtils.simpleMatch(allowed, lock) && !LockCallers.isMessageGroup();
    }

    /** A comma would split the entry. */
    private static String howToAllow(String lock) {
        return "If the lock guards no data of a transaction, set " + ALLOWED + '=' + lock.replace(',', '*')
                + " (a * matches any text)";
    }
}
