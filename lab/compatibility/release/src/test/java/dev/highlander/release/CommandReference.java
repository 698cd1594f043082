package dev.highlander.release;

import dev.highlander.app.Main;
import dev.highlander.image.DistCommand;
import dev.highlander.image.ImageCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The CLI reference, from picocli's model. Its own help would depend on the terminal's width. */
final class CommandReference {
    private static final int MIN_COMMANDS_SHARING = 4;

    private CommandReference() {}

    static Markdown page() {
        Map<String, CommandSpec> commands = new TreeMap<>();
        addSubcommands(commands, "", Main.commandLine().getCommandSpec());
        commands.put("image", new CommandLine(ImageCommand.class).getCommandSpec());
        commands.put("dist", new CommandLine(DistCommand.class).getCommandSpec());

        Markdown page = new Markdown().block("## Commands").table(List.of("command", "purpose"),
                commands.entrySet().stream().filter(command -> !command.getKey().contains(" "))
                        .map(command -> List.of("[`%1$s`](#highlander-%1$s)".formatted(command.getKey()),
                                text(command.getValue().usageMessage().description()).split("(?<=\\.) ", 2)[0]))
                        .toList());
        List<List<String>> shared = sharedOptions(commands.values());
        page.block("## Shared options").block("Each command below lists which of these it takes.")
                .table(List.of("option", "meaning"), shared);
        commands.forEach((name, command) -> describe(page, name, command, shared));
        return page;
    }

    /** The rows that several commands have alike. Of an option with different meanings, only the most common one is shared. */
    private static List<List<String>> sharedOptions(Collection<CommandSpec> commands) {
        List<List<String>> rows = commands.stream().flatMap(command -> options(command).stream()).toList();
        Map<String, List<String>> bySyntax = new TreeMap<>();
        rows.stream().distinct().filter(row -> Collections.frequency(rows, row) >= MIN_COMMANDS_SHARING)
                .sorted(Comparator.comparingInt(row -> Collections.frequency(rows, row)))
                .forEach(row -> bySyntax.put(row.getFirst(), row));
        return List.copyOf(bySyntax.values());
    }

    private static List<List<String>> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                .sorted(Comparator.comparing(OptionSpec::longestName)).map(option -> row(syntax(option), option))
                .toList();
    }

    private static void addSubcommands(Map<String, CommandSpec> commands, String prefix, CommandSpec parent) {
        for (CommandLine sub : parent.subcommands().values()) {
            CommandSpec command = sub.getCommandSpec();
            if (!command.usageMessage().hidden()) {
                commands.put(prefix + command.name(), command);
                addSubcommands(commands, prefix + command.name() + " ", command);
            }
        }
    }

    private static void describe(Markdown page, String name, CommandSpec command, List<List<String>> shared) {
        List<List<String>> rows = new ArrayList<>();
        command.positionalParameters().stream().filter(parameter -> !parameter.hidden())
                .forEach(parameter -> rows.add(row(parameter.paramLabel() + (parameter.isMultiValue() ? "..." : ""),
                        parameter)));
        List<String> sharedNames = new ArrayList<>();
        for (List<String> option : options(command)) {
            if (shared.contains(option)) {
                sharedNames.add(option.getFirst());
            } else {
                rows.add(option);
            }
        }
        page.block("#".repeat(name.split(" ", -1).length + 1) + " highlander " + name)
                .block(text(command.usageMessage().description()));
        if (command.aliases().length > 0) {
            page.block("Aliases: " + Markdown.codes(List.of(command.aliases())) + ".");
        }
        page.table(List.of("argument", "meaning"), rows);
        if (!sharedNames.isEmpty()) {
            page.block("[Shared options](#shared-options): " + String.join(", ", sharedNames) + ".");
        }
        String footer = String.join("\n", command.usageMessage().footer()).replace("%n", "\n").replace("%%", "%")
                .strip();
        if (!footer.isEmpty()) {
            page.block("```text\n" + footer + "\n```");
        }
    }

    private static String syntax(OptionSpec option) {
        String names = String.join(", ", option.names());
        if (option.arity().max() == 0) {
            return option.negatable() ? names.replace("--", "--[no-]") : names;
        }
        String value = option.paramLabel() + (option.splitRegex().isEmpty() ? "" : ",...");
        return option.arity().min() == 0 ? names + "[=" + value + "]" : names + " " + value;
    }

    private static List<String> row(String syntax, ArgSpec argument) {
        boolean required = argument.required() && argument.group() == null;
        return List.of(Markdown.code(syntax), text(argument.description()) + (required ? " Required." : ""));
    }

    private static String text(String[] lines) {
        return Markdown.prose(String.join(" ", Stream.of(lines).map(line -> line.replace("%n", " ")).toList())
                .replace("%%", "%"));
    }
}
