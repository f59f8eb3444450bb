package io.pinfold.server.admin;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.Role;
import io.pinfold.server.engine.Connection;
import io.pinfold.server.engine.EngineView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One question of an operator, with the figures that words, commands, metrics and beans have in common. Confined to the node loop.
 *
 * @param info what does not change
 * @param view the member
 * @param nowNanos the time on the engine's clock
 * @param directory what is on the disk
 */
record AdminRequest(MemberInfo info, EngineView view, long nowNanos, DataDirectoryInfo directory) {
    AdminRequest(MemberInfo info, EngineView view, long nowNanos) {
        this(info, view, nowNanos, info.directory().get());
    }

    /** {@return whether clients are served, if only with reads, and this member is neither catching up nor stopping} */
    boolean isServing() {
        return (view.status().inService() || view.readOnly())
                && !view.readiness().isStopping();
    }

    /** {@return whether this member leads others} */
    boolean isLeader() {
        return info.ensemble() && view.status().role() == Role.LEADER;
    }

    /** {@return what ZooKeeper calls the role of this member} */
    String mode() {
        if (!info.ensemble()) {
            return "standalone";
        }
        if (isLeader()) {
            return "leader";
        }
        if (view.readOnly()) {
            return "read-only";
        }
        return view.membership().isVoter(info.memberId()) ? "follower" : "observer";
    }

    /** {@return this member as the ensemble lists it; null if it does not} */
    @Nullable
    ClusterMember self() {
        return view.membership().find(info.memberId());
    }

    long uptimeMillis() {
        return (nowNanos - info.startNanos()) / 1_000_000;
    }

    void resetConnectionStats(Answer answer) {
        answer.<Connection>each(
                view::connectionAfter, connection -> connection.traffic().reset());
    }

    static String hex(long number) {
        return "0x" + Long.toHexString(number);
    }

    /** {@return what an operator may want to know of the JVM; its properties at large may hold secrets} */
    Map<String, String> environment() {
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("zookeeper.version", info.version());
        environment.put("host.name", System.getenv().getOrDefault("HOSTNAME", "<NA>"));
        for (String key : List.of(
                "java.version",
                "java.vendor",
                "java.home",
                "java.class.path",
                "java.library.path",
                "java.io.tmpdir",
                "java.compiler",
                "os.name",
                "os.arch",
                "os.version",
                "user.name",
                "user.home",
                "user.dir")) {
            environment.put(key, System.getProperty(key, "<NA>"));
        }
        Runtime jvm = Runtime.getRuntime();
        environment.put("os.memory.free", (jvm.freeMemory() >> 20) + "MB");
        environment.put("os.memory.max", (jvm.maxMemory() >> 20) + "MB");
        environment.put("os.memory.total", (jvm.totalMemory() >> 20) + "MB");
        return environment;
    }
}
