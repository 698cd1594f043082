package dev.highlander.app;

import dev.highlander.app.cli.HeapLimit;
import dev.highlander.app.cli.KubectlPlugin;
import dev.highlander.app.cli.Version;
import dev.highlander.cron.internal.TimeZones;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The entry point of the {@code highlander} command. */
public final class Main {
    /** Wide enough that no example is wrapped. */
    private static final int HELP_WIDTH = 110;

    private Main() {}

    /** Runs a command and exits with its code. */
    public static void main(String[] given) {
        DnsCache.shorten();
        TimeZones.useMachineFiles();
        HeapLimit.watchOldGeneration();
        String[] arguments = commandFirst(given);
        groups(arguments).stream().filter(group -> HighlanderCommand.named(group.commands(), arguments).isPresent())
                .forEach(CommandGroup::prepareProcess);
        System.exit(run(arguments));
    }

    /** Runs a command and returns its exit code. */
    static int run(String... arguments) {
        if (arguments.length == 1 && arguments[0].equals(ClientTraining.ARGUMENT)) {
            return ClientTraining.run();
        }
        String[] ordered = commandFirst(arguments);
        String[] complete = KubectlPlugin.isActive() ? ordered : HighlanderCommand.withDefaultCommand(ordered);
        CommandLine commands = commandLine(complete);
        // The words of a locked command are its own, even if one begins with @.
        return commands.setExpandAtFiles(!isLock(complete)).execute(KubectlFlags.behindSubcommands(complete, commands));
    }

    /** All commands, ready to run. */
    public static CommandLine commandLine() {
        return commandLine(new String[0]);
    }

    /** A command line with only the commands that these arguments need. */
    private static CommandLine commandLine(String[] arguments) {
        PlainErrors errors = new PlainErrors();
        CommandLine commands = HighlanderCommand.with(groups(arguments), arguments);
        commands.setExecutionExceptionHandler(errors)
                .setParameterExceptionHandler(errors)
                .setUsageHelpWidth(HELP_WIDTH)
                .setCaseInsensitiveEnumValuesAllowed(true);
        addVersion(commands);
        commands.getSubcommands().values().forEach(Main::transform);
        if (KubectlPlugin.isActive()) {
            nameExamples(commands.setCommandName(KubectlPlugin.command()));
        }
        return commands;
    }

    private static String[] commandFirst(String[] arguments) {
        return KubectlFlags.behindCommand(arguments, word -> HighlanderCommand.isCommand(groups(arguments), word));
    }

    private static boolean isLock(String[] arguments) {
        return arguments.length > 0 && arguments[0].equals("lock");
    }

    /** The installed command groups. {@code lock} needs none, and its class path may lack their libraries. */
    private static List<CommandGroup> groups(String[] arguments) {
        if (isLock(arguments)) {
            return List.of();
        }
        return ServiceLoader.load(CommandGroup.class, Main.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get).toList();
    }

    /** Picocli applies a model transformer only to a command that it has found by annotation. */
    private static void transform(CommandLine command) {
        CommandLine.IModelTransformer transformer = command.getCommandSpec().modelTransformer();
        if (transformer != null) {
            var _ = transformer.transform(command.getCommandSpec());
        }
    }

    private static void nameExamples(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.footer(Stream.of(usage.footer())
                .map(line -> line.replaceFirst("(?<=^  |^\"|\\| )highlander ", KubectlPlugin.command() + " "))
                .toArray(String[]::new));
        command.getSubcommands().values().forEach(Main::nameExamples);
    }

    /** Gives every subcommand the same {@code --version}. */
    private static void addVersion(CommandLine command) {
        command.getCommandSpec().versionProvider(new Version());
        command.getSubcommands().values().forEach(Main::addVersion);
    }
}
