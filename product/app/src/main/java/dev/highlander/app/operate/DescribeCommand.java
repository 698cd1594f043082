package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.UserError;
import dev.highlander.console.Json;
import dev.highlander.workloads.guard.outage.OutageEstimate;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows everything about one workload. */
@Command(name = "describe", mixinStandardHelpOptions = true, description = "Shows a workload's state and its cause, spec, pods, cron runs and events, its last and expected outage, and a timeline of who ran it, with gaps and overlaps.", footer = {
    "", "Examples:", "  highlander describe heartbeat",
    "  highlander describe heartbeat -o json | jq .timeline.verdict",
    "  highlander describe billing/importer --context production", "",
    "Exit code 0, 1 if the controller reports an error, 2 if it cannot be reached or the name is unknown."})
public final class DescribeCommand extends ConsoleCommand {
    @Parameters(paramLabel = "NAME", description = "The workload, as heartbeat or default/heartbeat.")
    String name = "";

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    @Mixin
    OutputOptions output = new OutputOptions();

    @Override
    Optional<WorkloadSelection> selection() {
        return Optional.of(new WorkloadSelection(List.of(name), choice.namespace));
    }

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        JsonNode detail;
        try {
            detail = withExpectedOutage(console, choice.detail(console, name));
        } catch (UserError unknown) {
            detail = target.<JsonNode>inCluster(unknown, name, choice, InjectedInCluster::detail);
        }
        if (output.form == OutputOptions.Form.name) {
            out().println(detail.path("namespace").asText() + "/" + detail.path("name").asText());
        } else if (!output.printed(detail, out())) {
            new Description(out(), detail).print();
        }
        return ExitCode.OK;
    }

    private static JsonNode withExpectedOutage(ConsoleClient console, JsonNode detail)
            throws IOException, InterruptedException {
        if (!detail.path("guarded").asBoolean()) {
            return detail;
        }
        ObjectNode document = (ObjectNode) detail;
        try {
            JsonNode outage = console.get("api/expected-outage/" + detail.path("name").asText(),
                    Map.of("namespace", detail.path("namespace").asText(), "kind", detail.path("type").asText()));
            if (!outage.isEmpty()) {
                document.set(Description.EXPECTED_OUTAGE, outage);
            }
        } catch (ConsoleException e) {
            document.set(Description.EXPECTED_OUTAGE, Json.tree(OutageEstimate
                    .unknown(e.code() == 404 ? "the controller is too old to tell" : String.valueOf(e.getMessage()))));
        }
        return document;
    }
}
