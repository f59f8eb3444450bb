/** Servers, network faults and Apache ZooKeeper for tests of code that uses Pinfold. */
@NullMarked
package io.pinfold.testing;

import org.jspecify.annotations.NullMarked;
