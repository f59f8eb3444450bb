/**
 * Helpers that the recipe framework and the recipes share. This package is exported only to Pinfold's own modules, and
 * may change in any release. It depends on the client, but not on the framework.
 */
@NullMarked
package io.pinfold.internal;

import org.jspecify.annotations.NullMarked;
