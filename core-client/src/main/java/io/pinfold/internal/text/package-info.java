/** Decodes the text files that operators write, for the server and the tools. This package depends only on the JDK. */
@NullMarked
package io.pinfold.internal.text;

import org.jspecify.annotations.NullMarked;
