package dev.highlander.release;

import static java.util.Objects.requireNonNull;

import dev.highlander.app.Main;
import dev.highlander.image.DistCommand;
import dev.highlander.image.ImageCommand;
import dev.highlander.lab.BenchCommand;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The CLI reference and the list of benchmarks, from picocli's model. Its own help would depend on the terminal's width. */
final class CommandReference {
    private static final Pattern COMMAND_IN_HELP = Pattern.compile("(?m)^  ([a-z-]+)");
    /** These commands have pages of their own. */
    private static final List<String> DOCUMENTED_ELSEWHERE = List.of("bench", "demo");
    private static final List<OptionGroup> SHARED_OPTIONS = List.of(
            new OptionGroup("Console options", "ConsoleTarget"),
            new OptionGroup("Namespace options", "NamespaceOptions"),
            new OptionGroup("Kind option", "WorkloadChoice"),
            new OptionGroup("Output option", "OutputOptions"),
            new OptionGroup("Wait options", "WaitOptions"),
            new OptionGroup("Controller namespace options", "ControllerNamespace"),
            new OptionGroup("Configuration options", "ConfigOptions"),
            new OptionGroup("Lease store options", "StorageOptions"),
            new OptionGroup("Raft group options", "RaftTarget"),
            new OptionGroup("Shard cluster options", "ClusterTarget"),
            new OptionGroup("Shard wait option", "Progress"),
            new OptionGroup("Component options", "ConnectionOptions"),
            new OptionGroup("Service range option", "ServiceRangeOption"));

    /**
     * Options that several commands take together, and that the page prints once.
     *
     * @param mixin the simple name of the class that declares them; most of those classes are not public
     */
    private record OptionGroup(String heading, String mixin) {
        boolean contains(OptionSpec option) {
            return option.userObject() instanceof Member member
                    && member.getDeclaringClass().getSimpleName().equals(mixin);
        }

        List<List<String>> rowsOf(CommandSpec command) {
            return visibleOptions(command).stream().filter(this::contains).map(CommandReference::row).toList();
        }

        String link() {
            String anchor = heading.toLowerCase(Locale.ROOT).replace(' ', '-');
            return "[" + heading + "](#" + anchor + ")";
        }
    }

    private CommandReference() {}

    static Markdown page() {
        Map<String, CommandSpec> commands = new TreeMap<>();
        addSubcommands(commands, "", Main.commandLine().getCommandSpec());
        commands.put("image", new CommandLine(ImageCommand.class).getCommandSpec());
        commands.put("dist", new CommandLine(DistCommand.class).getCommandSpec());

        Markdown page = new Markdown().block("## Commands").table(List.of("group", "commands"),
                overview(commands.keySet()));
        Map<OptionGroup, List<List<String>>> shared = new LinkedHashMap<>();
        SHARED_OPTIONS.forEach(group -> shared.put(group, mostCommonRows(group, commands.values())));
        commands.forEach((name, command) -> describe(page, name, command, shared));
        page.block("## Shared options");
        shared.forEach((group, rows) -> page.block("### " + group.heading()).table(List.of("option", "meaning"), rows));
        return page;
    }

    /** What each subcommand of {@code bench} measures. Their options are left to {@code --help}. */
    static Markdown benchmarks() {
        Map<String, CommandSpec> benchmarks = new TreeMap<>();
        addSubcommands(benchmarks, "", new CommandLine(BenchCommand.class).getCommandSpec());
        List<List<String>> rows = new ArrayList<>();
        benchmarks.forEach(
                (name, command) -> rows.add(List.of(Markdown.code(name), text(command.usageMessage().description()))));
        return new Markdown().table(List.of("name", "what it does"), rows);
    }

    /** Links to the top-level commands, in the groups of {@code highlander --help}. */
    private static List<List<String>> overview(Set<String> documented) {
        Help help = new Help(Main.commandLine().getCommandSpec(), Help.defaultColorScheme(Help.Ansi.OFF));
        Map<String, IHelpSectionRenderer> sections = help.commandSpec().usageMessage().sectionMap();
        IHelpSectionRenderer commandList = requireNonNull(sections.get(UsageMessageSpec.SECTION_KEY_COMMAND_LIST));
        List<List<String>> rows = new ArrayList<>();
        for (String section : commandList.render(help).strip().split("\\R\\R", -1)) {
            String title = section.substring(0, section.indexOf(':'));
            List<String> names = COMMAND_IN_HELP.matcher(section).results().map(found -> found.group(1))
                    .filter(documented::contains).toList();
            rows.add(List.of(title, commandLinks(names)));
        }
        rows.add(List.of("Build", commandLinks(List.of("image", "dist"))));
        return rows;
    }

    private static String commandLinks(List<String> names) {
        return names.stream().map(name -> "[`%1$s`](#highlander-%1$s)".formatted(name))
                .collect(Collectors.joining(", "));
    }

    /** A command may hide or reword some options of a group, as {@code lock} does. It then lists them itself. */
    private static List<List<String>> mostCommonRows(OptionGroup group, Collection<CommandSpec> commands) {
        List<List<List<String>>> tables = commands.stream().map(group::rowsOf).filter(rows -> !rows.isEmpty()).toList();
        if (tables.isEmpty()) {
            throw new IllegalStateException("no command has options of a class named " + group.mixin());
        }
        return Collections.max(tables, Comparator.comparingInt(rows -> Collections.frequency(tables, rows)));
    }

    private static List<OptionSpec> visibleOptions(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                .sorted(Comparator.comparing(OptionSpec::longestName)).toList();
    }

    private static void addSubcommands(Map<String, CommandSpec> commands, String prefix, CommandSpec parent) {
        for (CommandLine sub : parent.subcommands().values()) {
            CommandSpec command = sub.getCommandSpec();
            String name = prefix + command.name();
            if (!command.usageMessage().hidden() && !DOCUMENTED_ELSEWHERE.contains(name)) {
                commands.put(name, command);
                addSubcommands(commands, name + " ", command);
            }
        }
    }

    private static void describe(Markdown page, String name, CommandSpec command,
            Map<OptionGroup, List<List<String>>> shared) {
        List<OptionGroup> groups = SHARED_OPTIONS.stream()
                .filter(group -> group.rowsOf(command).equals(shared.get(group))).toList();
        List<List<String>> rows = new ArrayList<>();
        command.positionalParameters().stream().filter(parameter -> !parameter.hidden())
                .forEach(parameter -> rows.add(row(parameter.paramLabel() + (parameter.isMultiValue() ? "..." : ""),
                        parameter)));
        for (OptionSpec option : visibleOptions(command)) {
            if (groups.stream().noneMatch(group -> group.contains(option))) {
                rows.add(row(option));
            }
        }

        page.block("#".repeat(name.split(" ", -1).length + 1) + " highlander " + name)
                .block(text(command.usageMessage().description()));
        if (command.aliases().length > 0) {
            page.block("Aliases: " + Markdown.codes(List.of(command.aliases())) + ".");
        }
        page.table(List.of("argument", "meaning"), rows);
        if (!groups.isEmpty()) {
            List<String> links = groups.stream().map(OptionGroup::link).toList();
            page.block("Shared: " + String.join(", ", links) + ".");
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

    private static List<String> row(OptionSpec option) {
        return row(syntax(option), option);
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
