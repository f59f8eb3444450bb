/**
 * The pinfold command.
 *
 * <h2>Reading the implementation</h2>
 *
 * <dl>
 *   <dt>All commands: begin with {@code Main}
 *   <dd>It registers the classes whose names end in Command. {@code ServerOptions} and {@code SecurityOptions} connect them, and
 *       {@code Failure} turns their exceptions into messages and exit codes. The modules shell, backup, move and bench have further
 *       commands.
 *   <dt>Servers: begin with {@code ServerCommand}
 *   <dd>{@code EnsembleCommand} starts several servers with the options of {@code ServerJvm}, and {@code RehearsalCommand} trains
 *       the AOT cache.
 *   <dt>Commands under a lease: begin with {@code LeasedCommandRunner}
 *   <dd>It runs a {@code Child} for {@code LockCommand} and {@code ElectCommand}. {@code RunMark} identifies its processes,
 *       {@code SignalRelay} handles signals, and {@code OrphanGuard} ends the processes if this one is killed.
 *   <dt>Publishing: begin with {@code PublishCommand}
 *   <dd>{@code PropertiesFile} and {@code SettingChanges} read the input, and {@code PublishPlan} builds the transaction.
 *   <dt>Queues: begin with {@code QueueCommands}
 *   <dd>Each of them is a {@code QueueSubcommand}.
 *   <dt>Logging: begin with {@code LoggingConfigurator}
 *   <dd>{@code BackgroundLog} keeps a server's log from blocking it.
 * </dl>
 */
@NullMarked
package io.pinfold.cli;

import org.jspecify.annotations.NullMarked;
