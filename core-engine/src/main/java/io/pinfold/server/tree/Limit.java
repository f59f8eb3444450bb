package io.pinfold.server.tree;

import java.util.Locale;

/** The limits at which a server rejects requests or clients. */
public enum Limit {
    DATA("Delete znodes, or give every voter a larger heap or a higher pinfold.dataLimit."),
    DISK("Free disk space in the data directory."),
    SESSIONS("Look for clients that do not close their sessions, or give the server a larger heap."),
    WATCHES("Look for clients that set many watches, or give the server a larger heap."),
    CONNECTIONS(
            "Look for clients that leak connections, or raise maxCnxns, the heap or the limit of open files; each TLS connection needs 19 KiB of heap."),
    CONNECTIONS_PER_ADDRESS("Look for a host that leaks connections, or raise maxClientCnxns."),
    CONNECTION_MEMORY("Look for clients that do not read their replies, or raise pinfold.connectionMemory."),
    UNREAD_REPLIES("Look for a client that does not read its replies or events."),
    REQUEST_SIZE("Send smaller requests, or raise jute.maxbuffer."),
    REPLY_SIZE("Read fewer znodes in one multiRead."),
    TRANSACTION_SIZE("Put fewer operations or shorter access control lists into one transaction."),
    EPHEMERALS("Spread the ephemeral znodes over several sessions."),
    SEQUENCE_NUMBERS("Delete the sequential children of the parent znode, or use another parent."),
    QUOTA("Delete znodes below the quota, or raise it with setquota.");

    private final String advice;

    Limit(String advice) {
        this.advice = advice;
    }

    /** {@return the name in metrics and in the log} */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** {@return one sentence that tells an operator what to do} */
    public String advice() {
        return advice;
    }
}
