/**
 * What operators see of a running member: four-letter words, commands and metrics over HTTP, and beans for JMX. Also the interfaces of the
 * console, the alarms and the transfer of snapshots, which are in modules of their own, and the format of backups.
 * Reads the engine only on the node loop.
 */
@NullMarked
package io.pinfold.server.admin;

import org.jspecify.annotations.NullMarked;
