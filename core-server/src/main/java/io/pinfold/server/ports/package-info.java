/** Chooses ports for the local servers of tests and demonstrations. Knows nothing of servers. */
@NullMarked
package io.pinfold.server.ports;

import org.jspecify.annotations.NullMarked;
