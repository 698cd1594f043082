package dev.highlander.workloads.internal.kinds.cron.runs;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.internal.pipeline.apply.LogTail;
import dev.highlander.workloads.report.Timestamps;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides what a cron job's history keeps. Pure. */
final class RunRetention {
    static final int MAX_RUNS = 100;

    private static final int FAILED_OUTPUTS = 5;
    /** Leaves room for the object's metadata within 128 KiB. */
    private static final int MAX_BYTES = 124 * 1024;
    private static final int MAX_OUTPUT_BYTES = 9 * 1024;
    private static final int SHORT_MESSAGE = 60;
    private static final JsonMapper JSON = new JsonMapper();

    private RunRetention() {}

    /** Adds runs to a history, or updates them there. Output that is stored stays. Oldest first. */
    static List<RecordedRun> merge(List<RecordedRun> stored, Collection<RecordedRun> current) {
        Map<String, String> outputs = new HashMap<>();
        stored.stream().flatMap(run -> run.attempts().stream()).filter(attempt -> !attempt.output().isEmpty())
                .forEach(attempt -> outputs.put(attempt.id(), attempt.output()));
        Map<String, RecordedRun> runs = new LinkedHashMap<>();
        // A time that is backfilled again can reuse the name of a Job that is gone.
        Stream.concat(stored.stream(), current.stream()).forEach(run -> runs.merge(run.name() + run.startedAt(), run,
                (old, next) -> old.result().hasEnded()
                        && (!next.result().hasEnded() || next.attempts().size() < old.attempts().size()) ? old : next));
        return runs.values().stream().sorted(Comparator.comparing(run -> Timestamps.orEpoch(run.startedAt())))
                .map(run -> map(run,
                        attempt -> attempt.withOutput(outputs.getOrDefault(attempt.id(), attempt.output()))))
                .toList();
    }

    /** The part of a history that is stored. The last success stays, however many failures follow it. */
    static List<RecordedRun> trim(List<RecordedRun> all) {
        List<RecordedRun> runs = new ArrayList<>(all);
        Optional<RecordedRun> success = all.reversed().stream().filter(run -> run.result() == RunResult.Succeeded)
                .findFirst();
        runs.subList(0, Math.max(0, runs.size() - MAX_RUNS)).removeIf(run -> !success.equals(Optional.of(run)));
        Set<String> withOutput = withOutput(runs);
        runs.replaceAll(run -> map(run,
                attempt -> attempt.withOutput(withOutput.contains(attempt.id()) ? fit(attempt.output()) : "")));
        int size = bytes(runs);
        for (int i = 0; i < runs.size() && size > MAX_BYTES; i++) {
            RecordedRun brief = brief(runs.get(i));
            size += bytes(brief) - bytes(runs.set(i, brief));
        }
        return List.copyOf(runs);
    }

    static RecordedRun map(RecordedRun run, UnaryOperator<Attempt> change) {
        return run.withAttempts(run.attempts().stream().map(change).toList());
    }

    /** The ids of the last success, and of the last attempts that ended otherwise. */
    private static Set<String> withOutput(List<RecordedRun> runs) {
        List<Attempt> newestFirst = runs.stream().flatMap(run -> run.attempts().stream())
                .filter(attempt -> attempt.result().hasEnded()).toList().reversed();
        return Stream.concat(newestFirst.stream().filter(attempt -> attempt.result() == RunResult.Succeeded).limit(1),
                newestFirst.stream().filter(attempt -> attempt.result() != RunResult.Succeeded).limit(FAILED_OUTPUTS))
                .map(Attempt::id).collect(Collectors.toSet());
    }

    /** With short messages, and without the attempts before the first that has output. */
    private static RecordedRun brief(RecordedRun run) {
        return run.with(run.result(), shorten(run.message()), run.finishedAt())
                .withAttempts(run.attempts().stream().dropWhile(attempt -> attempt.output().isEmpty())
                        .map(attempt -> attempt.with(attempt.result(), attempt.cause(), shorten(attempt.message())))
                        .toList());
    }

    private static String shorten(String message) {
        return message.codePointCount(0, message.length()) <= SHORT_MESSAGE
                ? message
                : message.substring(0, message.offsetByCodePoints(0, SHORT_MESSAGE)) + "...";
    }

    private static String fit(String output) {
        String tail = output;
        for (int length = output.length() * 3 / 4; length > 0
                && bytes(tail) > MAX_OUTPUT_BYTES; length = length * 3 / 4) {
            tail = LogTail.shorten(output, length);
        }
        return tail;
    }

    /** As Kubernetes stores it, which escapes HTML's characters in JSON. */
    static int bytes(Object value) {
        String json = JSON.valueToTree(value).toString();
        return json.getBytes(StandardCharsets.UTF_8).length + 5 * (int) json.chars()
                .filter(c -> c == '<' || c == '>' || c == '&' || c == 0x2028 || c == 0x2029).count();
    }
}
