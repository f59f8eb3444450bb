/** Starts and configures servers inside an application: {@link io.pinfold.server.PinfoldServer} is the entry point. */
@NullMarked
package io.pinfold.server;

import org.jspecify.annotations.NullMarked;
