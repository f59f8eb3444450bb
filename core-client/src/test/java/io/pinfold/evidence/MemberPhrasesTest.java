package io.pinfold.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MemberPhrasesTest {
    @Test
    void wordsAreThoseThatReleasedMembersSendAndRecognize() {
        assertEquals("this member is stopping", MemberPhrases.STOPPING);
        assertEquals("this member was removed from the ensemble", MemberPhrases.REMOVED);
        assertEquals("the data directory of this member is", MemberPhrases.DATA_DIRECTORY);
        assertEquals("locks, queues and quotas", MemberPhrases.TREE);
        assertEquals("Member 3 ", MemberPhrases.about(3));
    }
}
