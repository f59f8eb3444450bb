/**
 * Pinfold in applications with Spring Boot.
 *
 * <p>Begin with {@link io.pinfold.spring.WithLock}, {@link io.pinfold.spring.OncePer} and {@link
 * io.pinfold.spring.LeaderOnly}, which protect methods, and with {@link io.pinfold.spring.Live}, which follows settings.
 * {@link io.pinfold.spring.PinfoldProperties} has the starter's own settings.
 *
 * <p>With {@code spring.main.lazy-initialization=true}, a bean that is declared as a {@code Consumption} still starts
 * with the context, unless it has its own {@code @Lazy}.
 *
 * <h2>The implementation</h2>
 *
 * <p>{@link io.pinfold.spring.PinfoldAutoConfiguration} defines the beans. The other classes form these groups, which share one
 * package so that they need not be public:
 *
 * <ul>
 *   <li>The work of the annotations: begin with {@code WithLockMethods}.
 *   <li>Proxies: begin with {@code AnnotatedMethods}.
 *   <li>Transactions: begin with {@code LeaseScope}, and with {@code LockRefusal} for locks without an annotation.
 *   <li>Checks at the start: begin with {@code ProtectionCheck}.
 *   <li>Closing and staying alive: begin with {@code ClientCloser}.
 *   <li>The client, its health and tests: begin with {@code ClientFactory}.
 *   <li>Live configuration, with {@code internal.binding}: {@code ConfigInitializer} loads it before any bean exists, and {@code
 *       LiveProperties} applies its changes.
 * </ul>
 *
 * <h2>The shutdown</h2>
 *
 * <p>The starter never changes the order in which Spring destroys the application's beans. <i>The timeout</i> is {@code
 * spring.lifecycle.timeout-per-shutdown-phase}, and limits each wait separately.
 *
 * <ol>
 *   <li>When the context announces its closing, {@code EarlyStopper} ends the work of {@code @LeaderOnly}, whose running methods
 *       first get two seconds to finish, and pauses the {@code Consumption} beans.
 *   <li>Spring stops its lifecycle beans, such as schedulers. After them, {@code WorkAwaiter} waits for the work under leases, and for
 *       the holders of {@code LockRegistry} locks. Work that takes longer is logged as {@code leased-code-still-running}.
 *   <li>Spring destroys the beans. Where it would close a client, {@code ClosingClient} only ends that client's consumers, terms
 *       and partitions, and waits for their code. The terms last longer if other work is overdue. Locks and other calls still
 *       work, but only destroy methods and leased work can take a queue item, or start an at-most-once job or a ShedLock task.
 *   <li>If a call without a timeout then waits for the timeout, in any client of the JVM, the client closes early and logs {@code
 *       client-closes-early}, because a destroy method may be waiting for that call.
 *   <li>After the last bean, {@code ClientCloser} closes the clients, and then the servers. A client whose work is overdue stays
 *       open until that work has ended, but neither the servers nor the context wait for it.
 * </ol>
 *
 * <p>After a failed refresh, and if its bean is destroyed alone, a client or server closes in its own turn. The starter leaves a
 * bean with {@code destroyMethod = ""} and the product of a {@code FactoryBean} alone.
 *
 * <p>An application with threads or destroy methods of its own follows these rules:
 *
 * <ul>
 *   <li>Name the beans that the last tasks use in {@code @DependsOn}, unless they are injected directly. This includes recipe beans,
 *       because Spring closes those itself. If those tasks, or the helper threads of a destroy method, start at-most-once jobs or
 *       ShedLock tasks, or take queue items, name {@code pinfoldClient} too, and also if a destroy method awaits a consumer.
 *   <li>End calls that have no timeout, such as {@code acquire()}, because they make the client close early.
 *   <li>Interrupt an awaited task that loops until the client closes, or that waits on a future or under a lock. It delays the exit for
 *       as long as its executor waits, which is for ever with virtual threads.
 *   <li>Where Spring would close the client, the {@code run}, {@code runAsync} or {@code start} of the application's own election fails
 *       with {@code ClientClosedException}. A bean that depends on the client is destroyed earlier, so it must close its election before
 *       it awaits the run.
 *   <li>A client that a {@code FactoryBean} or another bean closes is not postponed, so name it in the {@code @DependsOn} of beans that
 *       flush. If a client or server needs another bean, such as a tunnel, set {@code destroyMethod = ""}, and close both together.
 * </ul>
 */
@NullMarked
package io.pinfold.spring;

import org.jspecify.annotations.NullMarked;
