/** The state of a client as an MXBean, for JMX consoles. */
@NullMarked
package io.pinfold.client.jmx;

import org.jspecify.annotations.NullMarked;
