/** Access to the flight recorder, which a runtime from {@code jlink} may lack. This package depends only on the JDK. */
@NullMarked
package io.pinfold.internal.jfr;

import org.jspecify.annotations.NullMarked;
