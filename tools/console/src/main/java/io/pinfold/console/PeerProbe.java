package io.pinfold.console;

import io.pinfold.client.net.FourLetterClient;
import io.pinfold.server.consensus.ClusterMember;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Asks the other members how they are. */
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

    PeerProbe(Executor blocking) {
        this.blocking = blocking;
    }

    /** {@return what each says, by number; nothing if it does not answer soon} */
    Map<Integer, CompletableFuture<Map<String, String>>> ask(List<ClusterMember> members) {
        Map<Integer, CompletableFuture<Map<String, String>>> answers = new HashMap<>();
        for (ClusterMember member : members) {
            answers.put(member.id(), CompletableFuture.supplyAsync(() -> ask(member), blocking));
        }
        return answers;
    }

    private static Map<String, String> ask(ClusterMember member) {
        if (member.clientPort() == 0) {
            return Map.of(); // it listens to clients with TLS only, or does not say where
        }
        String host = member.clientHost().isEmpty() ? member.host() : member.clientHost();
        try {
            Map<String, String> shown = new HashMap<>();
            FourLetterClient.ask(new InetSocketAddress(host, member.clientPort()), PATIENCE_MILLIS, "srvr", "load")
                    .forEach((name, value) -> {
                        if (SHOWN.containsKey(name)) {
                            shown.put(SHOWN.get(name), value.replaceFirst("^0x", ""));
                        }
                    });
            return shown;
        } catch (IOException e) {
            return Map.of(); // the page shows no numbers of this member
        }
    }
}
