package io.pinfold.client.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** The process's default name for operators. Thread-safe. */
final class ProcessName {
    /** Not set by a static initializer, which a native image may run on the machine that builds it. */
    private static volatile @Nullable String hostAndPid;

    private ProcessName() {}

    /** {@return {@code host/pid}} The first call may take a moment to look up the host's name. */
    static String hostAndPid() {
        String known = hostAndPid;
        return known == null ? lookUpOnce() : known;
    }

    private static synchronized String lookUpOnce() {
        String known = hostAndPid;
        if (known == null) {
            known = host() + '/' + ProcessHandle.current().pid();
            hostAndPid = known;
        }
        return known;
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "unknown-host";
        }
    }
}
