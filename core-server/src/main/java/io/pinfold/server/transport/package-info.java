/**
 * The sockets of clients and members, the node loop and the disk thread.
 *
 * <p>The threads of a server communicate through queues, without locks:
 *
 * <ul>
 *   <li>The node loop runs the engine, and the connections of members.
 *   <li>The {@code -clients} threads read, encrypt and write the sockets of clients: one for two processors, at most 8.
 *       Each passes what it read from all its sockets to the node loop at once ({@code EventBatch}). With one or two
 *       processors, the node loop does this work.
 *   <li>The disk thread appends to the log and calls fsync, and the snapshot thread writes snapshots.
 *   <li>The {@code pinfold-tls} threads do TLS handshakes, and the {@code pinfold-kerberos} threads the steps of
 *       logins, which may ask a KDC or write files.
 *   <li>The {@code -beside} threads run other tasks that block, such as reloading certificates ({@code BackgroundTasks}).
 *   <li>The admin thread serves HTTP requests of operators. The {@code pinfold-answers} threads write long answers, and
 *       the {@code pinfold-console} threads the pages of the web console.
 * </ul>
 */
package io.pinfold.server.transport;
