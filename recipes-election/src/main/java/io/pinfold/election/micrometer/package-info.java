/** Meters of elections for Micrometer, an optional dependency. */
@NullMarked
package io.pinfold.election.micrometer;

import org.jspecify.annotations.NullMarked;
