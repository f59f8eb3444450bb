/**
 * An ensemble in memory, without threads, sockets and files. Each process of a member rehearses elections in it, so that Java has
 * compiled their code when the first one is needed. The tests of this module use it, too.
 */
package io.pinfold.server.rehearsal;
