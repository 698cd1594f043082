package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.highlander.app.cli.Ages;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.Table;
import dev.highlander.app.cli.Watch;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.cron.internal.CrontabSyntax;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists workloads with their status. */
@Command(name = "workloads", mixinStandardHelpOptions = true, description = "Lists the workloads of a tenant, from file and custom resources, with their state.", footer = {
    "", "Examples:", "  highlander workloads", "  highlander workloads heartbeat -o yaml",
    "  highlander workloads --watch                a line for each change",
    "  highlander workloads -o wide                with their holder, node, source and last error", "",
    "Exit code 0, 1 if a controller fails to answer, 2 for a usage error or an unreachable controller."})
public final class WorkloadsCommand extends ConsoleCommand {
    private static final List<String> HEAD = List.of("NAMESPACE", "NAME", "KIND", "PHASE", "HEALTHY", "RESTARTS",
            "CHANGED");
    private static final List<String> WIDE = List.of("HOLDER", "NODE", "STANDBYS", "PROTECTION", "WRITTEN IN",
            "LAST ERROR");

    @Parameters(arity = "0..*", paramLabel = "NAME", description = "Only these: a workload, a process with copies, or NAMESPACE/*.")
    List<String> names = new ArrayList<>();

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    @Mixin
    OutputOptions output = new OutputOptions();

    @Option(names = {"-w", "--watch"}, description = "Keep printing each change, until Ctrl-C.")
    boolean watch;

    private final InstantSource clock = InstantSource.system();
    private boolean showsSchedules;
    private boolean showsNodeLoss;

