package io.pinfold.server.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Brings the alarms and the metrics of recipes, which are in the module {@code pinfold-health}; found by {@link java.util.ServiceLoader}. */
public interface MonitorProvider {
    /**
     * When alarms are raised. Immutable.
     *
     * @param delay how long a condition that may pass by itself must last, such as a missing member
     * @param longestWait how long a waiter of a lock, or an item of a queue, may wait
     * @param ignoredPaths the subtrees that raise no alarms
     */
    record Limits(Duration delay, Duration longestWait, List<String> ignoredPaths) {
        /** A member restarts within the delay. */
        public static final Limits DEFAULT = new Limits(Duration.ofMinutes(1), Duration.ofMinutes(5), List.of());
    }

    /**
     * What a monitor needs to know. Immutable.
     *
     * @param member answers questions
     * @param peers asks another member for its {@link Monitor#facts}: they are empty if it has no monitor, and may never come
     * @param servesAnybody whether clients are served without a login; otherwise no path is public
     */
    record Host(
            MemberInfo info,
            AdminHttpServer.Member member,
            IntFunction<CompletableFuture<String>> peers,
            Limits limits,
            boolean servesAnybody) {}

    /** Starts to monitor a member. */
    Monitor start(Host host);

    /** What was found out last, in whole lines, and only with paths that everybody may read. Thread-safe; never blocks. */
    interface Monitor extends AutoCloseable {
        /** Stands in where the module is not there, and says so. */
        Monitor NONE = new Monitor() {
            @Override
            public String unchecked() {
                return "? Nothing is checked: io.pinfold:pinfold-health is not on the class path.";
            }
        };

        /** {@return the alarms, for people; empty if none is raised} */
        default String alarms() {
            return "";
        }

        /** {@return what could not be checked, for people; empty if everything was} */
        String unchecked();

        /** {@return the same for other members and {@code pinfold status}, as lines of the word {@code load}} */
        default String facts() {
            return "";
        }

        /** {@return the same and the metrics of recipes, in the format of Prometheus} */
        default String metrics() {
            return "";
        }

        @Override
        default void close() {}
    }
}
