package io.pinfold.internal.core;

/**
 * A session whose password can be read for the sole purpose of closing it after its process has ended. Unlike the public accessor, this
 * does not tell the client that another one may continue the session.
 */
public interface ClosingSecret {
    /** {@return the password of the session} */
    byte[] passwordForClosing();
}
