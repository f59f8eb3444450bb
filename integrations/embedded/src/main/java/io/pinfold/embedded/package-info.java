/** Starts a member of the ensemble in some instances of an application, and connects all of them. Uses only exported packages. */
@NullMarked
package io.pinfold.embedded;

import org.jspecify.annotations.NullMarked;
