package io.pinfold.move;

import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;
import io.pinfold.server.learner.OldEnsemble;
import io.pinfold.server.migration.ZooKeeperDirectory;
import io.pinfold.server.migration.ZooKeeperState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds out whether the data directories of some ZooKeeper servers have all that their ensemble decided. Stateless. */
public final class ServerDirectories {
    private static final String LATEST = "whether another server has later changes";

    private ServerDirectories() {}

    /**
     * {@return whether no other server can have later changes}
     *
     * @param dataDir of a server that has stopped
     * @param logDir its {@code dataLogDir}, or the same
     * @param others where other servers have their logs, or copies
     * @throws IOException if something cannot be read
     */
    public static Verdict compare(Path dataDir, Path logDir, List<Path> others) throws IOException {
        Checklist checks = new Checklist(LATEST);
        ZooKeeperDirectory own = ZooKeeperDirectory.at(dataDir, logDir);
        if (!own.isOfEnsemble()) {
            checks.good(LATEST);
            return checks.verdict();
        }
        ZooKeeperState state = own.read(moved -> {});
        Set<String> servers = new HashSet<>(Set.of(own.server()));
        for (Path path : others) {
            ZooKeeperDirectory other = ZooKeeperDirectory.at(path, path);
            servers.add(other.server());
            String later = other.lastChange()
                    .either(zxid -> zxid > state.zxid() ? path + " has later changes; import it" : "", reason -> {
                        checks.unknown(LATEST, reason);
                        return "";
                    });
            if (!later.isEmpty()) {
                checks.bad(LATEST, later);
            }
        }
        checkMajority(servers, voters(state), checks, LATEST);
        return checks.verdict();
    }

    /** {@return the numbers of the servers that voted; empty if the files do not tell} */
    static Set<String> voters(ZooKeeperState state) {
        try {
            return OldEnsemble.of(state.members()).voters().stream()
                    .map(String::valueOf)
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            return Set.of(); // whoever needs a majority gets none
        }
    }

    /**
     * Answers a check that needs a majority: each change that was decided is there, and a minority may lack it.
     *
     * @param servers whose directories were read, as {@link ZooKeeperDirectory#server} names them
     */
    static void checkMajority(Set<String> servers, Set<String> voters, Checklist checks, String check) {
        long compared = servers.stream()
                .filter(voters::contains)
                .count(); // the others are observers, or may be the same server
        if (voters.isEmpty()) {
            checks.unknown(check, "the files do not record the number of voting servers");
        } else if (compared <= voters.size() / 2) {
            checks.unknown(
                    check,
                    "give the directories of " + (voters.size() / 2 + 1) + " of the " + voters.size()
                            + " servers that are voters, each with its myid file");
        } else {
            checks.good(check);
        }
    }
}
