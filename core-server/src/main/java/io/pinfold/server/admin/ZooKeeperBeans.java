package io.pinfold.server.admin;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.Role;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.MemberStatus;
import io.pinfold.server.engine.stats.TrafficStats;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import javax.management.InstanceAlreadyExistsException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows a member to JMX as Apache ZooKeeper does, so that existing checks go on. The names of the beans contain the role, so they
 * are registered again when that changes. Thread-safe: guarded by a lock.
 */
public final class ZooKeeperBeans implements Consumer<MemberStatus>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperBeans.class);
    private static final String DOMAIN = "org.apache.ZooKeeperService:name0=";

    private final MemberInfo info;
    private final Executor executor;
    /** Always the same object, so that registrations which wait for a thread do not pile up. */
    private final Runnable registration = this::register;

    private final ReadOnlyBean server;
    private final ReadOnlyBean tree;
    private final ReadOnlyBean quorum;
    private final ReadOnlyBean replica;
    private final String started = Instant.now().toString();
    private final ReentrantLock lock = new ReentrantLock();
    private final List<ObjectName> registered = new ArrayList<>();
    /** Written by the node loop alone, which must not wait for a registration. */
    private volatile String role = "";

    private volatile boolean closed;

    /** @param executor registers the beans, which may take some time the first time */
    public ZooKeeperBeans(MemberInfo info, AdminHttpServer.Member member, Executor executor) {
        this.info = info;
        this.executor = executor;
        this.server = new ReadOnlyBean(member, this::server);
        this.tree = new ReadOnlyBean(member, this::tree);
        this.quorum = new ReadOnlyBean(member, this::quorum);
        this.replica = new ReadOnlyBean(member, this::replica);
    }

    @Override
    public void accept(MemberStatus status) {
        String now = status.serving() ? name(status.role()) : "";
        if (!now.equals(role)) {
            role = now;
            executor.execute(registration);
        }
    }

    private static String name(Role role) {
        return role == Role.LEADER ? "Leader" : role == Role.LEARNER ? "Observer" : "Follower";
    }

    /** Replaces the registered beans by those of the present role, or by none. */
    private void register() {
        lock.lock();
        try {
            String role = this.role;
            unregister();
            if (role.isEmpty() || closed) {
                return;
            }
            if (!info.ensemble()) {
                String name = DOMAIN + "StandaloneServer_port" + info.port();
                add(name, server);
                add(name + ",name1=InMemoryDataTree", tree);
                return;
            }
            String ensembleName = DOMAIN + "ReplicatedServer_id" + info.memberId();
            String replicaName = ensembleName + ",name1=replica." + info.memberId();
            String name = replicaName + ",name2=" + role;
            add(ensembleName, quorum);
            add(replicaName, replica);
            add(name, server);
            add(name + ",name3=InMemoryDataTree", tree);
        } catch (JMException e) {
            LOG.warn("beans-not-registered member={} reason={}", info.memberId(), e.toString());
        } finally {
            lock.unlock();
        }
    }

    private void add(String name, ReadOnlyBean shown) throws JMException {
        ObjectName bean = new ObjectName(name);
        try {
            ManagementFactory.getPlatformMBeanServer().registerMBean(shown, bean);
            registered.add(bean);
        } catch (InstanceAlreadyExistsException another) {
            LOG.debug("bean-not-registered name={} reason=another server of this process has the name", name);
        }
    }

    private void unregister() throws JMException {

        for (ObjectName bean : registered) {
            try {
                ManagementFactory.getPlatformMBeanServer().unregisterMBean(bean);
            } catch (InstanceNotFoundException gone) {
                LOG.debug("bean-not-registered name={} reason=somebody removed it", bean);
            }
        }
        registered.clear();
    }

    private Map<String, Object> server(EngineView view) {
        TrafficStats traffic = view.traffic();
        Map<String, Object> values = new TreeMap<>();
        values.put("Version", info.version());
        values.put("StartTime", started);
        values.put("ClientPort", Integer.toString(info.port()));
        values.put("SecureClientPort", Integer.toString(info.securePort()));
        values.put("TickTime", info.tickMillis());
        values.put("MinSessionTimeout", info.minSessionMillis());
        values.put("MaxSessionTimeout", info.maxSessionMillis());
        values.put("MaxClientCnxnsPerHost", info.maxClientCnxns());
        values.put("AvgRequestLatency", Metrics.decimal(traffic.averageMillis()).doubleValue());
        values.put("MinRequestLatency", traffic.minMillis());
        values.put("MaxRequestLatency", traffic.maxMillis());
        values.put("PacketsReceived", traffic.received());
        values.put("PacketsSent", traffic.sent());
        values.put("OutstandingRequests", (long) view.outstanding());
        values.put("NumAliveConnections", (long) view.connections().size());
        values.put("AuthFailedCount", view.refusedCredentials());
        return values;
    }

    private Map<String, Object> tree(EngineView view) {
        return Map.of(
                "NodeCount", view.znodes(),
                "WatchCount", view.watches(),
                "LastZxid", AdminRequest.hex(view.status().appliedZxid()),
                "approximateDataSize", view.approximateDataSize(),
                "countEphemerals", view.sessions().ephemeralCount());
    }

    private Map<String, Object> quorum(EngineView view) {
        int voters = view.membership().voters().size();
        return Map.of("Name", "ReplicatedServer_id" + info.memberId(), "QuorumSize", voters);
    }

    private Map<String, Object> replica(EngineView view) {
        boolean isLeader = view.status().role() == Role.LEADER;
        ClusterMember self = view.membership().find(info.memberId());
        Map<String, Object> values = new TreeMap<>();
        values.put("Name", "replica." + info.memberId());
        values.put("StartTime", started);
        values.put("State", isLeader ? "leading" : "following");
        values.put("Leader", isLeader);
        values.put("LearnerType", self == null || self.observer() ? "OBSERVER" : "PARTICIPANT");
        values.put("QuorumAddress", self == null ? "" : self.host() + ":" + self.peerPort());
        values.put("PartOfEnsemble", self != null);
        values.put("ConfigVersion", view.membershipVersion());
        return values;
    }

    @Override
    public void close() {
        closed = true;
        register();
    }
}
