package io.pinfold.spring;

import io.pinfold.client.Blocking;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Gives a lock the interface {@code DistributedLock} of Spring Integration 7, because Spring injects the registry whatever type
 * of lock a bean asks for. It is a proxy, because the starter is compiled against version 6. Stateless.
 */
final class IntegrationLocks {
    private static final String NAME = "org.springframework.integration.support.locks.DistributedLock";
    private static final ClassLoader LOADER = IntegrationLocks.class.getClassLoader();
    private static final @Nullable Class<?> TYPE =
            ClassUtils.isPresent(NAME, LOADER) ? ClassUtils.resolveClassName(NAME, LOADER) : null;

    private IntegrationLocks() {}

    /** {@return a view of the lock with the interface, or the lock itself if there is no such interface} */
    static Lock adapt(Lock lock) {
        return TYPE == null ? lock : (Lock) Proxy.newProxyInstance(LOADER, new Class<?>[] {TYPE}, new Calls(lock));
    }

    /** Ignores the time to live, because the session frees the lock of a holder that has crashed. */
    private record Calls(Lock lock) implements InvocationHandler {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
                throws InterruptedException {
            return switch (method.getName()) {
                case "lock" -> {
                    lock.lock();
                    yield null;
                }
                case "lockInterruptibly" -> {
                    lock.lockInterruptibly();
                    yield null;
                }
                case "unlock" -> {
                    lock.unlock();
                    yield null;
                }
                case "tryLock" -> arguments == null ? lock.tryLock() : tryLock(arguments[0], arguments[1]);
                case "newCondition" -> lock.newCondition();
                case "equals" -> arguments != null && proxy == arguments[0];
                case "hashCode" -> lock.hashCode();
                case "toString" -> lock.toString();
                default -> throw new UnsupportedOperationException("Pinfold's locks do not support " + method);
            };
        }

        private boolean tryLock(Object timeout, Object unitOrTimeToLive) throws InterruptedException {
            return timeout instanceof Long time
                    ? lock.tryLock(time, (TimeUnit) unitOrTimeToLive)
                    : lock.tryLock(Blocking.toNanos((Duration) timeout), TimeUnit.NANOSECONDS);
        }
    }
}
