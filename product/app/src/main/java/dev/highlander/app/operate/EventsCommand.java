package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.highlander.app.cli.Ages;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.Watch;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists events. */
@Command(name = "events", mixinStandardHelpOptions = true, description = "Lists the recent events of a tenant, or of one workload and its pods, the oldest first.", footer = {
    "", "Examples:", "  highlander events --warnings", "  highlander events heartbeat --watch", "",
    "Exit code 0, 1 if the controller reports an error, 2 if it cannot be reached or the name is unknown."})
public final class EventsCommand extends ConsoleCommand {
    static final List<String> HEAD = List.of("TIME", "TYPE", "REASON", "OBJECT", "MESSAGE");

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The workload, as heartbeat or default/heartbeat. Default: all.")
    @Nullable
    String name;

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    @Mixin
    OutputOptions output = new OutputOptions();

    @Option(names = "--warnings", description = "Only warnings.")
    boolean warnings;

    @Option(names = {"-w", "--watch"}, description = "Keep printing new events, until Ctrl-C.")
    boolean watch;

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        if (name == null && choice.kind != null) {
            throw new UserError("--kind " + choice.kind + " chooses among workloads of one name; give a NAME too");
        }
        Changes changes = new Changes(output, out(), HEAD, EventsCommand::row, event -> event.path("subject").asText());
        if (watch) {
            Watch.everySecond(err(), () -> changes.append(events(console)));
            return ExitCode.OK;
        }
        List<JsonNode> events = events(console);
        if (!output.printed(JsonNodeFactory.instance.arrayNode().addAll(events), out())) {
            if (events.isEmpty()) {
                err().println("no events; Kubernetes keeps them for an hour by default");
            } else {
                changes.append(events);
            }
        }
        return ExitCode.OK;
    }

    private List<JsonNode> events(ConsoleClient console) throws IOException, InterruptedException {
        Optional<String> namespace = name == null ? choice.namespace.selected() : choice.namespace.explicit();
        return oldestFirst(
                name == null ? console.get("api/events", Map.of()) : choice.detail(console, name).path("events"))
                .stream().filter(event -> !warnings || event.path("warning").asBoolean())
                .filter(event -> namespace.isEmpty()
                        || event.path("subject").asText().contains(" " + namespace.get() + "/"))
                .toList();
    }

    static List<JsonNode> oldestFirst(JsonNode newestFirst) {
        List<JsonNode> events = new ArrayList<>();
        newestFirst.forEach(events::addFirst);
        events.sort(Comparator.comparing(event -> Instant.parse(event.path("at").asText())));
        return events;
    }

    static List<String> row(JsonNode event) {
        int count = event.path("count").asInt();
        return List.of(Ages.local(event.path("at").asText()), event.path("warning").asBoolean() ? "Warning" : "Normal",
                event.path("reason").asText(), event.path("subject").asText(),
                event.path("message").asText().strip() + (count > 1 ? " (x" + count + ")" : ""));
    }
}
