/** Ensembles with faults for users' tests, on real sockets or in simulated time. */
@NullMarked
package io.pinfold.testing.kit;

import org.jspecify.annotations.NullMarked;
