/**
 * Admission control for the TLS handshakes of the client ports and the admin port, so that a crowd of clients wastes no CPU time and
 * does not stall an event loop. Begin with {@link io.pinfold.server.tls.HandshakeGate}.
 */
@NullMarked
package io.pinfold.server.tls;

import org.jspecify.annotations.NullMarked;
