/** How the parts of a member that start threads on demand deal with a process that may not have another one. */
@NullMarked
package io.pinfold.server.threads;

import org.jspecify.annotations.NullMarked;
