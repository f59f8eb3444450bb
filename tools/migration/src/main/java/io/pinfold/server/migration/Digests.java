package io.pinfold.server.migration;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Compares the digests in the files with the tree. A snapshot is taken while the tree changes, so the comparing begins where it
 * was complete. ZooKeeper itself writes wrong ones in some cases, so they prove what is right, but not what is damaged. Confined
 * to one owner.
 */
final class Digests {
    private final long fromZxid;
    private final long atFrom;
    private long checked;
    private long different;
    private long firstDifferent;
    private boolean lastAgrees;

    Digests(ZooKeeperSnapshot.Read start) {
        this.fromZxid = start.digestZxid();
        this.atFrom = start.digest();
    }

    /** Compares, if there is something to compare with. */
    void check(ZooKeeperTree tree, @Nullable Long logged) {
        Long wanted = tree.lastZxid() == fromZxid && fromZxid != 0 ? Long.valueOf(atFrom) : logged;
        if (wanted == null || tree.lastZxid() < fromZxid) {
            return;
        }
        checked++;
        lastAgrees = wanted == tree.digest();
        if (!lastAgrees) {
            firstDifferent = different == 0 ? tree.lastZxid() : firstDifferent;
            different++;
        }
    }

    long checked() {
        return checked;
    }

    /** {@return whether the data are those of ZooKeeper after the last change} */
    boolean isLastRight() {
        return lastAgrees;
    }

    /** {@return a sentence for an operator if a digest differs; otherwise nothing} */
    List<String> warnings() {
        if (different == 0) {
            return List.of();
        }
        String end = lastAgrees
                ? "The last digest is correct, so the data is complete"
                : "Check that no log file of ZooKeeper is missing. If none is, ZooKeeper stored wrong digests, and the data is complete";
        return List.of(String.format(
                Locale.ROOT,
                "%,d of %,d digests in ZooKeeper's files do not match the data, the first at zxid 0x%x. %s",
                different,
                checked,
                firstDifferent,
                end));
    }
}
