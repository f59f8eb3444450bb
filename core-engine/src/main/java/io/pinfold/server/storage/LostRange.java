package io.pinfold.server.storage;

/**
 * Entries that were durable on a member and are unreadable now. They may have been acknowledged, so the member must remember them
 * until its peers have sent them again. Immutable.
 *
 * @param fromZxid the first entry that is missing, as well as it can be told
 * @param neededZxid the highest zxid of which there is evidence that it was durable; with that the log is whole again
 */
public record LostRange(long fromZxid, long neededZxid) {}
