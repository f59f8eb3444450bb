package io.pinfold.internal.core;

/**
 * Marks a ranking that makes a contender wait whenever a certain number of lock nodes come before its own. A partial listing of that
 * many nodes is therefore enough to find the one that it waits for. The contender is granted its lease only directly after the
 * ranking has said so.
 */
public interface BoundedLookback {
    /** {@return that number} */
    int lookback();
}
