package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.report.Timestamps;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the runs of a cron job. */
@Command(name = "runs", mixinStandardHelpOptions = true, description = "Lists the last 100 runs of a cron job with their attempts, duration and cause, the newest first.", footer = {
    "", "Examples:", "  highlander runs backup",
    "  highlander runs backup -o wide               with a row for each attempt",
    "  highlander logs backup --run backup-29979480", "",
    "Exit code 0, 1 if it is no cron job, 2 for a usage error or an unreachable controller."})
public final class RunsCommand extends ConsoleCommand {
    private static final JsonMapper JSON = new JsonMapper();

    @Parameters(paramLabel = "NAME", description = "The cron job, as backup or default/backup.")
    String name = "";

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    @Mixin
    OutputOptions output = new OutputOptions();

    private final InstantSource clock = InstantSource.system();

    @Override
    Optional<WorkloadSelection> selection() {
        return Optional.of(new WorkloadSelection(List.of(name), choice.namespace));
    }

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        JsonNode runs;
        try {
            runs = console.get("api/runs/" + WorkloadChoice.checked(name), choice.query(name));
        } catch (ConsoleClient.RefusedException e) {
            throw e.code() == 404 ? WorkloadChoice.unknown(console, name, String.valueOf(e.getMessage())) : e;
        }
        if (output.form == OutputOptions.Form.name) {
            parse(runs).forEach(run -> out().println(run.name()));
        } else if (!output.printed(runs, out())) {
            print(parse(runs));
        }
        return ExitCode.OK;
    }

    static List<RecordedRun> parse(JsonNode runs) throws IOException {
        return List.of(JSON.treeToValue(runs, RecordedRun[].class));
    }

    /** The number of a listed attempt. The first attempts of a run may no longer be listed. */
    static int number(RecordedRun run, int index) {
        return run.attemptCount() - run.attempts().size() + index + 1;
    }

    private void print(List<RecordedRun> runs) {
        if (runs.isEmpty()) {
            err().println(name + " has not run yet; `highlander run " + name + " --wait` starts a run");
            return;
        }
        Table table = new Table(List.of("RUN", "SCHEDULED", "STARTED", "DURATION", "ATTEMPTS", "RESULT", "CAUSE"));
        for (RecordedRun run : runs) {
            String started = run.result() == RunResult.Waiting ? "" : run.startedAt();
            table.row(List.of(run.name(), time(run.scheduledAt(), "manual"), time(started, "-"),
                    duration(started, run.finishedAt(), run.result()),
                    Integer.toString(run.attemptCount()), run.result().name(), cause(run)));
            for (int i = 0; output.form == OutputOptions.Form.wide && i < run.attempts().size(); i++) {
                Attempt attempt = run.attempts().get(i);
                table.row(List.of("  attempt " + number(run, i), "", time(attempt.startedAt(), "-"),
                        duration(attempt.startedAt(), attempt.finishedAt(), attempt.result()),
                        "", attempt.result().name(), attempt.message()));
            }
        }
        table.print(out());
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
