package io.pinfold.client.session;

/**
 * A session that the client has given up without hearing from a server. It may still exist, because servers that restart give every
 * session its whole timeout again. Immutable.
 *
 * @param id the session
 * @param password its secret
 * @param timeoutMillis its negotiated timeout
 * @param closableNanos the time from which it may be closed, because the code that ran under its leases has had time to stop
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and the password is not changed
public record AbandonedSession(long id, byte[] password, int timeoutMillis, long closableNanos) {}
