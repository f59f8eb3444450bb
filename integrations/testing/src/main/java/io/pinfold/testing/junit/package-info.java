/** JUnit 5 and 6 support: annotations and extensions that provide ensembles. Needs {@code junit-jupiter-api}. */
@NullMarked
package io.pinfold.testing.junit;

import org.jspecify.annotations.NullMarked;
