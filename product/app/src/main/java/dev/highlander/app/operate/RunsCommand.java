package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.app.cli.Ages;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.Table;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.Timestamps;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the runs of one cron job, or of all. */
@Command(name = "runs", mixinStandardHelpOptions = true, description = "Lists the runs of all cron jobs, or of one, with their attempts, duration and cause, the newest first.", footer = {
    "", "Examples:", "  highlander runs                              all jobs, in the last 24 hours",
    "  highlander runs --since 7d --result failed", "  highlander runs backup                       its whole history",
    "  highlander runs backup -o wide               with a row for each attempt, and its server",
    "  highlander logs backup --run backup-29979480", "",
    "Exit code 0, 1 if it is no cron job or a history cannot be read, 2 for a usage error or an unreachable controller."})
public final class RunsCommand extends ConsoleCommand {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration DEFAULT_PERIOD = Duration.ofHours(24);
    private static final List<String> COLUMNS = List.of("JOB", "RUN", "SCHEDULED", "STARTED", "DURATION", "ATTEMPTS",
            "RESULT", "PARAMETERS", "BY", "CAUSE");

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "The cron job, as backup or default/backup. Default: all.")
    String name = "";

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    @Mixin
    RunFilterOptions filter = new RunFilterOptions();

    @Mixin
    OutputOptions output = new OutputOptions();

    private final InstantSource clock = InstantSource.system();

    @Override
    Optional<WorkloadSelection> selection() {
        return Optional.of(new WorkloadSelection(name.isEmpty() ? List.of() : List.of(name), choice.namespace));
    }

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        Map<String, String> filters = filter.query(clock.instant());
        if (name.isEmpty() || !filters.isEmpty()) {
            return search(console, filters);
        }
        print(get(console, "api/runs/" + WorkloadChoice.checked(name), choice.query(name)),
                name + " has not run yet; `highlander run " + name + " --wait` starts a run");
        return ExitCode.OK;
    }

    private int search(ConsoleClient console, Map<String, String> filters) throws IOException, InterruptedException {
        Map<String, String> query = new LinkedHashMap<>(filters);
        query.putAll(choice.query(name));
        String none = filters.isEmpty() ? "no runs" : "no such runs";
        none += choice.namespaceOf(name).map(" in namespace "::concat).orElse("");
        if (!name.isEmpty()) {
            query.put("name", WorkloadChoice.checked(name));
        } else if (!filter.hasTime()) {
            query.put("since", clock.instant().minus(DEFAULT_PERIOD).toString());
            none += " in the last 24 hours; --since 7d looks further back";
        }
        JsonNode found = get(console, "api/runs", query);
        JsonNode runs = found.path("runs");
        print(runs, none);
        if (found.path("matches").asInt() > runs.size()) {
            err().println("these are the newest " + runs.size() + " of " + found.path("matches")
                    + " runs; --until, --result or --limit list others");
        }
        found.path("problems")
                .forEach(problem -> err().println("highlander: cannot list the runs of " + problem.asText()));
        return found.path("problems").isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private JsonNode get(ConsoleClient console, String path, Map<String, String> query)
            throws IOException, InterruptedException {
        try {
            return console.get(path, query);
        } catch (ConsoleException e) {
            String error = String.valueOf(e.getMessage());
            if (e.code() != 404) {
                throw e;
            }
            if (name.isEmpty() || error.contains("/api/runs")) {
                throw new UserError(
                        "the controller is too old for this; upgrade it, or name one cron job and no filter");
            }
            throw WorkloadChoice.unknown(console, name, error);
        }
    }

    static List<RecordedRun> parse(JsonNode runs) throws IOException {
        return List.of(JSON.treeToValue(runs, RecordedRun[].class));
    }

    /** The number of a listed attempt. The first attempts of a run may no longer be listed. */
    static int number(RecordedRun run, int index) {
        return run.attemptCount() - run.attempts().size() + index + 1;
    }

    private void print(JsonNode runs, String none) throws IOException {
        if (output.printed(runs, out())) {
            return;
        }
        if (output.form == OutputOptions.Form.name) {
            parse(runs).forEach(run -> out().println(run.name()));
        } else if (runs.isEmpty()) {
            err().println(none);
        } else {
            printTable(runs);
        }
    }

    private void printTable(JsonNode runs) throws IOException {
        Set<String> hidden = new HashSet<>();
        if (!name.isEmpty()) {
            hidden.add("JOB");
        }
        if (runs.findValues("parameters").isEmpty()) {
            hidden.add("PARAMETERS");
        }
        if (runs.valueStream().allMatch(run -> authors(run).isEmpty())) {
            hidden.add("BY");
        }
        Table table = new Table(row(hidden, COLUMNS.toArray(String[]::new)));
        for (JsonNode listed : runs) {
            RecordedRun run = JSON.treeToValue(listed, RecordedRun.class);
            String job = listed.path("namespace").asText() + "/" + listed.path("workload").asText();
            String started = run.result() == RunResult.Waiting ? "" : run.startedAt();
            table.row(row(hidden, job, run.name(), time(run.scheduledAt(), "manual"), time(started, "-"),
                    duration(started, run.finishedAt(), run.result()),
                    Integer.toString(run.attemptCount()), run.result().name(), parameters(run), authors(listed),
                    cause(run)));
            for (int i = 0; output.form == OutputOptions.Form.wide && i < run.attempts().size(); i++) {
                Attempt attempt = run.attempts().get(i);
                String server = attempt.server().isEmpty() ? "" : " on " + attempt.server();
                table.row(row(hidden, "", "  attempt " + number(run, i) + server, "",
                        time(attempt.startedAt(), "-"),
                        duration(attempt.startedAt(), attempt.finishedAt(), attempt.result()),
                        "", attempt.result().name(), "", "", attempt.message()));
            }
        }
        table.print(out());
    }

    /** Takes a cell for each of the {@link #COLUMNS}. */
    private static List<String> row(Set<String> hidden, String... cells) {
        List<String> row = new ArrayList<>();
        for (int i = 0; i < cells.length; i++) {
            if (!hidden.contains(COLUMNS.get(i))) {
                row.add(cells[i]);
            }
        }
        return row;
    }

    /** Who started a run and who stopped it, as in {@code ci, stopped by ops}; empty if neither is known. */
    static String authors(JsonNode run) {
        String startedBy = run.path("startedBy").asText();
        String stoppedBy = run.path("stoppedBy").asText();
        if (stoppedBy.isEmpty()) {
            return startedBy;
        }
        return (startedBy.isEmpty() ? "" : startedBy + ", ") + "stopped by " + stoppedBy;
    }

    private static String parameters(RecordedRun run) {
        StringJoiner text = new StringJoiner(", ");
        run.parameters().forEach((parameter, value) -> text.add(parameter + "=" + value));
        return text.toString();
    }

    private static String cause(RecordedRun run) {
        return !run.message().isEmpty()
                ? run.message()
                : run.attempts().reversed().stream().filter(attempt -> attempt.result().isFailure()).findFirst()
                        .map(attempt -> "retried: " + attempt.message()).orElse("");
    }

    private String duration(String start, String end, RunResult result) {
        return (result.hasEnded() ? Timestamps.parse(end) : Optional.of(clock.instant()))
                .map(time -> Ages.since(start, time)).orElse("-");
    }

    private static String time(String instant, String absent) {
        return instant.isEmpty() ? absent : Ages.local(instant);
    }
}
