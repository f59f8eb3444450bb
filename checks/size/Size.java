import com.sun.jdi.Bootstrap;
import com.sun.jdi.Location;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.LaunchingConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.MethodEntryEvent;
import com.sun.jdi.event.VMDisconnectEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import com.sun.jdi.request.MethodEntryRequest;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Shows how large the code is, and how long the way of a write through the server and of a lock through the client: the types and frames
 * on the stacks where the way ends, which are the disk, the tree and the socket, or the socket and the caller. It watches a program
 * with a debugger. See checks/size/run.
 */
public class Size {
    /** The modules may grow by 2 % over the lines that they had at commit 7d469975. Beyond that, new code has to displace old code. */
    private static final int MAX_LINES = 64_717 * 102 / 100;

    private static final List<String> MODULES = List.of(
            "core-client",
            "core-engine",
            "core-migration",
            "core-server",
            "recipes-locks",
            "recipes-election",
            "recipes-queue",
            "recipes-config",
            "recipes-groups");
    private static final int ROUNDS = 5;
    /** Where each way ends, as type and method. */
    private static final Map<String, String> ENDS = Map.of(
            "write", "(SegmentWriter|DataTree)\\.(append|write|apply)|ClientSocket\\..*",
            "lock", "NettyConnection\\.(send|write|flush)|PendingAcquire\\.grant");

    public static void main(String[] args) throws Exception {
        if (args.length > 0 && args[0].equals("work")) {
            work();
            return;
        }
        int lines = countLines(Path.of(args[0]));
        if (lines > MAX_LINES) {
            System.err.printf(Locale.ROOT, "The modules have %,d lines more than the maximum.%n", lines - MAX_LINES);
            System.exit(1);
        }
        watch();
    }

    /** The program that is watched. */
    private static void work() throws Exception {
        Path data = Files.createTempDirectory("size");
        try (PinfoldServer server = PinfoldServer.start(
                        ServerConfig.standalone().withClientPort(0).withDataDir(data));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/written", null);
            DistributedLock lock = DistributedLock.at(client, "/lock");
            lock.acquire().close();
            for (int i = 0; i < ROUNDS; i++) {
                begin("write");
                client.set("/written", new byte[100]);
                end();
                begin("lock");
                Lease lease = lock.acquire();
                end();
                lease.close();
            }
        }
        try (Stream<Path> files = Files.walk(data)) {
            files.sorted((a, b) -> b.compareTo(a)).forEach(file -> file.toFile().delete());
        }
    }

    /** The debugger stops here. */
    private static void begin(String what) {}

    private static void end() {}

    private static void watch() throws Exception {
        LaunchingConnector launcher = Bootstrap.virtualMachineManager().defaultConnector();
        Map<String, Connector.Argument> arguments = launcher.defaultArguments();
        arguments.get("main").setValue("Size work");
        arguments.get("options").setValue("-cp \"" + System.getProperty("java.class.path") + "\"");
        VirtualMachine program = launcher.launch(arguments);
        ClassPrepareRequest prepared = program.eventRequestManager().createClassPrepareRequest();
        prepared.addClassFilter("Size");
        prepared.enable();
        MethodEntryRequest entries = program.eventRequestManager().createMethodEntryRequest();
        entries.addClassFilter("io.pinfold.*");

        Map<String, Map<String, List<String>>> ways = new TreeMap<>();
        String way = "";
        while (true) {
            EventSet events = program.eventQueue().remove();
            for (Event event : events) {
                if (event instanceof VMDisconnectEvent) {
                    ways.forEach(Size::print);
                    return;
                } else if (event instanceof ClassPrepareEvent loaded) {
                    for (String method : List.of("begin", "end")) {
                        program.eventRequestManager()
                                .createBreakpointRequest(
                                        loaded.referenceType().methodsByName(method).get(0).location())
                                .enable();
                    }
                } else if (event instanceof BreakpointEvent stop && stop.location().method().name().equals("begin")) {
                    way = stop.thread().frame(0).getArgumentValues().get(0).toString().replace("\"", "");
                    entries.enable();
                } else if (event instanceof BreakpointEvent) {
                    entries.disable();
                } else if (event instanceof MethodEntryEvent entry) {
                    String method = type(entry.location()) + "." + entry.method().name();
                    if (method.matches(ENDS.get(way))) {
                        List<String> stack = entry.thread().frames().stream()
                                .filter(frame -> frame.location().declaringType().name().startsWith("io.pinfold.")
                                        && frame.location().lineNumber() > 0) // others are glue that Java makes
                                .map(frame -> type(frame.location()))
                                .toList();
                        ways.computeIfAbsent(way, any -> new TreeMap<>())
                                .merge(method, stack, (one, other) -> one.size() <= other.size() ? one : other);
                    }
                }
            }
            events.resume();
        }
    }

    private static String type(Location location) {
        return location.declaringType().name().replaceAll(".*\\.|\\$.*", "");
    }

    private static void print(String way, Map<String, List<String>> stacks) {
        Set<String> types = new TreeSet<>();
        stacks.values().forEach(types::addAll);
        System.out.printf(Locale.ROOT, "%s: %d types on the stacks%n", way, types.size());
        stacks.forEach((end, stack) -> System.out.printf(Locale.ROOT, "  %3d frames to %s%n", stack.size(), end));
        System.out.println("  " + String.join(" ", types));
    }

    /** Counts lines with code, without comments and empty ones. */
    private static int countLines(Path root) throws IOException {
        int all = 0;
        for (String module : MODULES) {
            Path sources = root.resolve(module + "/src/main/java");
            int lines = 0;
            List<Path> files = new ArrayList<>();
            if (Files.exists(sources)) {
                try (Stream<Path> found = Files.walk(sources)) {
                    found.filter(file -> file.toString().endsWith(".java")).forEach(files::add);
                }
            }
            for (Path file : files) {
                String code = Files.readString(file).replaceAll("(?s)/\\*.*?\\*/", "");
                lines += (int) code.lines()
                        .map(String::trim)
                        .filter(line -> !line.isEmpty() && !line.startsWith("//"))
                        .count();
            }
            System.out.printf(Locale.ROOT, "%-16s %,7d lines in %,4d files%n", module, lines, files.size());
            all += lines;
        }
        System.out.printf(Locale.ROOT, "%-16s %,7d lines; the maximum is %,d%n", "together", all, MAX_LINES);
        return all;
    }
}
