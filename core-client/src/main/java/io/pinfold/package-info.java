/** The values that all packages share: znodes' metadata, operations, events and errors. No dependencies. */
@NullMarked
package io.pinfold;

import org.jspecify.annotations.NullMarked;
