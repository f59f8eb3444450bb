package io.pinfold.server.learner;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.move.TakeoverCaller;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells members of the new ensemble that it began, as long as they do not know: they were down then, or the one that coordinated the
 * takeover died. Remembers the last reason of each that refused; confined to one thread at a time.
 */
public final class TakeoverInvitation implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(TakeoverInvitation.class);

    private final FutureMember self;
    private final TakeoverFile file;
    private final TakeoverCaller caller;
    private final Predicate<ClusterMember> isMissing;
    private final Map<Integer, String> refusals = new ConcurrentHashMap<>();

    /**
     * Tells nobody yet.
     *
     * @param file of this member, which took over
     * @param isMissing whether a member belongs to the ensemble, and there is no link to it
     */
    public TakeoverInvitation(
            FutureMember self, TakeoverFile file, TakeoverCaller caller, Predicate<ClusterMember> isMissing) {
        this.self = self;
        this.file = file;
        this.caller = caller;
        this.isMissing = isMissing;
    }

    /** Tries once. Blocks. */
    @Override
    public void run() {
        TakeoverFile.Founding founding = file.founding();
        for (ClusterMember other : self.others()) {
            if (founding == null || !isMissing.test(other)) {
                continue;
            }
            try (RemoteParticipant server = RemoteParticipant.connect(other, self.membersText(), caller)) {
                server.begin(file.zxid(), founding);
                LOG.info("takeover-told peer={}", other.id());
            } catch (TakeoverRefusedException e) {
                String reason = String.valueOf(e.getMessage());
                if (!reason.equals(refusals.put(other.id(), reason))) {
                    LOG.warn("takeover-incomplete reason={}", reason);
                }
            } catch (IOException e) {
                LOG.debug("takeover-incomplete reason={}", e.getMessage()); // usually a member that is down
            }
        }
    }
}
