package io.pinfold.groups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.pinfold.client.CreateOptions;
import io.pinfold.testing.scene.Servers;
import io.pinfold.testing.scene.TwoClients;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Payloads of the application's own classes, beside Apache Curator. */
@Tag("slow")
class TypedRegistryTest extends TwoClients {
    private static final ServiceInstance WEB =
            ServiceInstance.of("web", "10.0.0.7", 8080).withId("ours");
    private static final AtomicBoolean TRAP_LOADED = new AtomicBoolean();

    public record Capacity(String region, int cores, long bytes, double load, BigDecimal price, List<Disk> disks) {}

    public record Disk(int gigabytes) {}

    public record Empty() {}

    public record Open(
            @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object any, Class<?> type) {}

    public record Trap(int gigabytes) {
        static {
            TRAP_LOADED.set(true);
        }
    }

    public static final class Unreadable {
        public final int number;

        public Unreadable(int first, int second) {
            number = first + second;
        }
    }

    @Override
    protected Servers.Kind kind() {
        return Servers.Kind.PINFOLD;
    }

    @Test
    void bothLibrariesReadThePayloadsOfTheOther() throws Exception {
        CuratorFramework curator = open(CuratorFrameworkFactory.newClient("127.0.0.1:" + port, new RetryForever(50)));
        curator.start();
        BigDecimal price = new BigDecimal("0.12345678901234567890");

        exchange(
                curator,
                Capacity.class,
                new Capacity("Zürich \"1\"", 8, Long.MAX_VALUE, 0.5, price, List.of(new Disk(512))));
        exchange(curator, Empty.class, new Empty());
        exchange(curator, String.class, "{\"text\"}");
        exchange(curator, Integer.class, 7);
        exchange(curator, Boolean.class, true);
        exchange(curator, Double.class, 0.25);
        exchange(curator, Long.class, 7L);
        exchange(curator, UUID.class, new UUID(1, 2));
        exchange(curator, DayOfWeek.class, DayOfWeek.MONDAY);
        exchange(curator, List.class, new ArrayList<>(List.of("a", "b")));
        exchange(curator, Map.class, new LinkedHashMap<>(Map.of("weight", 3, "load", 0.5)));
    }

    private <T> void exchange(CuratorFramework curator, Class<T> type, T payload) throws Exception {
        String root = path + '/' + type.getSimpleName();
        ServiceDiscovery<T> theirs = open(ServiceDiscoveryBuilder.builder(type)
                .client(curator)
                .basePath(root)
                .build());
        theirs.registerService(org.apache.curator.x.discovery.ServiceInstance.<T>builder()
                .name("web")
                .id("theirs")
                .payload(payload)
                .build());
        TypedServiceRegistry<T> ours = TypedServiceRegistry.at(client, root, type);
        open(ours.register(WEB.withMeta(ServiceInstance.ZONE, "eu-1"), payload));

        assertEquals(payload, theirs.queryForInstance("web", "ours").getPayload());
        assertEquals(Optional.of(payload), ours.payloadOf(find(ours, "theirs")));
        assertEquals(Optional.of(payload), ours.payloadOf(find(ours, "ours")));
        assertTrue(find(ours, "ours").isIn("eu-1"));
    }

    @Test
    void poolFollowsAChangeOfThePayload() throws Exception {
        TypedServiceRegistry<Disk> registry = TypedServiceRegistry.at(client, path, Disk.class);
        Registration self = open(registry.register(WEB, new Disk(1)));
        ServicePool large = open(registry.pool("web")
                .filter(instance -> registry.payloadOf(instance).orElseThrow().gigabytes() > 100)
                .build());
        get(large.ready());
        assertEquals(List.of(), large.candidates());

        get(self.update(instance -> registry.withPayload(instance, new Disk(512))));

        eventually(() -> large.candidates().equals(List.of(self.instance())));
    }

    @Test
    void storedJsonChoosesNoClass() throws Exception {
        String trap = '"' + TypedRegistryTest.class.getName() + "$Trap\"";
        store("top", "{\"gigabytes\":3,\"@class\":" + trap + ",\"newer\":[1]}");
        store("annotated", "{\"any\":{\"@class\":" + trap + "}}");
        store("class", "{\"type\":" + trap + "}");
        store("array", "[" + trap + ",{\"gigabytes\":3}]");
        TypedServiceRegistry<Disk> disks = TypedServiceRegistry.at(client, path, Disk.class);
        TypedServiceRegistry<Open> open = TypedServiceRegistry.at(client, path, Open.class);
        TypedServiceRegistry<Object> any = TypedServiceRegistry.at(client, path, Object.class);

        assertEquals(Optional.of(new Disk(3)), disks.payloadOf(find(disks, "top")));
        assertEquals(Optional.empty(), open.payloadOf(find(open, "annotated")));
        assertEquals(Optional.empty(), open.payloadOf(find(open, "class")));
        assertEquals(Optional.of(Map.of("gigabytes", 3)), any.payloadOf(find(any, "array")));
        assertFalse(TRAP_LOADED.get());
    }

    @Test
    void instanceWithoutAFittingPayloadKeepsItsAddress() throws Exception {
        List<String> payloads = List.of("null", "\"text\"", "[]", "[\"class\"]", "{\"gigabytes\":\"many\"}");
        TypedServiceRegistry<Disk> registry = TypedServiceRegistry.at(client, path, Disk.class);
        for (int i = 0; i < payloads.size(); i++) {
            store("odd-" + i, payloads.get(i));

            ServiceInstance found = find(registry, "odd-" + i);

            assertEquals("10.0.0.9", found.address());
            assertEquals(Optional.empty(), registry.payloadOf(found));
        }
    }

    @Test
    void payloadThatNobodyCouldReadIsNotRegistered() {
        TypedServiceRegistry<Unreadable> registry = TypedServiceRegistry.at(client, path, Unreadable.class);

        assertThrows(IllegalArgumentException.class, () -> registry.register(WEB, new Unreadable(1, 2)));
        assertEquals(Optional.empty(), client.exists(path));
    }

    private void store(String id, String payload) {
        String json = "{\"payload\":" + payload + ",\"address\":\"10.0.0.9\"}";
        client.create(path + "/web/" + id, json.getBytes(UTF_8), CreateOptions.PERSISTENT.withParents());
    }

    private static ServiceInstance find(TypedServiceRegistry<?> registry, String id) throws InterruptedException {
        try (Group<ServiceInstance> instances = registry.instances("web")) {
            return instances
                    .awaitSize(1, Duration.ofMinutes(1))
                    .orElseThrow()
                    .get(id)
                    .flatMap(Member::payload)
                    .orElseThrow();
        }
    }

    @Test
    void metadataCannotChangeTheJsonAroundThePayload() throws Exception {
        TypedServiceRegistry<Disk> registry = TypedServiceRegistry.at(client, path, Disk.class);
        Registration self = open(registry.register(WEB, new Disk(1)));
        ServiceInstance registered = self.instance();

        for (String text : List.of("", "no JSON", "{\"gigabytes\":2},\"address\":\"10.0.0.9\"", "[\"class\",{}")) {
            CompletableFuture<Void> update = self.update(instance -> instance.withMeta("@payload", text));

            assertInstanceOf(IllegalArgumentException.class, get(update.handle((done, failure) -> failure)), text);
            assertEquals(registered, find(registry, "ours"));
        }
    }
}
