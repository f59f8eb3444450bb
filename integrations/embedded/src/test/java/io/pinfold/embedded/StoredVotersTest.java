package io.pinfold.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoredVotersTest {
    private static final List<InstanceAddress> CONFIGURED = addresses("app-0.svc", "new.svc");
    private static final byte[] STORED = """
            server.1=app-0.svc:2888:0:participant;app-0.svc:2181
            server.2=app-1.svc:2888:0:participant;app-1.svc:2181
            server.3=app-2.svc:2888:3888:participant
            server.4=[::1]:2889:0:participant;[::1]:2182
            server.5=app-4.svc:2888:3888:observer;2181
            version=100000000""".getBytes(UTF_8);

    @Test
    void votersHaveTheirConfiguredAddressOrElseTheStoredOne() {
        assertEquals(
                addresses("app-0.svc", "new.svc", "app-2.svc", "[::1]:2182:2889"),
                StoredVoters.parse(STORED, CONFIGURED, member -> false).addresses());
        assertEquals(new StoredVoters(CONFIGURED, 0), StoredVoters.parse(new byte[0], CONFIGURED, member -> true));
    }

    @Test
    void everyDiscoveryRecognizesItsInstanceAmongTheVoters() {
        InstanceAddress third = InstanceAddress.parse("app-2.svc");

        assertEquals(3, own(new ListedInstances(CONFIGURED, third)));
        assertEquals(3, own(new LinkKeeper(Path.of("shared"), third, Path.of("data"))));
        assertEquals(3, own(new NumberedHosts("svc", InstanceAddress.parse("app-2"))));
        assertEquals(0, own(new NumberedHosts("svc", InstanceAddress.parse("app-3"))));
        assertEquals(0, own(new NumberedHosts("svc", InstanceAddress.parse("app-4"))), "an observer has no vote");

        byte[] here = "server.4=127.0.0.1:2888:0:participant;2181\n".getBytes(UTF_8);
        assertEquals(
                4,
                StoredVoters.parse(here, CONFIGURED, new ListedInstances(CONFIGURED, null)::isSelf)
                        .own());
    }

    private static int own(Discovery discovery) {
        return StoredVoters.parse(STORED, CONFIGURED, discovery::isSelf).own();
    }

    private static List<InstanceAddress> addresses(String... texts) {
        return Stream.of(texts).map(InstanceAddress::parse).toList();
    }
}
