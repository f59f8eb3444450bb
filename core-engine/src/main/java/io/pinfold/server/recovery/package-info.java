/** Recovers the state of a member from its disk. Servers and the simulator start with it; tools read directories with it. */
package io.pinfold.server.recovery;
