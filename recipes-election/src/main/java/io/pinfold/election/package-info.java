/** Leader election with terms, and observers of leaders. */
@NullMarked
package io.pinfold.election;

import org.jspecify.annotations.NullMarked;
