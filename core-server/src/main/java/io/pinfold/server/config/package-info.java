/** Lists ZooKeeper's configuration keys, and derives limits from the machine. Knows nothing of the rest of the server. */
@NullMarked
package io.pinfold.server.config;

import org.jspecify.annotations.NullMarked;
