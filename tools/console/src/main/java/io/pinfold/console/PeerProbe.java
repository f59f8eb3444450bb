package io.pinfold.console;

import io.pinfold.client.net.FourLetterClient;
import io.pinfold.console.monitor.Diagnoses;
import io.pinfold.server.consensus.ClusterMember;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Asks the other members for their load at their client ports. For a member that cannot be asked there, such as one that requires TLS,
 * it uses the figures that came with its last health report, which lack the zxid.
 */
final class PeerProbe {
    private static final int PATIENCE_MILLIS = 500;
    /** What the console shows, by what the members call it. */
    private static final Map<String, String> SHOWN = Map.of(
            "Zxid", "zxid",
            "Connections", "connections",
            "Outstanding", "outstanding",
            "Disk p99 ms", "disk",
            "Disk free MB", EnsembleView.FREE,
            "Heap used MB", "heapUsed",
            "Heap limit MB", "heapMost");

    private final Executor blocking;
    private final Diagnoses diagnoses;

    PeerProbe(Executor blocking, Diagnoses diagnoses) {
        this.diagnoses = diagnoses;
        this.blocking = blocking;
    }

    /** {@return what each says, by server ID} */
    Map<Integer, CompletableFuture<Map<String, String>>> ask(List<ClusterMember> members) {
        Map<Integer, CompletableFuture<Map<String, String>>> answers = new HashMap<>();
        for (ClusterMember member : members) {
            answers.put(member.id(), CompletableFuture.supplyAsync(() -> ask(member), blocking));
        }
        return answers;
    }

    private Map<String, String> ask(ClusterMember member) {
        if (member.clientPort() == 0) {
            return diagnoses.figuresOf(member.id()); // it listens to clients with TLS only, or does not say where
        }
        String host = member.clientHost().isEmpty() ? member.host() : member.clientHost();
        try {
            Map<String, String> shown = new HashMap<>(diagnoses.figuresOf(member.id()));
            Map<String, String> facts = FourLetterClient.ask(
                    new InetSocketAddress(host, member.clientPort()), PATIENCE_MILLIS, "srvr", "load");
            if (!facts.getOrDefault("Member", "").equals(Integer.toString(member.id()))) {
                return shown; // a loopback address leads to the member on this machine
            }
            facts.forEach((name, value) -> {
                if (SHOWN.containsKey(name)) {
                    shown.put(SHOWN.get(name), value.replaceFirst("^0x", ""));
                }
            });
            return shown;
        } catch (IOException e) {
            return diagnoses.figuresOf(member.id()); // its client port may be closed to other members
        }
    }
}
