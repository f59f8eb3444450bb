package io.pinfold.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.zookeeper.server.DataTreeMXBean;
import org.apache.zookeeper.server.ZooKeeperServerMXBean;
import org.apache.zookeeper.server.quorum.LocalPeerMXBean;
import org.apache.zookeeper.server.quorum.QuorumMXBean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that read ZooKeeper's beans over JMX find them, with the same attributes and types. */
@Timeout(180)
@Tag("slow")
class ZooKeeperBeansTest {
    private static final String DOMAIN = "org.apache.ZooKeeperService:name0=";

    private final MBeanServer beans = ManagementFactory.getPlatformMBeanServer();

    @Test
    void serverOfItsOwnHasTheBeansOfZooKeeper() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(
                        ServerConfig.standalone().withJmx(true).withClientPort(FreePort.pick()));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/counted", new byte[0]);
            ObjectName name = new ObjectName(DOMAIN + "StandaloneServer_port" + server.clientPort());
            ObjectName tree = new ObjectName(name + ",name1=InMemoryDataTree");
            await().atMost(Duration.ofMinutes(1)).until(() -> beans.isRegistered(tree));

            assertIsLike(ZooKeeperServerMXBean.class, name);
            assertIsLike(DataTreeMXBean.class, tree);
            assertEquals(Integer.toString(server.clientPort()), beans.getAttribute(name, "ClientPort"));
            assertEquals(1L, beans.getAttribute(name, "NumAliveConnections"));
            assertTrue((int) beans.getAttribute(tree, "NodeCount") > 1);
            assertEquals(0, beans.invoke(tree, "countEphemerals", null, null));

            server.close();
            assertEquals(Set.of(), beans.queryNames(new ObjectName(name + ",*"), null));
        }
    }

    @Test
    void beanOfAMemberIsNamedAfterItsRole() throws Exception {
        try (Ensemble ensemble = Ensemble.builder(3)
                .config(config -> config.withJmx(true).withElectionTimeout(Duration.ofSeconds(4)))
                .start()) { // no pause of a busy machine may end a leadership
            int leader = ensemble.awaitLeader(Duration.ofSeconds(20));
            await().atMost(Duration.ofMinutes(1)).until(() -> beans.isRegistered(server(leader, "Leader")));
            assertIsLike(QuorumMXBean.class, new ObjectName(DOMAIN + "ReplicatedServer_id" + leader));
            assertIsLike(
                    LocalPeerMXBean.class,
                    new ObjectName(DOMAIN + "ReplicatedServer_id" + leader + ",name1=replica." + leader));
            assertIsLike(ZooKeeperServerMXBean.class, server(leader, "Leader"));

            ensemble.stop(leader);

            int next = ensemble.awaitLeader(Duration.ofSeconds(20));
            await().atMost(Duration.ofMinutes(1)).until(() -> beans.isRegistered(server(next, "Leader")));
            assertTrue(!beans.isRegistered(server(next, "Follower")), "The member has both roles");
        }
    }

    private static ObjectName server(int member, String role) throws JMException {
        return new ObjectName(DOMAIN + "ReplicatedServer_id" + member + ",name1=replica." + member + ",name2=" + role);
    }

    /** Each attribute and operation of a bean is one of ZooKeeper's, with its type. */
    private void assertIsLike(Class<?> released, ObjectName bean) throws JMException {
        Map<String, String> known = Arrays.stream(released.getMethods())
                .filter(method -> method.getParameterCount() == 0)
                .collect(Collectors.toMap(
                        method -> method.getName().replaceFirst("^(get|is)", ""),
                        method -> method.getReturnType().getName(),
                        (first, second) -> first));
        MBeanAttributeInfo[] attributes = beans.getMBeanInfo(bean).getAttributes();
        assertTrue(attributes.length > 1, bean.toString());
        for (MBeanAttributeInfo attribute : attributes) {
            assertEquals(known.get(attribute.getName()), attribute.getType(), bean + " " + attribute.getName());
        }
        for (MBeanOperationInfo operation : beans.getMBeanInfo(bean).getOperations()) {
            assertEquals(known.get(operation.getName()), operation.getReturnType(), operation.getName());
        }
    }
}
