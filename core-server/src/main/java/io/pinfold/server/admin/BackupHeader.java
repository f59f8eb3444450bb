package io.pinfold.server.admin;

/**
 * What a backup is of. Immutable.
 *
 * @param top the root of the subtree that it holds
 * @param zxid the last transaction that it contains; later ones are missing
 * @param timeMillis when it was written, in milliseconds since 1970
 */
public record BackupHeader(String top, long zxid, long timeMillis) {}
