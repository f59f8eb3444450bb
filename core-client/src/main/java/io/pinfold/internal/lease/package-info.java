/**
 * Runs application code under a lease, for all recipes and integrations. {@code docs/lifecycle.md} states the contract.
 * This package is exported only to Pinfold's own modules.
 */
@NullMarked
package io.pinfold.internal.lease;

import org.jspecify.annotations.NullMarked;
