/**
 * The stored formats of a job's failure and of a rate limiter. The recipes, the monitor and the tools all read them with this
 * package, so that they cannot disagree. It sends no requests, and is not for applications.
 */
@NullMarked
package io.pinfold.locks.format;

import org.jspecify.annotations.NullMarked;
