/**
 * Helpers that the client shares with the framework and the recipes. Like its parent, this package is exported only to
 * Pinfold's own modules. It does not depend on the client.
 */
@NullMarked
package io.pinfold.internal.core;

import org.jspecify.annotations.NullMarked;
