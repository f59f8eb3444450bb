/** The metrics of a client for Micrometer. Only applications that use this package need Micrometer. */
@NullMarked
package io.pinfold.client.micrometer;

import org.jspecify.annotations.NullMarked;
