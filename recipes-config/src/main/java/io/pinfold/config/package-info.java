/** Configuration that follows the server, and shared values: counters, atomic values, ids. */
@NullMarked
package io.pinfold.config;

import org.jspecify.annotations.NullMarked;
