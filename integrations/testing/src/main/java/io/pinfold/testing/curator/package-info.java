/** Replaces {@code TestingServer} and {@code TestingCluster} of Curator in existing tests, and adds faults. Needs neither Curator nor JUnit. */
@NullMarked
package io.pinfold.testing.curator;

import org.jspecify.annotations.NullMarked;
