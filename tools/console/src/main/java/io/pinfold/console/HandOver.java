package io.pinfold.console;

import io.pinfold.console.monitor.ContenderInfo;

/**
 * Somebody got a lock or began to lead. Immutable.
 *
 * @param atMillis when, by the clock of the leader or of this member; 0 if that is not known
 * @param holder who
 */
record HandOver(long atMillis, ContenderInfo holder) {}
