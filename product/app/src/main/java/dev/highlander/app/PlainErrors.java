package dev.highlander.app;

import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.UserError;
import dev.highlander.reconcile.MissingPermission;
import dev.highlander.resources.document.NearestName;
import dev.highlander.workloads.injected.manifest.ManifestException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints errors: a user's mistake as one line, and an internal error with its stack trace. */
final class PlainErrors implements CommandLine.IExecutionExceptionHandler, CommandLine.IParameterExceptionHandler {
    private static final Map<String, String> OTHER_TOOLS_COMMANDS = Map.of(
            "start", "\"resume\" starts a suspended workload, and \"run\" starts a cron job's run",
            "list", "\"workloads\" lists the workloads, and \"runs\" the runs");

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
        if (failure instanceof UserError || failure instanceof ManifestException) {
            command.getErr().println(Printable.text("highlander: " + failure.getMessage()));
            return CommandLine.ExitCode.USAGE;
        }
        Optional<MissingPermission> denied = MissingPermission.in(failure);
        if (denied.isPresent()) {
            command.getErr().println("highlander: " + denied.get());
            return CommandLine.ExitCode.USAGE;
        }
        LoggerFactory.getLogger(Main.class).error("command failed command={}", command.getCommandName(), failure);
        command.getErr().println(Printable.text("highlander: " + command.getCommandName() + " failed: " + failure));
        return CommandLine.ExitCode.SOFTWARE;
    }

    @Override
    public int handleParseException(ParameterException mistake, String[] arguments) {
        CommandSpec command = mistake.getCommandLine().getCommandSpec();
        String what = mistake instanceof UnmatchedArgumentException unmatched && !unmatched.getUnmatched().isEmpty()
                ? unknown(unmatched.getUnmatched().getFirst(), command)
                : String.valueOf(mistake.getMessage());
        command.commandLine().getErr().println(command.qualifiedName() + ": " + what + "; \"" + command.qualifiedName()
                + " --help\" shows the usage");
        return CommandLine.ExitCode.USAGE;
    }

    private static String unknown(String argument, CommandSpec command) {
        boolean option = argument.startsWith("-");
        String name = option && argument.contains("=") ? argument.substring(0, argument.indexOf('=')) : argument;
        List<String> known = new ArrayList<>();
        if (option) {
            command.options().stream().filter(each -> !each.hidden()).forEach(each -> known.addAll(List.of(each
                    .names())));
        } else {
            known.addAll(command.subcommands().keySet());
        }
        if (command.parent() == null && OTHER_TOOLS_COMMANDS.containsKey(name)) {
            return "unknown command " + name + " (" + OTHER_TOOLS_COMMANDS.get(name) + ")";
        }
        return "unknown " + (option ? "option " : known.isEmpty() ? "argument " : "command ") + name
                + NearestName.of(name, known).map(meant -> " (did you mean " + meant + "?)").orElse("");
    }
}
