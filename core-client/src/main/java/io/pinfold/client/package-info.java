/**
 * The client: blocking and asynchronous calls, watches, sessions and retries, for every server that speaks ZooKeeper's
 * client protocol.
 *
 * <p>The client looks up host names for each attempt to connect, but the JDK remembers addresses for 30 seconds and
 * unknown hosts for 10. To find a moved server sooner, set {@code networkaddress.cache.ttl} and
 * {@code networkaddress.cache.negative.ttl} in the JDK's file {@code java.security}, or with
 * {@code Security.setProperty} before the first lookup.
 *
 * <p>If a server has reached its limit of watches when the client reconnects, the client sets its watches as soon as
 * the server accepts them.
 *
 * <p>The jar has the metadata that a GraalVM native image needs beside Netty's own. {@code ConfigCache} also needs
 * Caffeine's, from GraalVM's metadata repository. Native images are untested.
 */
@NullMarked
package io.pinfold.client;

import org.jspecify.annotations.NullMarked;
