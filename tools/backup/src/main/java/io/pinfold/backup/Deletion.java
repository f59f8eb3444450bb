package io.pinfold.backup;

import io.pinfold.server.tree.Txn;

/**
 * The transactions with which a session deleted a subtree, children first. Immutable.
 *
 * @param path the root of the subtree
 * @param sessionId the session; 0 for the server, which deletes empty containers and expired znodes
 * @param firstZxid the first of them
 * @param lastZxid the one that deleted the root
 * @param timeMillis when that was, in milliseconds since 1970
 * @param others how many znodes below it other transactions had deleted just before, or before the last pause
 * @param firstOfAll the first transaction of both
 * @param isWhole whether the log certainly has all transactions of this session that belong to it
 */
record Deletion(
        String path,
        long sessionId,
        long firstZxid,
        long lastZxid,
        long timeMillis,
        int others,
        long firstOfAll,
        boolean isWhole) {
    boolean includes(Txn txn) {
        return txn.sessionId() == sessionId && txn.zxid() >= firstZxid && txn.zxid() <= lastZxid;
    }
}
