/**
 * How a client and its recipes close. {@link io.pinfold.internal.shutdown.Shutdown} has the phase and the sequence, and
 * {@link io.pinfold.internal.shutdown.Admission} decides what may still start. The client depends on this package, so it
 * depends on neither the client nor the framework. It is exported only to Pinfold's own modules.
 */
@NullMarked
package io.pinfold.internal.shutdown;

import org.jspecify.annotations.NullMarked;
