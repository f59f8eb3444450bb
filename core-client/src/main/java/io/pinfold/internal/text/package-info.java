/** The files that operators write and the messages that they read, for the server and the tools. Depends only on the JDK. */
@NullMarked
package io.pinfold.internal.text;

import org.jspecify.annotations.NullMarked;
