package dev.highlander.app.operate;

import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.ExitCode;

/** Prints the output of each attempt of a run until the run ends. It polls, so it outlasts a change of controllers. */
final class RunFollower {
    private static final Duration PERIOD = Duration.ofMillis(500);
    /** Two minutes without a controller that knows the run. */
    private static final int MAX_FAILURES = 240;
    /** Three seconds. Every run waits for a moment, which needs no explanation. */
    private static final int POLLS_BEFORE_CAUSE = 6;

    private final ConsoleClient console;
    private final String workload;
    private final String name;
    private final Map<String, String> query;
    private final PrintWriter out;
    private final PrintWriter err;
    private final Map<String, LogTail> tails = new HashMap<>();
    private final Set<String> ended = new HashSet<>();
    private final Map<String, Integer> pollsByCause = new HashMap<>();

    RunFollower(ConsoleClient console, String workload, Map<String, String> choice, String name, PrintWriter out,
            PrintWriter err) {
        this.console = console;
        this.workload = workload;
        this.name = name;
        this.query = new LinkedHashMap<>(choice);
        this.query.put("run", name);
        this.out = out;
        this.err = err;
    }

    /** Returns the exit code, which is 0 only if the run has succeeded. */
    int follow() {
        try {
            RecordedRun run = awaitEnd();
            err.println("highlander: run " + name + " " + outcome(run.result(), run.message()));
            return run.result() == RunResult.Succeeded ? ExitCode.OK : ExitCode.SOFTWARE;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            err.println("highlander: run " + name + " goes on; `highlander stop " + workload + "` stops it");
            return ExitCode.SOFTWARE;
        }
    }

    private RecordedRun awaitEnd() throws InterruptedException {
        int failures = 0;
        while (true) {
            try {
                RecordedRun run = RunsCommand.parse(console.get("api/runs/" + workload, query)).stream().findFirst()
                        .orElseThrow(() -> new IOException(
                                "the controller does not know it; its Job may have been deleted"));
                for (int i = 0; i < run.attempts().size(); i++) {
                    print(run.attempts().get(i), RunsCommand.number(run, i));
                }
                if (run.result().hasEnded()) {
                    return run;
                }
                explainWait(run);
                failures = 0;
            } catch (IOException | UserError | ConsoleException e) {
                if (++failures >= MAX_FAILURES) {
                    throw new UserError("the result of run " + name + " is unknown: " + e.getMessage());
                }
            }
            Thread.sleep(PERIOD);
        }
    }

    /** Prints once what keeps the run from starting. */
    private void explainWait(RecordedRun run) {
        if (run.result() != RunResult.Waiting || run.message().isEmpty()) {
            return;
        }
        if (pollsByCause.merge(run.message(), 1, Integer::sum) == POLLS_BEFORE_CAUSE) {
            err.println("highlander: run " + name + " " + outcome(run.result(), run.message()));
        }
    }

    private void print(Attempt attempt, int number) throws IOException, InterruptedException {
        if (ended.contains(attempt.id())) {
            return;
        }
        LogTail tail = tails.computeIfAbsent(attempt.id(),
                _ -> new LogTail(new LinePrinter(out), false, LogTail.Unfinished.HELD_BACK));
        Map<String, String> request = new LinkedHashMap<>(query);
        request.putAll(
                Map.of("attempt", Integer.toString(number), "timestamps", "true", "sinceTime", tail.from().orElse("")));
        try {
            InputStream log = console.text("api/logs/" + workload, request).body();
            if (attempt.result().hasEnded()) {
                tail.printLast(log, Instant.MAX);
            } else {
                tail.printNew(log);
            }
        } catch (ConsoleException e) {
            // While the attempt runs, the next poll asks again.
            if (attempt.result().hasEnded()) {
                err.println("highlander: " + e.getMessage());
            }
        }
        if (attempt.result().hasEnded() && ended.add(attempt.id()) && attempt.result() != RunResult.Succeeded) {
            err.println("highlander: attempt " + number + " " + outcome(attempt.result(), attempt.message()));
        }
    }

    private static String outcome(RunResult result, String message) {
        return result + (message.isEmpty() ? "" : ": " + message);
    }
}
