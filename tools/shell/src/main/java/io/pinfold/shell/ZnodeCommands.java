package io.pinfold.shell;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The commands for znodes by name. Stateless. */
public final class ZnodeCommands {
    private static final List<String> ALL = List.of(
            "ls",
            "get",
            "set",
            "create",
            "delete",
            "stat",
            "tree",
            "find",
            "watch",
            "deleteall",
            "getAcl",
            "setAcl",
            "addauth",
            "whoami",
            "sync",
            "getAllChildrenNumber",
            "getEphemerals",
            "addWatch",
            "removewatches",
            "setquota",
            "listquota",
            "delquota",
            "config",
            "reconfig");

    /** The commands that a program has beside its others. */
    private static final List<String> OUTSIDE =
            List.of("ls", "get", "set", "create", "delete", "stat", "tree", "find", "watch");

    private ZnodeCommands() {}

    /** {@return the names of the commands that a program gets by {@link #add}} */
    public static List<String> names() {
        return OUTSIDE;
    }

    /**
     * Adds a command to a program.
     *
     * @param program the program
     * @param name one of {@link #names()}
     * @param options makes the options of a connection
     */
    public static void add(CommandLine program, String name, Supplier<? extends Connector> options) {
        Connector connector = options.get();
        CommandLine command = create(name, new Workspace(connector, false));
        if (command != null) {
            command.getCommandSpec().addMixin("connection", longNames(connector));
            program.addSubcommand(command);
        }
    }

    /** {@return the options of a connection without {@code -s}, which means something else to ZooKeeper's users} */
    static CommandSpec longNames(Connector connector) {
        CommandSpec spec = connector.options();
        OptionSpec servers = spec.findOption("--connect");
        spec.remove(servers);
        return spec.addOption(servers.toBuilder().names("--connect", "-server").build());
    }

    /** {@return the names of all commands} */
    static List<String> all() {
        return ALL;
    }

    /** {@return a new command, or null if there is none with this name} */
    static @Nullable CommandLine create(String name, Workspace workspace) {
        ZnodeCommand made = switch (name) { // a map of constructors would take a tenth of the time of a short command
            case "ls" -> new ListCommand(workspace);
            case "get" -> new GetCommand(workspace);
            case "set" -> new SetCommand(workspace);
            case "create" -> new CreateCommand(workspace);
            case "delete" -> new DeleteCommand(workspace);
            case "stat" -> new StatCommand(workspace);
            case "tree" -> new TreeCommand(workspace);
            case "find" -> new FindCommand(workspace);
            case "watch" -> new WatchCommand(workspace);
            case "deleteall" -> new DeleteAllCommand(workspace);
            case "getAcl" -> new AccessCommands.GetAcl(workspace);
            case "setAcl" -> new AccessCommands.SetAcl(workspace);
            case "addauth" -> new AccessCommands.AddAuth(workspace);
            case "whoami" -> new AccessCommands.WhoAmI(workspace);
            case "sync" -> new ServerCommands.Sync(workspace);
            case "getAllChildrenNumber" -> new ServerCommands.CountDescendants(workspace);
            case "getEphemerals" -> new ServerCommands.Ephemerals(workspace);
            case "addWatch" -> new WatchCommands.AddWatch(workspace);
            case "removewatches" -> new WatchCommands.RemoveWatches(workspace);
            case "setquota" -> new QuotaCommands.SetQuota(workspace);
            case "listquota" -> new QuotaCommands.ListQuota(workspace);
            case "delquota" -> new QuotaCommands.DeleteQuota(workspace);
            case "config" -> new MembershipCommands.Config(workspace);
            case "reconfig" -> new MembershipCommands.Reconfig(workspace);
            default -> null;
        };
        if (made == null) {
            return null;
        }
        CommandLine command = new CommandLine(made.arguments().spec()).setExpandAtFiles(false);
        if (name.equals("set") || name.equals("create")) {
            command.setUnmatchedOptionsArePositionalParams(true); // data such as -5
            command.getCommandSpec().preprocessor(new MistypedOptionCheck());
        }
        return command;
    }
}
