/**
 * The state of a member: it processes inputs and produces effects, without threads, sockets, files, clocks or randomness.
 * Confined to the node loop.
 *
 * <h2>Requests and sessions</h2>
 *
 * <p>A follower answers reads itself, and forwards everything else to the leader ({@code LeaderChannel}). The leader
 * checks a request against the tree and all pending transactions ({@code LocalLeader}), and answers with a zxid. The
 * follower replies to the client when it has applied that zxid. An error reply also waits for the transactions that
 * caused it.
 *
 * <p>The leader answers {@code sync} and pings when a quorum has confirmed that it still leads
 * ({@code ReadIndexTracker}). Nothing is written for this. So an answered ping means that the session is alive for
 * another timeout.
 *
 * <p>Clients of a follower keep their connections when the leader changes; {@code LeaderChannel} explains how. The
 * follower closes a connection only if it cannot know why an earlier request was refused.
 *
 * <p>Sessions are part of the replicated state. Only the leader expires them, and a new leader gives each a full
 * timeout. It knows the timeout from the log, so a client that reconnects never gets a longer one. While clients still
 * come back to it, the sessions of the others wait, for four timeouts at most. A session has one connection at a time:
 * the leader tells the member when its client has moved. It closes the connection before it proposes the end of the
 * session.
 *
 * <p>When a client goes on at another member, the log records this, as a transaction without changes, and only then is
 * the client answered. The former member may have lost the leader, and still have requests of the client. Before it
 * sends these to the next leader, it has applied this entry, and drops them. So what a client has found to be lost does
 * not take effect later.
 *
 * <p>An entry deletes at most 2000 ephemeral znodes of a session. If there are more, the session is over with the first
 * of these entries, which has the {@code cxid} {@code Integer.MIN_VALUE}. From then on no member knows the session, and
 * the leader deletes the other znodes ({@code StepwiseSessionCloser}). In a snapshot, such a session has the timeout
 * {@code Integer.MIN_VALUE} ms.
 *
 * <p>The clocks of the members may differ. So each member records how those of successive leaders do ({@code Ages}),
 * for times to live and containers. If it has seen no other clock since it started, a new leader of an ensemble gives
 * these znodes their full time again. An epoch begins with the number of seconds since 2020, so a restored ensemble
 * repeats no zxid. From July 2053 on, epochs only count elections.
 *
 * <p>The time of sessions runs only while the leader can hear clients ({@code ServingClock}). Session ids are random,
 * so that a server that lost its data does not use one twice. The password is a MAC of the id, and is not stored.
 *
 * <h2>Fair shares</h2>
 *
 * <p>Waiting requests are served in turn: first by user, then by the top-level znode below which a connection works,
 * then by connection ({@code FairQueue}). Digest identities do not make a user, because a client can invent any number
 * of them. A connection belongs to the path of its latest request that did not find earlier ones waiting. The order of
 * its requests stays, and no read shows a change that the same client asked for later.
 *
 * <ul>
 *   <li>Reads: the member works in turns of a few milliseconds, and answers the rest in the next ones
 *       ({@code ReadScheduler}).
 *   <li>Writes: the leader lets about 2,000 small ones, or 8 MiB, be on their way to the disks at a time
 *       ({@code WriteScheduler}).
 *   <li>At {@code globalOutstandingLimit}, the member stops reading from users with many waiting requests. Users with
 *       less than 1/32 of the limit can go on until a quarter more wait. Other top-level znodes of the same user with
 *       less than 1/256 can go on until an eighth more wait.
 *   <li>The member also stops reading from a connection whose waiting reads have 512 KiB, or 128 KiB if the client
 *       reads slowly.
 * </ul>
 *
 * <p>Sessions do not expire while the member itself delays their requests or replies.
 *
 * <h2>The length of a turn</h2>
 *
 * <p>A leader sends nothing until its turn ends, and its followers take a long silence for its failure. So a new loop needs a bound, and
 * a place in one of these lists. The following work is bounded, and the rest continues in the next turn without further input:
 *
 * <ul>
 *   <li>The expiry of sessions: 1,000 checks ({@link io.pinfold.server.engine.TurnLimits}), and 10,000 znodes or sessions whose deletion
 *       is not applied yet.
 *   <li>Applying transactions: until the turn has 100,000 events, or 100 for each connection that it sends to if that is more. A member
 *       that follows ZooKeeper never pauses; its adapter passes on 500 changes in a turn.
 *   <li>Reads that wait for their turn, and writes that wait for a decision: see the fair shares.
 *   <li>Containers and times to live: 2,000 checks. The watches of closed connections: 10,000.
 *   <li>Taking a snapshot: 500 znodes, or 16 blocks while former states pile up. Receiving one: the blocks that have arrived.
 *   <li>Sending entries or a snapshot to a peer: its window. Draining TLS clients: the window of the {@code Drain}.
 *   <li>The lists for operators: a millisecond, which {@code core-server} measures.
 * </ul>
 *
 * <p>Only the limit of some resource bounds the following work:
 *
 * <ul>
 *   <li>The input of a turn, with the reads that are answered at once: what the sockets deliver, and a share for each connection.
 *   <li>One request: its size. A listing has all children, and {@code getEphemerals} checks all ephemeral znodes of the session.
 *   <li>One transaction, which is never divided: its operations or 2,000 ephemeral znodes, times the watchers of each.
 *   <li>Transactions without events: those that are committed and in memory. After a start or a pause, that can be 32 MiB.
 *   <li>Sending the replies of a turn; closing all connections without a leader or after a snapshot; registering them with a new leader;
 *       beginning a drain; checking paused connections and overdue handshakes: the connections.
 *   <li>Sending requests again, or deciding those that were held, after a change of leader: the waiting requests.
 *   <li>A new leader takes over all sessions, and {@code docs/operations/limits.md} says up to which number that is quick.
 *   <li>Freeing the room of fired watches once a minute, growing the table of watches, and removing those of closed connections when a
 *       new one would be refused otherwise: the watches.
 *   <li>Replacing the tree by a received snapshot: the znodes. If both do not fit into memory, the turn loads the snapshot from the disk.
 * </ul>
 */
package io.pinfold.server.engine;
