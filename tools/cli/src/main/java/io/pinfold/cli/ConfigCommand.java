package io.pinfold.cli;

import io.pinfold.server.MemberAddress;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.ServerConfig.IgnoredKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold config}: what a configuration means. Confined to the thread that runs it. */
@Command(
        name = "config",
        description = "Validates and explains a configuration file.",
        mixinStandardHelpOptions = true,
        subcommands = ConfigCommand.Check.class)
final class ConfigCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    /** {@return what the keys that have an effect do, by key; a family ends with a dot} */
    static Map<String, String> texts() throws IOException {
        Map<String, String> texts = new LinkedHashMap<>();
        try (InputStream in = Objects.requireNonNull(ConfigCommand.class.getResourceAsStream("keys.txt"));
                BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int space = line.indexOf(' ');
                texts.put(line.substring(0, space), line.substring(space + 1));
            }
        }
        return texts;
    }

    /** {@code pinfold config check}. Confined to the thread that runs it. */
    @Command(
            name = "check",
            description = "Explains each key of a zoo.cfg, and reports errors as the server would.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "The file must be UTF-8, apart from comment lines. Quotes around a value and a comment after it are"
                        + " ignored, except in passwords. Write flags as true or false, but skipACL and forceSync"
                        + " as yes or no. Values that ZooKeeper reads differently than they appear cause a warning.",
                "",
                "A byte-order mark and trailing spaces are ignored in the files with users, identities or"
                        + " the super user's password. Trailing spaces count in the password file of a key store and in the"
                        + " members' shared secret."
            })
    static final class Check implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Parameters(index = "0", paramLabel = "CONFIG", description = "A zoo.cfg file.")
        private Path file = Path.of("");

        @Override
        public Integer call() throws IOException {
            PrintWriter out = spec.commandLine().getOut();
            ServerConfig config = ServerConfig.load(file, System.getProperties());
            Map<String, String> ignored = new TreeMap<>();
            for (IgnoredKey key : config.ignoredKeys()) {
                ignored.put(key.key(), key.reason());
            }
            Map<String, String> texts = texts();
            for (String entry : config.fileText().lines().toList()) {
                String key = entry.substring(0, entry.indexOf('='));
                String reason = ignored.remove(key);
                out.println(entry);
                out.println(reason == null ? "    " + text(key, texts) : "    no effect: " + reason);
            }
            ignored.forEach((property, reason) -> out.println("pinfold: " + property + " has no effect: " + reason));
            if (config.clientsKeptLocal()) {
                out.println("pinfold: clients on other machines are not served, because the file has neither TLS nor"
                        + " pinfold.allowPlaintext=clients");
            }
            for (MemberAddress member : config.members()) {
                if (new InetSocketAddress(member.host(), member.peerPort()).isUnresolved()) {
                    out.println("pinfold: the host " + member.host() + " of server." + member.id()
                            + " cannot be resolved yet; members keep trying until it can");
                }
            }
            PinfoldServer.check(config);
            out.println("pinfold: " + file + " can be used");
            return 0;
        }

        private static String text(String key, Map<String, String> texts) {
            String exact = texts.get(key);
            if (exact != null) {
                return exact;
            }
            for (Map.Entry<String, String> entry : texts.entrySet()) {
                if (entry.getKey().endsWith(".") && key.startsWith(entry.getKey())) {
                    return entry.getValue();
                }
            }
            return "has an effect";
        }
    }
}
