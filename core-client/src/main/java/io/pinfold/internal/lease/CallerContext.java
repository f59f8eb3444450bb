package io.pinfold.internal.lease;

import io.pinfold.client.ClientRuntime;
import io.pinfold.internal.core.MdcSnapshot;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Carries the context of a caller to the thread that runs its code. Stateless. */
public final class CallerContext {
    private CallerContext() {}

    /**
     * {@return code that runs in any thread with the present MDC, and with the context that the client's hooks add}
     *
     * @param runtime belongs to the client; null if the client is unknown
     * @param code the application's code
     * @param <T> the type of its result
     */
    public static <T> Callable<T> capture(@Nullable ClientRuntime runtime, Callable<T> code) {
        Callable<T> hooked =
                runtime == null ? code : LeaseRunner.activeWork(runtime).hooks().inCallersContext(code);
        MdcSnapshot callers = MdcSnapshot.take();
        return () -> {
            MdcSnapshot previous = MdcSnapshot.take();
            callers.restore();
            try {
                return hooked.call();
            } finally {
                previous.restore();
            }
        };
    }
}
