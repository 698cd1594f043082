package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.Ages;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.Watch;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the pods of a tenant's workloads. */
@Command(name = "pods", mixinStandardHelpOptions = true, description = "Lists the pods of a tenant's workloads.", footer = {
    "", "Examples:", "  highlander pods", "  highlander pods -o json", "",
    "Exit code 0, 2 if no controller can be reached."})
public final class PodsCommand extends ConsoleCommand {
    @Mixin
    NamespaceOptions namespace = new NamespaceOptions();

    @Mixin
    OutputOptions output = new OutputOptions();

    @Option(names = {"-w", "--watch"}, description = "Keep printing each change, until Ctrl-C.")
    boolean watch;

    private final InstantSource clock = InstantSource.system();

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        Changes changes = new Changes(output, out(), List.of("NAMESPACE", "NAME", "STATUS", "NODE", "AGE"), this::row,
                PodsCommand::name);
        if (watch) {
            // The age changes with time alone.
            Watch.everySecond(err(), () -> changes.update(
                    pods(console).stream().<JsonNode>map(pod -> ((ObjectNode) pod).without("age")).toList(),
                    PodsCommand::name));
            return ExitCode.OK;
        }
        List<JsonNode> pods = pods(console);
        if (output.printed(JsonNodeFactory.instance.arrayNode().addAll(pods), out())) {
            return ExitCode.OK;
        }
        if (pods.isEmpty() && output.form != OutputOptions.Form.name) {
            err().println(namespace.noneIn("pods").orElse("no pods; \"highlander workloads\" says why"));
        } else {
            changes.update(pods, PodsCommand::name);
        }
        return ExitCode.OK;
    }

    private List<JsonNode> pods(ConsoleClient console) throws IOException, InterruptedException {
        List<JsonNode> pods = new ArrayList<>();
        console.get("api/pods", Map.of()).forEach(pods::add);
        pods.removeIf(pod -> !namespace.includes(pod.path("namespace").asText()));
        pods.sort(Comparator.comparing(PodsCommand::name));
        return pods;
    }

    private static String name(JsonNode pod) {
        return pod.path("namespace").asText() + "/" + pod.path("name").asText();
    }

    private List<String> row(JsonNode pod) {
        return List.of(pod.path("namespace").asText(), pod.path("name").asText(),
                pod.has(Changes.DELETED) ? "Deleted" : pod.path("status").asText(),
                pod.path("node").asText().isEmpty() ? "-" : pod.path("node").asText(),
                Ages.since(pod.path("createdAt").asText(), clock.instant()));
    }
}
