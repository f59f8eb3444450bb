package io.pinfold.groups;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The instances of a service, including those that disappeared a short time ago. {@link ServicePool} calls
 * {@link #instances} on every change, which starts the grace period of an instance that has disappeared.
 *
 * <p>Thread-safe: each change replaces one immutable state by another.
 */
final class GracePeriodInstances {
    private final Group<ServiceInstance> group;
    private final ClientRuntime runtime;
    private final long graceNanos;
    private final AtomicReference<Picture> picture = new AtomicReference<>(Picture.EMPTY);

    GracePeriodInstances(Group<ServiceInstance> group, ClientRuntime runtime, Duration grace) {
        this.group = group;
        this.runtime = runtime;
        this.graceNanos = Blocking.toNanos(grace);
    }

    /**
     * {@return the instances, sorted by id; the same list until they change} Also records which instances have
     * disappeared since the last call.
     */
    List<ServiceInstance> instances() {
        long nanos = runtime.nanoTime();
        return picture.updateAndGet(last -> last.next(group.members(), nanos, graceNanos)).instances;
    }

    private static SortedMap<String, ServiceInstance> byId(Members<ServiceInstance> members) {
        SortedMap<String, ServiceInstance> byId = new TreeMap<>();
        for (Member<ServiceInstance> member : members.byId().values()) {
            member.payload()
                    .map(instance -> instance.id().isEmpty() ? instance.withId(member.id()) : instance)
                    .ifPresent(instance -> byId.put(member.id(), instance));
        }
        return byId;
    }

    /** An instance that has disappeared. Immutable. */
    private record Gone(ServiceInstance instance, long until) {}

    /**
     * The members at the last check, and the instances that disappeared before. Immutable.
     *
     * @param instances those of both
     * @param validity lasts until the first of the grace periods ends
     */
    private record Picture(
            Members<ServiceInstance> members,
            Map<String, Gone> gone,
            List<ServiceInstance> instances,
            Validity validity) {
        static final Picture EMPTY =
                new Picture(new Members<>(new TreeMap<>(), 0, true), Map.of(), List.of(), Validity.UNLIMITED);

        Picture next(Members<ServiceInstance> now, long nanos, long graceNanos) {
            if (now == members && validity.includes(nanos)) {
                return this;
            }
            Map<String, Gone> still = new HashMap<>(gone);
            byId(members).forEach((id, instance) -> still.put(id, new Gone(instance, nanos + graceNanos)));
            still.keySet().removeAll(now.ids());
            still.values().removeIf(each -> each.until - nanos <= 0);
            SortedMap<String, ServiceInstance> all = byId(now);
            still.forEach((id, each) -> all.put(id, each.instance));
            Validity next = Validity.untilFirstOf(still.values().stream().mapToLong(Gone::until), nanos);
            return new Picture(now, Map.copyOf(still), List.copyOf(all.values()), next);
        }
    }
}
