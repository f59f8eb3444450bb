/**
 * What a member knows about the other members: their {@code server.N} lines, their addresses, and which of them get a link. Begin with
 * {@code PeerAdmission}.
 */
package io.pinfold.server.engine.members;
