package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.admin.BackupHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The first write of a restore, which fails if the ensemble cannot take the backup. A fencing token is the zxid of a creation, so an
 * ensemble that began anew with a wrong clock would grant old ones again. Confined to one thread.
 */
final class EnsembleProbe {
    private final PinfoldClient client;
    private final RestoreSurvey survey;
    private final RequestLimit limit;
    private String parent = ZnodePath.ROOT;

    EnsembleProbe(PinfoldClient client, RestoreSurvey survey, RequestLimit limit) {
        this.client = client;
        this.survey = survey;
        this.limit = limit;
    }

    void run(BackupHeader header) throws IOException {
        String path = survey.firstMissing();
        if (path == null) {
            return;
        }
        // Not the znode itself: pinfold undo would take this for its last deletion.
        parent = ZnodePath.parent(path);
        while (!limit.fits(probe())) {
            parent = ZnodePath.parent(parent);
        }
        try {
            Retries.run(client, e -> moveUpAfter(e) || Retries.isTransient(e), attempt -> requireNewTokens(header));
        } catch (PinfoldException e) {
            if (e.code() == ErrorCode.UNIMPLEMENTED) {
                throw lacksTimeToLive(e);
            }
            throw e;
        }
    }

    /** Moves the probe up if somebody has deleted the parent, or if that is unfinished and admits no children. {@return whether it did} */
    private boolean moveUpAfter(PinfoldException e) {
        if (parent.equals(ZnodePath.ROOT) || !(Retries.isRace(e) || e.code() == ErrorCode.NO_AUTH)) {
            return false;
        }
        parent = ZnodePath.parent(parent);
        return true;
    }

    private void requireNewTokens(BackupHeader header) throws IOException {
        if (client.multi(probe()).get(0) instanceof OpResult.Created created
                && created.stat() != null
                && created.stat().czxid() <= header.zxid()) {
            throw givesOldTokens(created.stat().czxid(), header);
        }
    }

    private List<Op> probe() {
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
