package io.pinfold.server.consensus;

/** A kind of warning for operators; the warning itself is a sentence. */
public enum ClusterWarning {
    /** The leader's disk is so much slower than those of the others that it hands over. */
    DISK_BEHIND,
    /** This member lags so far behind the committed writes that it sends its clients away. */
    FALLEN_BEHIND,

    /** This member has joined, with an empty data directory, an ensemble that has data. */
    JOINED_EMPTY,

    /** The data directory lacks entries that this member once acknowledged. */
    DIRECTORY_OLDER,
    /** There has been no leader for some time, and why. */
    NOBODY_LEADS,
    /** The configuration file of this member lists other members than those that are agreed on. */
    CONFIGURATION_DIFFERS,
    /** This leader begins to change the members, because the configuration files list others. */
    MEMBERS_CHANGING,
    /** This leader keeps the stored address of a member, because the one in the configuration files does not work. */
    ADDRESS_UNUSABLE
}
