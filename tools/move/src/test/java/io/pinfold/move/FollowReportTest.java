package io.pinfold.move;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class FollowReportTest {
    @Test
    void everyFactHasALine() throws IOException {
        FollowReport report = FollowReport.of("""
                {"member":1,"ready":false,"obstacle":"","leader":"zk2:2888","epoch":31,"zxid":"0x1f0004a2c1","behindMillis":2,\
                "since":"2026-12-09T14:02:11Z","identical":18204551,"wrongDigests":2,"differences":["/data/a.txt"],"comparedZxid":"0x1f0004a100",\
                "comparedZnodes":1204118,"comparedDifference":"","blocking":["server 3 has localSessionsEnabled=true"]}""");

        assertFalse(report.isReady());
        assertEquals("""
                following  zk2:2888 (epoch 31), zxid 0x1f0004a2c1, 2 ms behind
                identical  after each of 18,204,551 changes since 2026-12-09 14:02:11 UTC
                digests    2 wrong ones came from ZooKeeper, each before a right one
                different  see /data/a.txt
                ACLs       identical at 0x1f0004a100 (second snapshot, 1,204,118 znodes)
                blocking   server 3 has localSessionsEnabled=true
                """, report.toText());
    }

    @Test
    void copyThatIsBehindIsNotReady() throws IOException {
        String status = "{\"ready\":%b,\"obstacle\":\"\",\"identical\":1,\"since\":\"\",\"behindMillis\":%d}";

        assertTrue(FollowReport.of(status.formatted(true, 1_000)).isReady());
        FollowReport late = FollowReport.of(status.formatted(false, 60_000));
        assertFalse(late.isReady());
        assertTrue(late.toText().contains("behind     changes wait"), late.toText());
    }

    @Test
    void serverWithoutAConnectionSaysWhy() throws IOException {
        FollowReport report = FollowReport.of(
                "{\"ready\":false,\"obstacle\":\"no leader\",\"identical\":0,\"since\":\"2026-12-09T14:02:11Z\"}");

        assertEquals("""
                waiting    no leader
                unknown    no change has been compared since 2026-12-09 14:02:11 UTC
                ACLs       not compared yet
                """, report.toText());
    }
}
