package io.pinfold.server.consensus;

/**
 * What the transport of a running member knows when it decides about a link.
 *
 * @param file the members in its configuration file
 * @param membership the latest membership in its log
 */
record MemberView(
        int id, PeerHello hello, ClusterMembership file, ClusterMembership membership, int leader, long lastZxid) {}
