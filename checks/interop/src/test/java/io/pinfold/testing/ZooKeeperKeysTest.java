package io.pinfold.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual has every system property that the classes of ZooKeeper's server name. */
@Tag("slow")
class ZooKeeperKeysTest {
    private static final Pattern PROPERTY =
            Pattern.compile("(?<![\\w./])zookeeper\\.([\\w-]+(\\.[\\w-]+)*)(?![\\w./-])");
    /** For ZooKeeper's own tests, for clients, and for its start script. */
    private static final Set<String> NO_KEYS = Set.of(
            "configuration",
            "controllerPort",
            "jmx.log4j.disable",
            "jmx.log4j.mbean",
            "kinit",
            "test.allowDiscontinuousProposals",
            "testingonly.initialZxid");

    @Test
    void manualHasEverySystemPropertyOfTheServer() throws Exception {
        String page = Files.readString(Path.of("../../docs/operations/zookeeper-keys.md"));
        Set<String> missing = new TreeSet<>(properties());
        assertTrue(missing.size() > 100, missing.toString());

        missing.removeIf(key -> NO_KEYS.contains(key) || page.contains("`" + key + "`"));

        assertEquals(Set.of(), missing);
    }

    private static Set<String> properties() throws Exception {
        Path released = Path.of(ZooKeeperServer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Set<String> found = new TreeSet<>();
        try (JarFile jar = new JarFile(released.toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().matches("org/apache/zookeeper/(server|common|audit)/.*\\.class")) {
                    PROPERTY.matcher(text(jar, entry))
                            .results()
                            .forEach(name ->
                                    found.add(name.group(1).replaceFirst("^authProvider\\..*", "authProvider.N")));
                }
            }
        }
        return found;
    }

    private static String text(JarFile jar, JarEntry entry) throws IOException {
        try (InputStream in = jar.getInputStream(entry)) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }
}
