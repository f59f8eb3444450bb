package io.pinfold.evidence;

/**
 * The words that members and commands recognize in the reports of other members. These can run another release, so the words are a
 * protocol and must not change. Stateless.
 */
public final class MemberPhrases {
    /** The whole obstacle of a member that drains its clients. */
    public static final String STOPPING = "this member is stopping";

    /** The beginning of the obstacle of a removed member. */
    public static final String REMOVED = "this member was removed from the ensemble";

    /** A part of the obstacle of a member whose data directory is new or empty. */
    public static final String DATA_DIRECTORY = "the data directory of this member is";

    /** A part of each sentence about a check of the tree that a member could not make. */
    public static final String TREE = "locks, queues and quotas";

    private MemberPhrases() {}

    /** {@return the beginning of each sentence about a check that this member could not make} */
    public static String about(int member) {
        return "Member " + member + " ";
    }
}