    @Override
    Optional<WorkloadSelection> selection() {
        return Optional.of(new WorkloadSelection(names, choice.namespace));
    }

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        names.forEach(WorkloadGroups::checked);
        List<JsonNode> workloads = wanted(console);
        warnOfConfigFile(console);
        for (String name : names) {
            if (workloads.stream().noneMatch(workload -> isCalled(workload, name))) {
                throw WorkloadChoice.unknown(console, name, "no workload is called " + name
                        + choice.namespaceOf(name).filter(_ -> !name.contains("/")).map(" in namespace "::concat)
                                .orElse(""));
            }
        }
        showsSchedules = workloads.stream().anyMatch(workload -> workload.path("details").has("schedule"));
        showsNodeLoss = workloads.stream().anyMatch(workload -> workload.at("/details/guarded").asBoolean()
                || workload.path("details").has("verdict")) || !isSingleServer(console);
        if (!watch) {
            ArrayNode all = JsonNodeFactory.instance.arrayNode().addAll(workloads);
            if (!output.printed(isOneByName(workloads) ? all.get(0) : all, out())) {
                print(workloads);
            }
            return ExitCode.OK;
        }
        Changes changes = new Changes(output, out(), head(), this::row, WorkloadsCommand::fullName);
        Watch.everySecond(err(), () -> changes.update(wanted(console), WorkloadsCommand::key));
        return ExitCode.OK;
    }

    /** Whether the controller runs on the only server, and has only host programs. */
    private static boolean isSingleServer(ConsoleClient console) throws IOException, InterruptedException {
        try {
            JsonNode summary = console.get("api/summary", Map.of());
            return summary.has("hostOnlyNamespaces") && !summary.has("severalServers");
        } catch (ConsoleException e) {
            if (e.code() != 404) {
                throw e;
            }
            return false; // The API server responds instead of a console.
        }
    }

    /** A group is printed as a list, however many it has. */
    private boolean isOneByName(List<JsonNode> workloads) {
        return names.size() == 1 && workloads.size() == 1
                && !WorkloadGroups.includes(names.getFirst(), workloads.getFirst());
    }

    private void warnOfConfigFile(ConsoleClient console) throws IOException, InterruptedException {
        JsonNode status = console.get("api/status", Map.of());
        PrintWriter err = err();
        String problems = status.at("/configuration/refused").asText();
        if (!problems.isEmpty()) {
            err.println("warning: the config file is rejected, and the last accepted one is in use: " + problems);
        }
        String mismatch = status.path("configMismatch").asText();
        if (!mismatch.isEmpty()) {
            err.println("warning: " + mismatch);
        }
        err.flush();
    }

    private static final Comparator<JsonNode> ORDER = Comparator.comparing(WorkloadsCommand::key);

    private List<JsonNode> wanted(ConsoleClient console) throws IOException, InterruptedException {
        List<JsonNode> all = new ArrayList<>();
        for (JsonNode kind : console.get("api/workloads", Map.of())) {
            kind.forEach(all::add);
        }
        return all.stream()
                .filter(workload -> choice.includes(workload, names.stream().anyMatch(
                        name -> name.startsWith(workload.path("namespace").asText() + "/")
                                && isCalled(workload, name))))
                .filter(workload -> names.isEmpty() || names.stream().anyMatch(name -> isCalled(workload, name)))
                .sorted(ORDER).toList();
    }

    private static boolean isCalled(JsonNode workload, String name) {
        return name.equals(workload.path("name").asText()) || name.equals(fullName(workload))
                || WorkloadGroups.includes(name, workload)
                || (name.endsWith("/" + workload.path("name").asText()) && WorkloadStatusView.Kind.ofPrefix(name)
                        .filter(kind -> kind.type().equals(workload.path("type").asText())).isPresent());
    }

    private static String fullName(JsonNode workload) {
        return workload.path("namespace").asText() + "/" + workload.path("name").asText();
    }

    private static String key(JsonNode workload) {
        return fullName(workload) + " " + workload.path("type").asText();
    }

    private void print(List<JsonNode> workloads) {
        if (output.form == OutputOptions.Form.name) {
            workloads.forEach(workload -> out().println(fullName(workload)));
        } else if (workloads.isEmpty()) {
            err().println(choice.namespace.noneIn("workloads")
                    .orElse("no workloads; write one under `workloads` in the configuration, or apply a WorkloadProcess"));
        } else {
            Table table = new Table(head());
            workloads.forEach(workload -> table.row(row(workload)));
            table.print(out());
        }
    }

    private static String phase(JsonNode workload) {
        String phase = workload.path("phase").asText();
        boolean onDemand = phase.equals("Scheduled")
                && workload.at("/details/schedule").asText().equals(CrontabSyntax.MANUAL);
        return (onDemand ? "OnDemand" : phase) + (workload.at("/details/paused").asBoolean() ? ",Paused" : "");
    }

    private List<String> head() {
        List<String> head = new ArrayList<>(HEAD);
        if (showsNodeLoss) {
            head.add("NODE LOSS");
        }
        if (showsSchedules) {
            head.addAll(List.of("SCHEDULE", "NEXT RUN"));
        }
        head.addAll(output.form == OutputOptions.Form.wide ? WIDE : List.of("CAUSE"));
        return head;
    }

    private List<String> row(JsonNode workload) {
        JsonNode details = workload.path("details");
        List<String> cells = new ArrayList<>(List.of(workload.path("namespace").asText(),
                workload.path("name").asText(), workload.path("type").asText(),
                workload.has(Changes.DELETED) ? "Deleted" : phase(workload),
                workload.path("healthy").asBoolean() ? "yes" : "no", workload.path("restarts").asText(),
                Ages.since(workload.path("lastTransition").asText(), clock.instant())));
        if (showsNodeLoss) {
            cells.add(details.at("/verdict/summary").asText(details.path("guarded").asBoolean() ? "-" : "unguarded"));
        }
        if (showsSchedules) {
            String next = details.path("nextScheduleTime").asText();
            cells.add(details.path("schedule").asText("-"));
            cells.add(next.isEmpty() || details.path("suspend").asBoolean() ? "-" : Ages.local(next));
        }
        if (output.form == OutputOptions.Form.wide) {
            String nodes = details.at("/verdict/nodes").valueStream().map(JsonNode::asText)
                    .collect(Collectors.joining(","));
            Stream.of(details.path("holder").asText(), nodes, details.path("standbys").asText(),
                    details.path("protection").asText())
                    .forEach(text -> cells.add(text.isEmpty() ? "-" : text));
            cells.add(workload.path("origin").asText());
            cells.add(workload.path("lastError").asText().replace('\n', ' '));
        } else {
            String error = workload.path("healthy").asBoolean() ? "" : workload.path("lastError").asText();
            cells.add(error.isEmpty() ? details.path("note").asText() : error);
        }
        return cells;
    }
}
