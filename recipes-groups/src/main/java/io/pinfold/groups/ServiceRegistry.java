package io.pinfold.groups;

import static java.util.Objects.requireNonNull;

import io.pinfold.ErrorCode;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Blocking;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.BlockingRead;
import io.pinfold.framework.Failures;
import io.pinfold.framework.SerialExecutor;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The instances of services, with their addresses.
 *
 * <pre>{@code
 * ServiceRegistry registry = ServiceRegistry.at(client, "/services");
 * try (Registration me = registry.register(ServiceInstance.of("payments", "10.0.0.7", 8080))) {
 *     ...
 *     me.update(instance -> instance.withEnabled(false)); // gets no new requests
 *     ...
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> An instance remains until its registration is closed or its session ends, and is registered
 * again in the next session. An update changes it in place, so that no reader sees it missing. An id that is in use is
 * refused to others.
 *
 * <p><b>Layout.</b> The same as for Apache Curator's service discovery, or with {@link #forSpringCloud} for Spring
 * Cloud Zookeeper: the ephemeral znode {@code root/service/id} contains JSON. Both registries read instances of either
 * format.
 *
 * <p>Immutable and thread-safe. It needs no closing.
 */
public final class ServiceRegistry {
    private final RecipeClient client;
    private final String root;
    private final InstanceJson json;

    ServiceRegistry(RecipeClient client, String root, InstanceJson json) {
        this.client = requireNonNull(client, () -> "The client for " + root + " is null");
        this.root = ZnodePath.check(root);
        this.json = json;
    }

    /**
     * {@return the registry below a path, for programs with Pinfold or Curator}
     *
     * <p>Programs with Curator find the instances, whatever class their payloads have, but not the metadata. See also
     * {@link #withMapPayloads} and {@link TypedServiceRegistry}.
     *
     * @param client the client to use
     * @param root the path above the services; the first registration creates it as a container
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static ServiceRegistry at(RecipeClient client, String root) {
        return new ServiceRegistry(client, root, new InstanceJson(InstanceJson.Payload.UNKNOWN));
    }

    /**
     * {@return the registry below a path, whose instances have their metadata as the payload}
     *
     * <p>Only for paths where all programs with Curator use payloads of the class {@code Map}. Other programs no longer find
     * any instance of a service as soon as it has such an instance.
     *
     * @param client the client to use
     * @param root the path above the services; the first registration creates it as a container
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static ServiceRegistry withMapPayloads(RecipeClient client, String root) {
        return new ServiceRegistry(client, root, new InstanceJson(InstanceJson.Payload.MAP));
    }

    /**
     * {@return the registry below a path, for programs with Pinfold, Curator or Spring Cloud Zookeeper}
     *
     * <p>An instance is disabled if its metadata {@code instance_status} is not {@code UP}. The name of a service may
     * contain slashes, such as {@code shop/eu/payments}.
     *
     * @param client the client to use
     * @param root the path above the services; Spring's default is {@code /services}
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static ServiceRegistry forSpringCloud(RecipeClient client, String root) {
        return new ServiceRegistry(client, root, new InstanceJson(InstanceJson.Payload.SPRING_CLOUD));
    }

    /** {@return the path above the services} */
    public String root() {
        return root;
    }

    /**
     * Registers an instance, also after an outage.
     *
     * @param instance the instance
     * @return the registration
     * @throws DuplicateMemberException if another instance of the service has the id
     * @throws io.pinfold.BadArgumentsException if the service or the id cannot be the name of a znode
     * @throws io.pinfold.QuotaExceededException if the servers' disks are nearly full, or a quota or limit is reached;
     *     the call does not wait for free space
     * @throws io.pinfold.PinfoldException if the client lacks permission to register, or is closed
     * @throws InterruptedException if the thread is interrupted; the attempt is withdrawn
     */
    public Registration register(ServiceInstance instance) throws InterruptedException {
        Blocking.failIfInterrupted();
        ServiceInstance dated = dated(instance);
        return new Registration(joining(dated).await(dated.id(), dated, null), dated);
    }

    /**
     * Registers an instance, and waits while another one has the id. A process that was killed remains registered until
     * its session ends, so its successor with the same id needs this.
     *
     * @param instance the instance
     * @param timeout how long to wait until the id is free; zero asks the server once
     * @return the registration
     * @throws DuplicateMemberException if the id remained in use
     * @throws io.pinfold.ConnectionLostException if no server answered
     * @throws io.pinfold.BadArgumentsException if the service or the id cannot be the name of a znode
     * @throws io.pinfold.QuotaExceededException if the servers' disks are nearly full, or a quota or limit is reached;
     *     the call does not wait for free space
     * @throws io.pinfold.PinfoldException if the client lacks permission to register, or is closed
     * @throws InterruptedException if the thread is interrupted; the attempt is withdrawn
     */
    public Registration register(ServiceInstance instance, Duration timeout) throws InterruptedException {
        requireNonNull(instance, "instance");
        requireNonNull(timeout, "timeout");
        Blocking.failIfInterrupted();
        ServiceInstance dated = dated(instance);
        return new Registration(joining(dated).await(dated.id(), dated, timeout), dated);
    }

    /**
     * Registers an instance without blocking.
     *
     * @param instance the instance
     * @return a future that completes like {@link #register(ServiceInstance)}, on the client's callback executor.
     *     Cancelling it withdraws the attempt
     */
    public CompletableFuture<Registration> registerAsync(ServiceInstance instance) {
        return registering(instance, null);
    }

    /**
     * Registers an instance without blocking, and waits while another one has the id.
     *
     * @param instance the instance
     * @param timeout how long to wait until the id is free
     * @return a future that completes like {@link #register(ServiceInstance, Duration)}, on the client's callback
     *     executor. Cancelling it withdraws the attempt
     */
    public CompletableFuture<Registration> registerAsync(ServiceInstance instance, Duration timeout) {
        requireNonNull(instance, "instance");
        requireNonNull(timeout, "timeout");
        return registering(instance, timeout);
    }

    private CompletableFuture<Registration> registering(ServiceInstance instance, @Nullable Duration timeout) {
        ServiceInstance dated = dated(instance);
        return joining(dated).toFuture(dated.id(), dated, timeout, membership -> new Registration(membership, dated));
    }

    private Joining<ServiceInstance> joining(ServiceInstance instance) {
        return new Joining<>(client, path(instance.service()), json);
    }

    private ServiceInstance dated(ServiceInstance instance) {
        ServiceInstance named =
                instance.id().isEmpty() ? instance.withId(client.runtime().newGuid()) : instance;
        return named.registered(client.runtime().wallMillis());
    }

    /** {@return the path of a service's instances; names for Spring Cloud may contain slashes} */
    private String path(String service) {
        requireNonNull(service, "service");
        if (!json.isForSpring()) {
            return ChildPath.of(root, service);
        }
        String path = root;
        for (String part : service.split("/", -1)) {
            path = ChildPath.of(path, part);
        }
        return path;
    }

    /**
     * {@return the names of all services that have or had instances, sorted} Waits for the server. For names with
     * slashes it returns only the first part.
     *
     * @throws io.pinfold.PinfoldException if the read fails
     */
    public Set<String> services() {
        AsyncClient async = client.async(new SerialExecutor(client.runtime().callbackExecutor()));
        return BlockingRead.await(
                () -> Failures.ifRefused(
                        async.children(root, null).thenApply(children -> new TreeSet<>(children.names())),
                        ErrorCode.NO_NODE,
                        Set.of()),
                root);
    }

    /**
     * {@return the instances of a service, as a group that follows them from now on and must be closed}
     *
     * @param service the name of the service
     * @throws io.pinfold.BadArgumentsException if it cannot be the name of a znode
     */
    public Group<ServiceInstance> instances(String service) {
        return new Group<>(client, path(service), json, node -> !InstanceJson.endsWithItsProcess(node.data()));
    }

    /**
     * {@return a builder for a pool of the instances of a service}
     *
     * @param service the name of the service
     * @throws io.pinfold.BadArgumentsException if it cannot be the name of a znode
     */
    public ServicePool.Builder pool(String service) {
        path(service);
        return new ServicePool.Builder(client, () -> instances(service));
    }

    @Override
    public String toString() {
        return "ServiceRegistry[" + root + ']';
    }
}
