/**
 * What a server knows of the move from Apache ZooKeeper: the interface behind which the live move stands, and the files that mark a data
 * directory. The move itself is in {@code pinfold-core-migration}, which a server that moves nothing never loads.
 */
@NullMarked
package io.pinfold.server.move;

import org.jspecify.annotations.NullMarked;
