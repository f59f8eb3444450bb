/** The TLS settings of client and server. */
@NullMarked
package io.pinfold.tls;

import org.jspecify.annotations.NullMarked;
