package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The first write of a restore, which fails if the ensemble cannot take the backup. A fencing token is the zxid of a creation, so an
 * ensemble that began anew with a wrong clock would grant old ones again. Confined to one thread.
 */
record EnsembleProbe(PinfoldClient client, RestoreSurvey survey, RequestLimit limit) {
    void run(BackupHeader header) throws IOException {
        String path = survey.firstMissing();
        if (path == null) {
            return;
        }
        // Not the znode itself: pinfold undo would take this for its last deletion.
        String parent = ZnodePath.parent(path);
        while (!limit.fits(probeBelow(parent))) {
            parent = ZnodePath.parent(parent);
        }
        List<OpResult> results = null;
        for (int attempt = 1; results == null; attempt++) {
            try {
                results = client.multi(probeBelow(parent));
            } catch (PinfoldException e) {
                if (e.code() == ErrorCode.UNIMPLEMENTED) {
                    throw lacksTimeToLive(e);
                }
                // Somebody has deleted the parent, or it is unfinished and admits no children yet.
                boolean goesUp = (SubtreeRestore.RACES.contains(e.code()) || e.code() == ErrorCode.NO_AUTH)
                        && !parent.equals(ZnodePath.ROOT);
                if (attempt == SubtreeRestore.ATTEMPTS || !(goesUp || SubtreeRestore.isPassing(e))) {
                    throw e;
                }
                parent = goesUp ? ZnodePath.parent(parent) : parent;
                client.awaitConnected(SubtreeRestore.LONGEST_OUTAGE);
            }
        }
        if (results.get(0) instanceof OpResult.Created created
                && created.stat() != null
                && created.stat().czxid() <= header.zxid()) {
            throw givesOldTokens(created.stat().czxid(), header);
        }
    }

    private List<Op> probeBelow(String parent) {
        String probe = ZnodePath.child(parent, SequenceCounter.COUNTED);
        List<Op> ops = new ArrayList<>(SequenceCounter.stepWith(probe));
        if (survey.lacksTimeToLive()) {
            ops.add(new Op.Create(probe, null, Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL, 1));
            ops.add(Op.delete(probe));
        }
        return ops;
    }

    static IOException lacksTimeToLive(PinfoldException cause) {
        return new IOException(
                "nothing was restored: znodes with a time to live need extendedTypesEnabled=true on the servers",
                cause);
    }

    static IOException givesOldTokens(long zxid, BackupHeader header) {
        return new IOException(String.format(
                "nothing was restored: this ensemble is at zxid 0x%x, before 0x%x of the backup, so locks would issue"
                        + " old fencing tokens again; restart its leader, whose zxids depend on the time of its election. If that"
                        + " does not help, correct the clocks of the servers, and start them with empty directories",
                zxid, header.zxid()));
    }
}
