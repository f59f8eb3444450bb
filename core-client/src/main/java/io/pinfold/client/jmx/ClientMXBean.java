package io.pinfold.client.jmx;

/** The attributes of a client in JMX. Counters start at the registration; times are in milliseconds. */
public interface ClientMXBean {
    /** {@return the session's id in hexadecimal digits, as in server logs; {@code 0x0} before the first session} */
    String getSession();

    /** {@return the session's state: one of {@link io.pinfold.client.SessionState}} */
    String getState();

    /** {@return how long the session has been in that state} */
    long getStateAgeMillis();

    /** {@return how long no server can expire the session; leases end before this reaches zero} */
    long getRemainingMillis();

    /** {@return completed requests, with or without an answer} */
    long getCalls();

    /** {@return failed requests} */
    long getFailedCalls();

    /** {@return retries of requests after lost connections} */
    long getRetries();

    /** {@return the duration of the slowest request} */
    long getSlowestCallMillis();

    /** {@return the number of watches, one for each znode and kind} */
    int getWatches();

    /** {@return delivered watch events} */
    long getWatchEvents();

    /** {@return leases that are held now} */
    long getLeases();

    /** {@return leases that ended before their holder released them} */
    long getLostLeases();

    /** {@return waits for a lock, the leadership or another place that ended with a lease} */
    long getGrants();

    /** {@return waits that ended without a lease} */
    long getFailedWaits();
}
