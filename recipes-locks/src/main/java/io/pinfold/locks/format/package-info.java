/**
 * The stored format of a job's failure. The job guard, the monitor and the tools all read it with this package, so that they
 * cannot disagree. It sends no requests, and is not for applications.
 */
@NullMarked
package io.pinfold.locks.format;

import org.jspecify.annotations.NullMarked;
