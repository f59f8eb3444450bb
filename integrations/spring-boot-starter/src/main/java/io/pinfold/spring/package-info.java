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
 *   <li>Transactions: begin with {@code LeaseScope}.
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
 *   <li>When the context announces its closing, {@code EarlyStopper} ends the work of {@code @LeaderOnly}, and pauses the {@code
 *       Consumption} beans.
 *   <li>Spring stops its lifecycle beans, such as schedulers. After them, {@code WorkAwaiter} waits for the work under leases.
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
 */
@NullMarked
package io.pinfold.spring;

import org.jspecify.annotations.NullMarked;
