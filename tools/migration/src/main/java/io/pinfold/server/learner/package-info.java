/**
 * Follows a running Apache ZooKeeper ensemble as an observer without a vote. Speaks the protocol of its servers, and passes what they
 * committed to the engine, as a leader of ours does.
 *
 * <h2>Following</h2>
 *
 * <p>A restarted member takes a new snapshot if it missed more than 400 changes. ZooKeeper could send them from its log
 * instead, but commits nothing while it reads that. To count the changes, the member sends {@code srvr} to ZooKeeper's
 * client port; without an answer, it takes a snapshot. If the member's own disk is too slow, it disconnects when an
 * eighth of its heap is full, and continues later.
 *
 * <p>While no ZooKeeper server leads, the member looks for a leader each second. If following fails, it waits longer
 * before each attempt, up to 30 seconds. If it needs new snapshots again and again, or its process dies again and
 * again, it waits for a minute, then up to an hour.
 *
 * <h2>Taking over</h2>
 *
 * <p>Servers that follow a ZooKeeper ensemble have the same data, but logs of their own. {@code TakeoverCoordinator},
 * on the server where the operator runs the command, makes one ensemble of them:
 *
 * <ol>
 *   <li>All servers keep new requests of clients, and ZooKeeper decides those that it has.
 *   <li>The coordinator has ZooKeeper close a session that does not exist. ZooKeeper orders this change like any other,
 *       so all servers stop applying changes at the same one. They compare zxid and digest.
 *   <li>The operator stops ZooKeeper. When a majority of its servers refuses connections, each server confirms that it
 *       has not moved.
 *   <li>The coordinator writes the file {@code took-over}, and tells the others, which write it, too. It has the last
 *       zxid, the open sessions, the members with their incarnations, and the secret of the cluster.
 *   <li>Each server starts again. It stores its tree as a snapshot with the new membership and an epoch 4096 above that
 *       of ZooKeeper. So all have the same log from there on, and elect a leader.
 * </ol>
 *
 * <p>Until step 4 everything can go on as before. A server that loses the coordinator waits until ZooKeeper runs again,
 * or until a member that has the file tells it to begin ({@code TakeoverInvitation}). It begins only if ZooKeeper has
 * stopped and its tree is still the same. No member answers a write before a majority of the members has the file. So
 * if only the coordinator has it and is lost for good, ZooKeeper can go on.
 */
@NullMarked
package io.pinfold.server.learner;

import org.jspecify.annotations.NullMarked;
