/** Operations on a queue that only Pinfold's own tools use. This package is not for applications. */
@NullMarked
package io.pinfold.queue.internal;

import org.jspecify.annotations.NullMarked;
