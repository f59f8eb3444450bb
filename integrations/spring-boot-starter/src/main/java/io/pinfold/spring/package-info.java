/**
 * Pinfold in applications with Spring Boot.
 *
 * <p>Begin with {@link io.pinfold.spring.WithLock}, {@link io.pinfold.spring.OncePer} and {@link
 * io.pinfold.spring.LeaderOnly}, which protect methods, and with {@link io.pinfold.spring.Live}, which follows settings.
 * {@link io.pinfold.spring.PinfoldProperties} has the starter's own settings.
 *
 * <p>To read the implementation, begin with {@link io.pinfold.spring.PinfoldAutoConfiguration}, which defines the beans.
 * Live configuration starts before any bean exists: {@code ConfigInitializer} loads it, and {@code LiveProperties} applies
 * its changes.
 *
 * <p>With {@code spring.main.lazy-initialization=true}, a bean that is declared as a {@code Consumption} still starts
 * with the context, unless it has its own {@code @Lazy}.
 */
@NullMarked
package io.pinfold.spring;

import org.jspecify.annotations.NullMarked;
