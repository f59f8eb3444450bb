package io.pinfold.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.MemberAddress;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Members whose machines have two networks. */
@Timeout(180)
class TwoNetworksTest {
    private static final int MEMBERS = 3;

    @Test
    @Tag("slow")
    void membersFindEachOtherThroughTheNetworkThatWorks() throws Exception {
        Map<Integer, Integer> ports = new TreeMap<>();
        List<FaultProxy> first = new ArrayList<>();
        List<FaultProxy> second = new ArrayList<>();
        List<PinfoldServer> servers = new ArrayList<>();
        try {
            for (int id = 1; id <= MEMBERS; id++) {
                ports.put(id, FreePort.pick());
                first.add(FaultProxy.to(ports.get(id)));
                second.add(FaultProxy.to(ports.get(id)));
            }
            first.forEach(network -> network.refuse(true));
            for (int id = 1; id <= MEMBERS; id++) {
                List<MemberAddress> members = new ArrayList<>();
                for (int other = 1; other <= MEMBERS; other++) {
                    members.add(MemberAddress.parse(
                            other,
                            other == id
                                    ? "127.0.0.1:" + ports.get(id) + ":0"
                                    : "127.0.0.1:%d:0|127.0.0.1:%d:0"
                                            .formatted(
                                                    first.get(other - 1).port(),
                                                    second.get(other - 1).port())));
                }
                servers.add(PinfoldServer.start(ServerConfig.standalone()
                        .withMemberId(id)
                        .withClientPort(0)
                        .withMembers(members)));
            }
            await().atMost(1, TimeUnit.MINUTES).until(() -> servers.stream().allMatch(PinfoldServer::isServing));
            assertTrue(isUsed(second));

            first.forEach(network -> network.refuse(false));
            second.forEach(FaultProxy::isolate);

            await().atMost(1, TimeUnit.MINUTES).until(() -> isUsed(first));
            await().atMost(1, TimeUnit.MINUTES).until(() -> servers.stream().allMatch(PinfoldServer::isServing));
            assertTrue(servers.stream().anyMatch(PinfoldServer::isLeader));
        } finally {
            servers.forEach(PinfoldServer::close);
            first.forEach(FaultProxy::close);
            second.forEach(FaultProxy::close);
        }
    }

    /** The members agree on the own address of the one that began the ensemble, so it is also called without a proxy. */
    private static boolean isUsed(List<FaultProxy> network) {
        return network.stream().anyMatch(proxy -> proxy.connections() > 0);
    }
}
