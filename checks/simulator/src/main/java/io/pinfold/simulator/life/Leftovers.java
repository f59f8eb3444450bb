package io.pinfold.simulator.life;

import io.pinfold.testing.sim.oracle.CommittedZnode;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * Compares what is left each night, when everything but the clients is closed, with the first night. Confined to the programs of the
 * simulation.
 */
final class Leftovers {
    /** A few more objects than before are no leak: each day has other troubles. */
    private static final int SLACK = 40;

    private static final String IDS = "[0-9a-f]{8}-[0-9a-f-]{27}|[0-9]+";
    /** The number and class of objects of the client and the recipes. The checkers of the simulation remember requests and replies. */
    private static final Pattern OBJECTS = Pattern.compile(
            ":\\s+([0-9]+)\\s+[0-9]+\\s+(io[.]pinfold[.](?:client|framework|internal|locks|election|queue|groups|config)[.]\\S+)");

    private final LifeWorld world;
    private @Nullable Map<String, Integer> firstObjects;
    private @Nullable Map<String, Integer> firstZnodes;
    private int firstWatches;

    Leftovers(LifeWorld world) {
        this.world = world;
    }

    /** @param znodes all of the application */
    void look(Map<String, CommittedZnode> znodes) {
        Map<String, Integer> kinds = new TreeMap<>();
        znodes.forEach((path, znode) -> {
            world.require("What is closed leaves no ephemeral znode", znode.owner() == 0, () -> path);
            kinds.merge(path.replaceAll(IDS, "#"), 1, Integer::sum);
        });
        Map<String, Integer> objects = objects();
        int watches = world.cluster().view().watches();
        if (firstObjects == null || firstZnodes == null) {
            firstObjects = objects;
            firstZnodes = kinds;
            firstWatches = watches;
        }
        compare("What is closed leaves no znodes", firstZnodes, kinds);
        compare("What is closed leaves no objects", firstObjects, objects);
        world.require(
                "What is closed leaves no watches",
                watches <= firstWatches + SLACK,
                () -> watches + " after " + firstWatches);
        world.say("at night there are " + watches + " watches, znodes " + kinds);
    }

    private void compare(String promise, Map<String, Integer> before, Map<String, Integer> now) {
        Map<String, String> more = new TreeMap<>();
        now.forEach((kind, count) -> {
            int first = before.getOrDefault(kind, 0);
            if (count > first + SLACK) {
                more.put(kind, first + " -> " + count);
            }
        });
        world.require(promise, more.isEmpty(), () -> more);
    }

    /** {@return how many objects of the client and the recipes this process has, by class} */
    private static Map<String, Integer> objects() {
        Map<String, Integer> counts = new HashMap<>();
        try {
            String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
            for (Matcher line = OBJECTS.matcher(histogram); line.find(); ) {
                String type = line.group(2).replaceAll("[$][$]Lambda.*", " lambda");
                counts.merge(type, Integer.parseInt(line.group(1)), Integer::sum);
            }
        } catch (JMException e) {
            throw new IllegalStateException("This Java does not count its objects", e);
        }
        return counts;
    }
}
