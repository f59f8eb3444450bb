package io.pinfold.client.net;

import static java.util.Objects.requireNonNull;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The process's default name for operators. Thread-safe. */
final class ProcessName {
    /** Not filled by a static initializer, which a native image may run on the machine that builds it. */
    private static final AtomicReference<@Nullable String> HOST_AND_PID = new AtomicReference<>();

    private ProcessName() {}

    /** {@return {@code host/pid}} The first call may take a moment to look up the host's name. */
    static String hostAndPid() {
        return requireNonNull(HOST_AND_PID.updateAndGet(known ->
                known != null ? known : host() + '/' + ProcessHandle.current().pid()));
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "unknown-host";
        }
    }
}
