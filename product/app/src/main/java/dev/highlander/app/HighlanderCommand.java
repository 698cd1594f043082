package dev.highlander.app;

import dev.highlander.app.cli.Version;
import dev.highlander.app.controller.ControllerCommand;
import dev.highlander.app.controller.EpochCommand;
import dev.highlander.app.controller.notify.NotifyCommand;
import dev.highlander.app.doctor.DoctorCommand;
import dev.highlander.app.guard.DrillCommand;
import dev.highlander.app.guard.InjectCommand;
import dev.highlander.app.guard.LockCommand;
import dev.highlander.app.guard.UninjectCommand;
import dev.highlander.app.importer.ImportCommand;
import dev.highlander.app.operate.DescribeCommand;
import dev.highlander.app.operate.EventsCommand;
import dev.highlander.app.operate.HistoryCommand;
import dev.highlander.app.operate.LeaderCommand;
import dev.highlander.app.operate.LogsCommand;
import dev.highlander.app.operate.OrderCommand;
import dev.highlander.app.operate.PauseCommand;
import dev.highlander.app.operate.PodsCommand;
import dev.highlander.app.operate.RunsCommand;
import dev.highlander.app.operate.ServersCommand;
import dev.highlander.app.operate.SignalCommand;
import dev.highlander.app.operate.StatusCommand;
import dev.highlander.app.operate.StepDownCommand;
import dev.highlander.app.operate.SwitchoverCommand;
import dev.highlander.app.operate.WorkloadsCommand;
import dev.highlander.app.raft.RaftCommand;
import dev.highlander.app.shards.ShardsCommand;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Spec;

/** The root of all commands. */
@Command(name = "highlander", mixinStandardHelpOptions = true, versionProvider = Version.class, description = "Runs cron jobs, workers and services with exactly one owner.", footer = {
    "", "Examples:",
    "  highlander up --config jobs.yaml           runs the file's jobs and workers on this machine",
    "  highlander import --host crontab.txt       converts a crontab to such a file",
    "  highlander validate jobs.yaml              checks the file, and prints each job's next times",
    "  highlander run backup --wait               starts a job now, and shows its output",
    "  highlander runs                            lists the runs of all jobs, with their results",
    "  highlander logs backup                     prints the output of a job's last run",
    "  highlander controller --config my.yaml     runs the controller for a Kubernetes cluster",
    "  highlander inject -f app.yaml --only db    adds the guard to a manifest, for failover", "",
    "\"highlander COMMAND --help\" shows the details."})
final class HighlanderCommand implements Runnable {
    private static final List<Class<?>> PRODUCT = List.of(ControllerCommand.class,
            StatusCommand.class, WorkloadsCommand.class, DescribeCommand.class, EventsCommand.class, PodsCommand.class,
            ServersCommand.class,
            LeaderCommand.class, HistoryCommand.class,
            OrderCommand.Suspend.class, OrderCommand.Resume.class, OrderCommand.Restart.class, SignalCommand.class,
            OrderCommand.Run.class,
            OrderCommand.Stop.class, RunsCommand.class,
            PauseCommand.Pause.class, PauseCommand.Unpause.class,
            NotifyCommand.class,
            SwitchoverCommand.class, DrillCommand.class, LockCommand.class, InjectCommand.class, UninjectCommand.class,
            LogsCommand.class, StepDownCommand.class,
            EpochCommand.class, RaftCommand.class, ValidateCommand.class, DoctorCommand.class, ShardsCommand.class,
            ImportCommand.class, VersionCommand.class);
    /** These commands inspect the others, so they need all of them registered. */
    private static final List<Class<?>> NEED_ALL_COMMANDS = List.of(CompletionCommand.class, HelpCommand.class);
    /** The help lists it first where it is installed. */
    private static final String QUICK_START = "up";
    private static final Set<String> OWN_OPTIONS = Set.of("--", "--help", "--version");

    @Spec
    CommandSpec spec;

    /**
     * Returns the root with only the command that the arguments name, or with all if they name none. Introspecting
     * every command's options would take longer than many commands run.
     */
    static CommandLine with(List<CommandGroup> groups, String... arguments) {
        CommandLine root = new CommandLine(new HighlanderCommand());
        List<Class<?>> installed = Stream
                .concat(PRODUCT.stream(), groups.stream().flatMap(group -> group.commands().stream()))
                .sorted(Comparator.comparing(command -> !name(command).equals(QUICK_START))).toList();
        Optional<Class<?>> named = named(installed, arguments);
        if (named.isPresent()) {
            return root.addSubcommand(named.get());
        }
        installed.forEach(root::addSubcommand);
        NEED_ALL_COMMANDS.forEach(root::addSubcommand);
        UsageMessageSpec usage = root.getCommandSpec().usageMessage();
        usage.commandListHeading("").sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new GroupedHelp());
        for (String name : AbsentCommands.names()) {
            if (!root.getSubcommands().containsKey(name)) {
                root.addSubcommand(AbsentCommands.standIn(name));
                usage.footer(Stream.of(usage.footer()).filter(line -> !line.startsWith("  highlander " + name + " "))
                        .toArray(String[]::new));
            }
        }
        return root;
    }

    /** The one of these commands that the first argument names. */
    static Optional<Class<?>> named(List<Class<?>> commands, String... arguments) {
        return commands.stream().filter(command -> arguments.length > 0 && name(command).equals(arguments[0]))
                .findFirst();
    }

    /** Whether a word names a command, installed or not. */
    static boolean isCommand(List<CommandGroup> groups, String word) {
        return AbsentCommands.names().contains(word) || named(
                Stream.concat(PRODUCT.stream(), groups.stream().flatMap(group -> group.commands().stream())).toList(),
                word).isPresent();
    }

    private static String name(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    /** Options without a command are those of {@code controller}: the Go controller has no commands. */
    static String[] withDefaultCommand(String... arguments) {
        return arguments.length > 0 && arguments[0].startsWith("--") && !OWN_OPTIONS.contains(arguments[0])
                ? Stream.concat(Stream.of("controller"), Stream.of(arguments)).toArray(String[]::new)
                : arguments;
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
