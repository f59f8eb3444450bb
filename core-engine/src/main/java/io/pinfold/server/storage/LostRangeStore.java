package io.pinfold.server.storage;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what follows when durable entries are lost: an operator has accepted it, or peers replace them, or the start is refused.
 * The record of a loss is durable before the log continues without the entries, so the loss is known after any crash and restart.
 * Confined to the thread that opens the storage, and then to the disk thread; other threads may read the range.
 *
 * @param hasPeers whether peers may have the lost entries
 */
record LostRangeStore(Directory directory, MetadataFiles files, boolean hasPeers) {
    private static final Logger LOG = LoggerFactory.getLogger(LostRangeStore.class);

    /** {@return what is missing, null when nothing is} */
    @Nullable
    LostRange lostRange() {
        return files.lostRange();
    }

    /** {@return whether the operator has agreed to lose everything from this zxid on} */
    boolean isAccepted(long zxid) throws IOException {
        String name = FileNames.acceptLoss(zxid);
        boolean accepted = directory.has(name);
        if (accepted) {
            LOG.warn("loss-accepted dir={} from={} file={}", directory.location(), FileNames.zxid(zxid), name);
        }
        return accepted;
    }

    /** The log continues without the entries that the operator gave up. The agreement must not cover a later loss. */
    void deleteAcceptance(long zxid) throws IOException {
        directory.delete(FileNames.acceptLoss(zxid));
    }

    static String howToGoOn(long zxid) {
        return "restore the directory from a backup, or discard everything from " + FileNames.zxid(zxid)
                + " on by creating an empty file " + FileNames.acceptLoss(zxid)
                + " in that directory and starting again";
    }

    /**
     * A record that was durable cannot be read. Records the loss, or refuses the start of a server without peers.
     *
     * @param damage the file and the place, for messages
     * @param forcedZxid up to here the file was durable
     * @param neededZxid with this entry the log is whole again
     */
    void onDamage(String damage, long fromZxid, long forcedZxid, long neededZxid) throws IOException {
        if (!hasPeers) {
            throw new StorageException(damage + " (transaction " + FileNames.zxid(fromZxid)
                    + ") although everything up to " + FileNames.zxid(forcedZxid)
                    + " was durable, so the log was not truncated; " + howToGoOn(fromZxid));
        }
        recordLoss(fromZxid, neededZxid, damage);
    }

    /** Records that entries are missing, before the log continues without them. */
    void recordLoss(long fromZxid, long neededZxid, String reason) throws IOException {
        LostRange found = new LostRange(fromZxid, Math.max(fromZxid, neededZxid));
        LostRange known = lostRange();
        LostRange both = known == null
                ? found
                : new LostRange(Math.min(known.fromZxid(), fromZxid), Math.max(known.neededZxid(), found.neededZxid()));
        LOG.warn(
                "log-damaged dir={} from={} to={} reason={}; until a leader has sent that again, this member does not"
                        + " lead, and votes only for members that have it",
                directory.location(),
                FileNames.zxid(found.fromZxid()),
                FileNames.zxid(found.neededZxid()),
                reason);
        files.write(files.metadata(), both);
    }

    /** At start: says what is still missing, or gives it up if the operator says so. */
    void checkAtStart(long lastZxid) throws IOException {
        LostRange known = lostRange();
        if (known == null) {
            return;
        }
        String giveUp = FileNames.acceptLoss(known.fromZxid());
        if (directory.has(giveUp)) {
            LOG.warn(
                    "loss-accepted dir={} from={} to={} file={}",
                    directory.location(),
                    FileNames.zxid(known.fromZxid()),
                    FileNames.zxid(known.neededZxid()),
                    giveUp);
            files.write(files.metadata(), null);
            deleteAcceptance(known.fromZxid());
        } else if (lastZxid >= known.neededZxid()) {
            repaired(lastZxid);
        } else if (!hasPeers) {
            throw new StorageException("transactions from " + FileNames.zxid(known.fromZxid()) + " on are missing in "
                    + directory.location() + " although everything up to " + FileNames.zxid(known.neededZxid())
                    + " was durable, and a server without peers cannot get them back; restore the directory from a"
                    + " backup, or discard them by creating an empty file " + giveUp
                    + " in that directory and starting again");
        } else {
            LOG.warn(
                    "log-incomplete dir={} from={} to={} reason=a leader must send this range; if no other member has"
                            + " it, discard it by creating an empty file {} there and starting again",
                    directory.location(),
                    FileNames.zxid(known.fromZxid()),
                    FileNames.zxid(known.neededZxid()),
                    giveUp);
        }
    }

    /** The log is durable up to a zxid, which may be all that was missing. */
    void durable(long zxid) throws IOException {
        LostRange known = lostRange();
        if (known != null && zxid >= known.neededZxid()) {
            repaired(zxid);
        }
    }

    private void repaired(long zxid) throws IOException {
        files.write(files.metadata(), null);
        for (String name : directory.disk.list()) {
            if (FileNames.isSetAside(name)) {
                directory.disk.delete(name);
            }
        }
        directory.force();
        LOG.info("log-repaired dir={} to={}", directory.location(), FileNames.zxid(zxid));
    }
}
