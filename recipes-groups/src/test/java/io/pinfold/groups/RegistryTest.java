package io.pinfold.groups;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.CreateMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.testing.scene.OnServers;
import java.net.URI;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees of the service registry and its pools, on both servers. */
@OnServers
class RegistryTest extends RecipeScene {
    @Test
    void instanceExistsUntilItsRegistrationIsClosed() throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, path);
        assertEquals(Set.of(), registry.services());
        Registration mine = registry.register(instance("a").withSslPort(8443).withMeta("zone", "eu-1"));
        Group<ServiceInstance> seen = open(ServiceRegistry.at(other, path).instances("web"));

        ServiceInstance found = onlyOne(seen);
        assertEquals(mine.instance(), found);
        assertTrue(found.registeredAt() > 0);
        assertEquals(URI.create("https://10.0.0.7:8443/health"), found.uri("/health"));
        assertEquals(Set.of("web"), registry.services());

        get(mine.closeAsync());
        eventually(() -> seen.members().size() == 0);
    }

    @Test
    void updateChangesTheExistingZnode() throws Exception {
        Registration mine = ServiceRegistry.at(client, path).register(instance("a"));
        Group<ServiceInstance> seen = open(ServiceRegistry.at(other, path).instances("web"));
        onlyOne(seen);
        long joined = seen.members().all().get(0).joinedAt();

        get(mine.update(
                now -> now.withEnabled(false).withMeta("reason", "deploy").withId("ignored")));

        eventually(() -> !onlyOne(seen).enabled());
        assertEquals("deploy", onlyOne(seen).metadata().get("reason"));
        assertEquals("a", onlyOne(seen).id());
        assertEquals(joined, seen.members().all().get(0).joinedAt(), "it was never missing");
    }

    @Test
    void instanceIsRegisteredAgainInTheNextSession() throws Exception {
        Registration mine = ServiceRegistry.at(client, path).register(instance("a"));
        get(mine.update(now -> now.withMeta("load", "low")));
        Group<ServiceInstance> seen = open(ServiceRegistry.at(other, path).instances("web"));
        onlyOne(seen);
        long joined = seen.members().all().get(0).joinedAt();

        endSession();

        eventually(() -> {
            var members = seen.members(); // one read, because it may disappear between two
            return members.size() == 1 && members.all().get(0).joinedAt() > joined;
        });
        assertEquals("low", onlyOne(seen).metadata().get("load"));
    }

    @Test
    void usedIdsAndInvalidNamesAreRefused() throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, path);
        registry.register(instance("a"));

        assertThrows(
                DuplicateMemberException.class,
                () -> ServiceRegistry.at(other, path).register(instance("a")));
        assertThrows(BadArgumentsException.class, () -> registry.register(instance("a/b")));
        assertThrows(BadArgumentsException.class, () -> registry.pool("/"));
        assertThrows(IllegalArgumentException.class, () -> registry.pool("web").ejectAfter(0, Duration.ZERO));
    }

    @Test
    void poolTakesTurnsAmongEnabledInstances() throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, path);
        registry.register(instance("a"));
        registry.register(instance("b"));
        Registration drained = registry.register(instance("c"));
        ServicePool pool = pool(registry.pool("web").strategy(Strategy.ROUND_ROBIN), 3);
        Set<String> asked = new HashSet<>();
        for (int i = 0; i < 3; i++) {
            asked.add(pool.choose().orElseThrow().id());
        }
        assertEquals(Set.of("a", "b", "c"), asked);

        get(drained.update(now -> now.withEnabled(false)));
        eventually(() -> pool.candidates().size() == 2);
        asked.clear();
        for (int i = 0; i < 4; i++) {
            pool.call(instance -> asked.add(instance.id()));
        }
        assertEquals(Set.of("a", "b"), asked);
    }

    @Test
    void poolPrefersItsZoneWhileItHasHealthyInstances() throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, path);
        Registration near = registry.register(instance("near").withMeta(ServiceInstance.ZONE, "eu-1"));
        registry.register(instance("far").withMeta(ServiceInstance.ZONE, "us-1"));
        ServicePool pool = pool(registry.pool("web").preferZone("eu-1"), 1);
        assertEquals("near", pool.choose().orElseThrow().id());

        near.close();

        eventually(() -> pool.choose().orElseThrow().id().equals("far"));
    }

    @Test
    void poolEjectsFailingInstancesButNeverAll() throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, path);
        registry.register(instance("good"));
        registry.register(instance("bad"));
        ServicePool pool = pool(registry.pool("web").ejectAfter(2, Duration.ofMinutes(5)), 2);
        ServiceInstance bad = pool.candidates().get(0);
        assertEquals("bad", bad.id());

        pool.noteFailure(bad);
        pool.noteSuccess(bad);
        pool.noteFailure(bad);
        assertEquals(2, pool.candidates().size(), "not twice in a row");
        pool.noteFailure(bad);
        assertEquals(List.of("good"), ids(pool));
        for (int i = 0; i < 2; i++) {
            assertThrows(
                    IllegalStateException.class,
                    () -> pool.call(instance -> {
                        throw new IllegalStateException("as it happens");
                    }));
        }
        assertEquals(2, pool.candidates().size(), "rather all than nobody");

        ServicePool forgiving = pool(registry.pool("web").ejectAfter(1, Duration.ofMillis(1)), 2);
        forgiving.noteFailure(bad);
        eventually(() -> forgiving.candidates().size() == 2);
    }

    @Test
    void poolKeepsInstancesThatDisappearedUnlessTheyWereDrained() throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, path);
        Registration flapping = registry.register(instance("a"));
        Registration drained = registry.register(instance("b"));
        ServicePool pool = pool(registry.pool("web").keepFor(Duration.ofMinutes(1)), 2);
        ServicePool hasty = pool(registry.pool("web").keepFor(Duration.ofMillis(1)), 2);
        ServicePool strict = pool(registry.pool("web"), 2);

        get(drained.update(now -> now.withEnabled(false)));
        eventually(() -> pool.candidates().size() == 1);
        get(drained.closeAsync());
        get(flapping.closeAsync());
        eventually(() -> strict.candidates().isEmpty());
        eventually(() -> hasty.candidates().isEmpty());
        assertEquals(List.of("a"), ids(pool));

        registry.register(instance("a").withMeta("again", "yes"));
        eventually(() -> !strict.candidates().isEmpty());
        eventually(() -> pool.candidates().equals(strict.candidates()));
    }

    @Test
    void poolKeepsInstancesWhenAllSessionsEndAtOnce() throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, path);
        registry.register(instance("a"));
        registry.register(instance("b"));
        ServicePool pool = pool(ServiceRegistry.at(other, path).pool("web").keepFor(Duration.ofMinutes(1)), 2);
        ServicePool strict = pool(ServiceRegistry.at(other, path).pool("web"), 2);

        client.close(); // its session ends, as it would without the pool

        eventually(() -> strict.candidates().isEmpty());
        assertEquals(List.of("a", "b"), ids(pool));
    }

    @Test
    void poolChoosesTheLessBusyOfTwoInstances() throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, path);
        registry.register(instance("a"));
        registry.register(instance("b"));
        ServicePool pool = pool(registry.pool("web"), 2);

        pool.call(busy -> {
            for (int i = 0; i < 20; i++) {
                assertFalse(pool.choose().orElseThrow().id().equals(busy.id()));
            }
            return true;
        });
    }

    @Test
    void poolUsesKnownInstancesDuringAnOutage() throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(other, path);
        ServicePool empty = open(ServiceRegistry.at(client, path).pool("none").build());
        get(empty.ready());
        assertThrows(NoSuchElementException.class, () -> empty.call(ServiceInstance::id));
        registry.register(instance("a"));
        ServicePool pool = pool(ServiceRegistry.at(client, path).pool("web"), 1);

        network.isolate();
        eventually(() -> !pool.freshness().live());

        assertEquals("a", pool.choose().orElseThrow().id());
    }

    @Test
    void registryReadsSpringCloudsFormatAndSkipsUnreadableInstances() throws Exception {
        String spring =
                "{\"name\":\"web\",\"id\":\"s-1\",\"address\":\"10.0.0.9\",\"port\":8080,\"sslPort\":null,\"payload\":{"
                        + "\"@class\":\"org.springframework.cloud.zookeeper.discovery.ZookeeperInstance\",\"id\":\"web-1\","
                        + "\"name\":\"web\",\"metadata\":{\"instance_status\":\"UP\",\"zone\":\"eu-1\"}},"
                        + "\"registrationTimeUTC\":1700000000123,\"serviceType\":\"DYNAMIC\",\"uriSpec\":{\"parts\":["
                        + "{\"value\":\"scheme\",\"variable\":true}]},\"somethingNew\":[1,{\"a\":2}]}";
        CreateOptions options = CreateOptions.of(CreateMode.EPHEMERAL).withParents();
        other.create(path + "/web/s-1", spring.getBytes(UTF_8), options);
        other.create(path + "/web/odd", "{}".getBytes(UTF_8), options);
        other.create(path + "/web/noise", "no JSON".getBytes(UTF_8), options);

        ServicePool pool = pool(ServiceRegistry.at(client, path).pool("web"), 2);

        ServiceInstance found = pool.candidates().get(1);
        assertEquals("s-1", found.id());
        assertEquals("eu-1", found.metadata().get("zone"));
        assertEquals("UP", found.metadata().get("instance_status"));
        assertEquals(1700000000123L, found.registeredAt());
        for (InstanceJson.Payload payload : InstanceJson.Payload.values()) {
            InstanceJson json = new InstanceJson(payload);
            assertEquals(found, json.decode(json.encode(found)));
        }
    }

    private ServicePool pool(ServicePool.Builder builder, int size) {
        ServicePool pool = open(builder.build());
        eventually(() -> pool.candidates().size() == size);
        return pool;
    }

    private static List<String> ids(ServicePool pool) {
        return pool.candidates().stream().map(ServiceInstance::id).toList();
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.of("web", "10.0.0.7", 8080).withId(id);
    }

    private static ServiceInstance onlyOne(Group<ServiceInstance> group) throws InterruptedException {
        Members<ServiceInstance> members =
                group.awaitSize(1, Duration.ofSeconds(20)).orElseThrow();
        assertEquals(1, members.size());
        return members.all().get(0).payload().orElseThrow();
    }

    @Test
    void successorOfAKilledInstanceIsRegisteredWhenTheOldSessionHasEnded() throws Exception {
        ServiceRegistry.at(client, path).register(instance("a"));
        String sign = sign();
        ServiceRegistry theirs = ServiceRegistry.at(other, path);
        assertThrows(DuplicateMemberException.class, () -> theirs.register(instance("a"), Duration.ZERO));
        CompletableFuture<Registration> successor = theirs.registerAsync(instance("a"), Duration.ofSeconds(20));
        network.refuse(true);

        endSession(sign);

        assertEquals("a", get(successor).instance().id());
    }

    @Test
    void uriHasBracketsAroundAnAddressOfVersionSix() {
        for (String address : List.of("2001:db8::7", "[2001:db8::7]")) {
            URI uri = ServiceInstance.of("web", address, 8080).uri("/health");
            assertEquals(URI.create("http://[2001:db8::7]:8080/health"), uri);
            assertEquals("[2001:db8::7]", uri.getHost());
        }
        for (String address : List.of("fe80::1%eth0", "fe80::1%25eth0", "[fe80::1%eth0]")) {
            assertEquals(
                    "http://[fe80::1%25eth0]:8080/health",
                    ServiceInstance.of("web", address, 8080).uri("/health").toString());
        }
    }

    @Test
    @Tag("slow")
    void concurrentUpdatesAreAllKept() throws Exception {
        Registration mine = ServiceRegistry.at(client, path).register(instance("a"));
        Group<ServiceInstance> seen = open(ServiceRegistry.at(other, path).instances("web"));
        for (int round = 0; round < 50; round++) {
            String key = "round-" + round;
            CompletableFuture<CompletableFuture<Void>> drained =
                    CompletableFuture.supplyAsync(() -> mine.update(now -> now.withEnabled(false)), NEW_THREAD);
            CompletableFuture<CompletableFuture<Void>> described =
                    CompletableFuture.supplyAsync(() -> mine.update(now -> now.withMeta(key, "done")), NEW_THREAD);
            get(get(drained));
            get(get(described));
            eventually(() ->
                    onlyOne(seen).metadata().containsKey(key) && !onlyOne(seen).enabled());
            get(mine.update(now -> now.withEnabled(true)));
        }
    }

    @Test
    void updateThatTheServerRefusesIsNotPartOfTheNextOne() throws Exception {
        Registration mine = ServiceRegistry.at(client, path).register(instance("a"));

        assertThrows(
                ExecutionException.class, () -> get(mine.update(now -> now.withMeta("note", "x".repeat(2_000_000)))));
        get(mine.update(now -> now.withMeta("note", "short")));

        assertEquals("short", mine.instance().metadata().get("note"));
    }

    @Test
    void instanceAtANewAddressIsNotEjectedForTheFailuresOfItsPredecessor() throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, path);
        Registration first = registry.register(instance("a"));
        registry.register(instance("b"));
        ServicePool pool = open(ServiceRegistry.at(other, path)
                .pool("web")
                .ejectAfter(1, ChronoUnit.FOREVER.getDuration())
                .keepFor(ChronoUnit.FOREVER.getDuration())
                .build());
        get(pool.ready());
        eventually(() -> pool.candidates().size() == 2);
        pool.noteFailure(pool.candidates().get(0));
        eventually(() -> pool.candidates().size() == 1);

        get(first.closeAsync());
        registry.register(ServiceInstance.of("web", "10.0.0.9", 8080).withId("a"));

        eventually(
                () -> pool.candidates().stream().anyMatch(each -> each.address().equals("10.0.0.9")));
    }

    @Test
    void springCloudInstanceIsDisabledByItsStatus() throws Exception {
        ServiceRegistry spring = ServiceRegistry.forSpringCloud(client, path);
        String json = "{\"name\":\"shop/eu/web\",\"id\":\"1\",\"address\":\"10.0.0.7\",\"port\":80,\"payload\":{"
                + "\"@class\":\"org.springframework.cloud.zookeeper.discovery.ZookeeperInstance\","
                + "\"id\":\"1\",\"name\":\"shop/eu/web\",\"metadata\":{\"instance_status\":\"%s\"}}}";
        String there = path + "/shop/eu/web/1";
        other.create(there, json.formatted("OUT_OF_SERVICE").getBytes(UTF_8), CreateOptions.PERSISTENT.withParents());
        ServicePool pool = open(spring.pool("shop/eu/web").build());
        get(pool.ready());
        assertEquals(List.of(), pool.candidates());

        other.set(there, json.formatted("UP").getBytes(UTF_8));
        eventually(() -> pool.candidates().size() == 1);

        Registration mine = spring.register(
                ServiceInstance.of("shop/eu/web", "10.0.0.8", 80).withId("2"));
        get(mine.update(now -> now.withEnabled(false)));
        String written = new String(other.get(path + "/shop/eu/web/2").data(), UTF_8);
        assertTrue(written.contains("\"instance_status\":\"OUT_OF_SERVICE\""), written);
        assertThrows(BadArgumentsException.class, () -> spring.pool("shop//web"));
    }
}
