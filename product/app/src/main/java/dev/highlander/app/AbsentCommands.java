package dev.highlander.app;

import dev.highlander.app.cli.UserError;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/** Placeholders for commands that an installation may lack. Each says where to get its command. */
final class AbsentCommands {
    private static final String CLUSTER = "the embedded cluster, which this installation does not include; "
            + "use the release archive, the Debian package, or an image that was made without --product";
    private static final String LAB = "the benchmarks, which this installation does not include; "
            + "use ./highlander in a clone of the sources";
    private static final Map<String, String> NEEDS = Stream.concat(
            Stream.of("up", "reload", "apiserver", "scheduler", "controller-manager", "node", "kubeconfig", "store",
                    "envtest")
                    .map(name -> Map.entry(name, CLUSTER)),
            Stream.of(Map.entry("bench", LAB), Map.entry("demo", LAB)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    /** The launcher of a checkout builds these commands when they are called, so its help lists them. */
    private static final Map<String, String> BUILT_ON_FIRST_USE = Map.of(
            "bench", "Runs a benchmark. Its first use builds it.",
            "demo", "Injects a fault into one system, and checks the recovery. Its first use builds it.");

    private AbsentCommands() {}

    /** The commands that come from other modules. */
    static List<String> names() {
        return NEEDS.keySet().stream().sorted().toList();
    }

    /** Returns a command that takes any arguments and fails with an explanation. */
    static CommandSpec standIn(String name) {
        String explanation = "the command " + name + " needs " + NEEDS.get(name);
        Runnable refusal = () -> {
            throw new UserError(explanation);
        };
        CommandSpec command = CommandSpec.wrapWithoutInspection(refusal).name(name);
        if (Boolean.getBoolean("highlander.checkout") && BUILT_ON_FIRST_USE.containsKey(name)) {
            command.usageMessage().description(BUILT_ON_FIRST_USE.get(name));
        } else {
            command.usageMessage().hidden(true).description(explanation);
        }
        command.parser().unmatchedArgumentsAllowed(true);
        return command;
    }
}
