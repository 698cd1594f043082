package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.Ages;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.Table;
import dev.highlander.app.cli.Watch;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Prints a controller's status. */
@Command(name = "status", mixinStandardHelpOptions = true, description = "Shows a controller's state: the leader, its store, its cluster, its workloads.", footer = {
    "", "Examples:", "  highlander status", "  highlander status --watch                   a line for each change",
    "  highlander status -o json | jq .readyForTraffic",
    "  highlander status --url https://highlander.example:8080 --token-file token", "",
    "Exit code 0 if the controller is healthy, 1 if it reports a problem, 2 if it cannot be reached."})
public final class StatusCommand extends ConsoleCommand {
    @Mixin
    ControllerNamespace controllers = new ControllerNamespace();

    @Mixin
    OutputOptions output = new OutputOptions();

    @Option(names = {"-w", "--watch"}, description = "Keep printing each change, until Ctrl-C.")
    boolean watch;

    private final InstantSource clock = InstantSource.system();

    /** Whoever names a workload expects its state. */
    @Parameters(arity = "0..1", hidden = true)
    void rejectName(@Nullable String name) {
        if (name != null) {
            throw new ParameterException(spec.commandLine(),
                    "this command shows the controller's state; for a workload's, use \"" + spec.root().name()
                            + " describe " + name + "\"");
        }
    }

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        if (watch) {
            watch(console);
            return ExitCode.OK;
        }
        JsonNode status = console.get("api/status", Map.of());
        if (!output.printed(status, out())) {
            if (output.form == OutputOptions.Form.name) {
                out().println(status.path("leaderID").asText());
            } else {
                print(status);
            }
        }
        return status.path("readyForTraffic").asBoolean() && status.path("controllerState").asText().equals("Normal")
                ? ExitCode.OK
                : ExitCode.SOFTWARE;
    }

    private void watch(ConsoleClient console) throws IOException, InterruptedException {
        Table table = new Table(List.of("TIME", "CONTROLLER", "LEADER", "EPOCH", "STATE", "READY", "WORKLOADS"));
        String[] last = {""};
        Watch.everySecond(err(), () -> {
            JsonNode status = console.get("api/status", Map.of());
            List<String> row = List.of(status.path("leaderID").asText(), leader(status),
                    status.path("epoch").asText(), status.path("controllerState").asText(),
                    status.path("readyForTraffic").asBoolean() ? "yes" : "no", workloads(status));
            if (!row.toString().equals(last[0])) {
                last[0] = row.toString();
                if (output.printed(status, out())) {
                    out().flush();
                    return;
                }
                table.row(Stream
                        .concat(Stream.of(Ages.local(clock.instant().toString())), row.stream())
                        .toList());
                table.print(out());
            }
        });
    }

    private void print(JsonNode status) {
        line("controller", status.path("leaderID").asText() + " of tenant " + status.path("tenant").asText()
                + ", Highlander " + status.path("version").asText() + ", up " + status.path("uptime").asText());
        boolean leads = status.path("isLeader").asBoolean();
        line("leader", leader(status) + (leads ? " (this one)" : "") + ", epoch " + status.path("epoch").asText()
                + (status.path("lastLeaderTransition").isTextual()
                        ? ", since " + Ages.local(status.path("lastLeaderTransition").asText())
                        : ""));
        line("store", status.path("storageType").asText()
                + (status.path("dbConnected").asBoolean() ? ", reachable" : ", unreachable"));
        line("cluster", status.path("clusterName").asText()
                + (status.path("clusterHealth").asBoolean() ? ", reachable" : ", unreachable"));
        line("workloads", workloads(status));
        JsonNode verdicts = status.path("verdicts");
        if (verdicts.isObject()) {
            line("node loss", verdicts.path("failOver").asInt() + " would fail over, " + verdicts.path("atRisk").asInt()
                    + " at risk");
        }
        for (JsonNode workload : verdicts.path("atRiskWorkloads")) {
            line("at risk", workload.path("namespace").asText() + "/" + workload.path("name").asText() + ": "
                    + Description.causeAndRemedy(workload.at("/details/verdict")));
        }
        for (JsonNode workload : status.path("failedOverWorkloads")) {
            Description.lastFailover(workload).ifPresent(text -> line("failover",
                    workload.path("namespace").asText() + "/" + workload.path("name").asText() + ": " + text));
        }
        if (status.has("tenantPause")) {
            line("paused", "the whole tenant" + pause(status.path("tenantPause")));
        }
        for (JsonNode paused : status.path("pausedWorkloads")) {
            line("paused", paused.path("type").asText() + " " + paused.path("namespace").asText() + "/"
                    + paused.path("name").asText() + (paused.path("exists").asBoolean() ? "" : " (no longer exists)")
                    + pause(paused));
        }
        status.path("outdatedWorkloads").valueStream().flatMap(workload -> Description.outdatedPods(workload).stream())
                .forEach(text -> line("old gate", text));
        JsonNode configuration = status.path("configuration");
        if (configuration.isObject()) {
            line("configuration", configuration.path("file").asText() + ", read "
                    + Ages.local(configuration.path("loadedAt").asText()));
        }
        line("state", status.path("controllerState").asText()
                + (status.path("readyForTraffic").asBoolean() ? ", ready" : ", not ready"));
        if (!status.path("lastError").asText().isEmpty()) {
            line("trouble", status.path("lastError").asText());
        }
    }

    private void line(String what, String text) {
        out().printf("%-15s%s%n", what, Printable.line(text));
    }

    private static String pause(JsonNode pause) {
        String reason = pause.path("reason").asText();
        return (pause.hasNonNull("since") ? ", since " + Ages.local(pause.path("since").asText()) : "")
                + (reason.isEmpty() ? "" : ": " + reason);
    }

    private static String leader(JsonNode status) {
        String leader = status.path("currentLeader").asText();
        return leader.isEmpty() ? "nobody" : leader;
    }

    private static String workloads(JsonNode status) {
        int all = 0;
        int active = 0;
        for (JsonNode kind : status.path("workloadStatus")) {
            for (JsonNode workload : kind) {
                all++;
                active += workload.path("active").asBoolean() ? 1 : 0;
            }
        }
        int paused = status.has("tenantPause")
                ? all
                : (int) status.path("pausedWorkloads").valueStream().filter(each -> each.path("exists").asBoolean())
                        .count();
        int failed = status.path("failedWorkloadCount").asInt();
        return all + ", " + active + " active" + (failed == 0 ? "" : ", " + failed + " failed")
                + (paused == 0 ? "" : ", " + paused + " paused");
    }
}
