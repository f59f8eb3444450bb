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
 */
package io.pinfold.server.engine;
