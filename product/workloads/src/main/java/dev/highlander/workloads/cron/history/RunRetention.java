package dev.highlander.workloads.cron.history;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.api.LogExcerpt;
import dev.highlander.workloads.base.api.LogTail;
import dev.highlander.workloads.base.objects.Timestamps;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Decides what a cron job's history keeps. Pure. */
final class RunRetention {
    static final int MAX_RUNS = 100;

    private static final int FAILURES = 5;
    /** Enough to remember a monthly task. */
    private static final int WEEKS = 6;
    /** A shorter run is never reported as stuck. */
    private static final Duration LONG_SUCCESS = Duration.ofSeconds(30);
    /** Leaves room for the object's metadata within 128 KiB. */
    private static final int MAX_BYTES = 124 * 1024;
    private static final int MAX_OUTPUT_BYTES = 9 * 1024;
    private static final int ALL_OUTPUT_BYTES = 6 * MAX_OUTPUT_BYTES;
    private static final int SHORT_MESSAGE = 60;
    private static final JsonMapper JSON = new JsonMapper();

    private RunRetention() {}

    /** Adds runs to a history, or updates them there. Output that is stored stays. Oldest first. */
    static List<RecordedRun> merge(List<RecordedRun> stored, Collection<RecordedRun> current) {
        Map<String, String> outputs = new HashMap<>();
        for (Attempt attempt : listAttempts(stored)) {
            if (!attempt.output().isEmpty()) {
                outputs.put(attempt.id(), attempt.output());
            }
        }
        List<RecordedRun> versions = new ArrayList<>(stored);
        versions.addAll(current);
        Map<String, RecordedRun> runs = new LinkedHashMap<>();
        for (RecordedRun run : versions) {
            // A time that is backfilled again can reuse the name of a Job that is gone.
            runs.merge(run.name() + run.startedAt(), run, RunRetention::chooseVersion);
        }
        // Each time is parsed once, not in every comparison.
        List<Map.Entry<Instant, RecordedRun>> byStart = new ArrayList<>();
        for (RecordedRun run : runs.values()) {
            RecordedRun withOutput = map(run,
                    attempt -> attempt.withOutput(outputs.getOrDefault(attempt.id(), attempt.output())));
            byStart.add(Map.entry(Timestamps.orEpoch(run.startedAt()), withOutput));
        }
        byStart.sort(Map.Entry.comparingByKey());
        return byStart.stream().map(Map.Entry::getValue).toList();
    }

    /** The later version of a run, unless the run had ended and that version knows less of it. */
    private static RecordedRun chooseVersion(RecordedRun old, RecordedRun next) {
        boolean nextKnowsLess = !next.result().hasEnded() || next.attempts().size() < old.attempts().size();
        return old.result().hasEnded() && nextKnowsLess ? old : next;
    }

    /** The last runs, and any older one whose outcome or output an investigation needs. */
    static List<RecordedRun> retain(List<RecordedRun> all) {
        List<RecordedRun> notable = findNotable(all);
        Set<String> withOutput = chooseAttemptsWithOutput(all, findLatestResults(all));
        List<RecordedRun> kept = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            RecordedRun run = map(all.get(i),
                    attempt -> withOutput.contains(attempt.id()) ? attempt : attempt.withOutput(""));
            if (i >= all.size() - MAX_RUNS || notable.contains(all.get(i)) || hasOutput(run)) {
                kept.add(run);
            }
        }
        return kept;
    }

    /** What is {@linkplain #retain retained}, cut to the size of one record. The oldest runs lose their details first. */
    static List<RecordedRun> trim(List<RecordedRun> all) {
        List<RecordedRun> runs = new ArrayList<>(retain(all));
        long outputs = listAttempts(runs).stream().filter(attempt -> !attempt.output().isEmpty()).count();
        long share = Math.min(MAX_OUTPUT_BYTES, ALL_OUTPUT_BYTES / Math.max(1, outputs));
        runs.replaceAll(run -> map(run, attempt -> attempt.withOutput(fit(attempt.output(), share))));
        int size = bytes(runs);
        for (int i = 0; i < runs.size() && size > MAX_BYTES; i++) {
            RecordedRun full = runs.get(i);
            RecordedRun brief = abridge(full);
            runs.set(i, brief);
            size += bytes(brief) - bytes(full);
        }
        List<RecordedRun> notable = findNotable(runs);
        List<RecordedRun> kept = new ArrayList<>();
        for (RecordedRun run : runs) {
            if (size > MAX_BYTES && !notable.contains(run) && !hasOutput(run)) {
                size -= bytes(run);
            } else {
                kept.add(run);
            }
        }
        return kept;
    }

    static RecordedRun map(RecordedRun run, UnaryOperator<Attempt> change) {
        return run.withAttempts(run.attempts().stream().map(change).toList());
    }

    private static List<Attempt> listAttempts(List<RecordedRun> runs) {
        List<Attempt> attempts = new ArrayList<>();
        for (RecordedRun run : runs) {
            attempts.addAll(run.attempts());
        }
        return attempts;
    }

    /** The runs that stay, however many others follow them. */
    private static List<RecordedRun> findNotable(List<RecordedRun> runs) {
        List<RecordedRun> notable = new ArrayList<>(findLatestResults(runs));
        notable.addAll(findLongestSuccesses(runs));
        return notable;
    }

    /** The longest success of each recent week, which tells a usual long run from an overdue one. */
    private static Collection<RecordedRun> findLongestSuccesses(List<RecordedRun> runs) {
        Map<Long, RecordedRun> byWeek = new HashMap<>();
        for (RecordedRun run : runs) {
            if (run.result() == RunResult.Succeeded && duration(run).compareTo(LONG_SUCCESS) >= 0
                    && week(runs.getLast()) - week(run) < WEEKS) {
                byWeek.merge(week(run), run,
                        (older, newer) -> duration(older).compareTo(duration(newer)) > 0 ? older : newer);
            }
        }
        return byWeek.values();
    }

    private static Duration duration(RecordedRun run) {
        return Duration.between(Timestamps.orEpoch(run.startedAt()), Timestamps.orEpoch(run.finishedAt()));
    }

    private static long week(RecordedRun run) {
        return Timestamps.orEpoch(run.startedAt()).getEpochSecond() / Duration.ofDays(7).toSeconds();
    }

    /** The last success and the last failed runs. */
    private static List<RecordedRun> findLatestResults(List<RecordedRun> runs) {
        List<RecordedRun> notable = new ArrayList<>(last(FAILURES, runs, run -> run.result().isFailure()));
        notable.addAll(last(1, runs, run -> run.result() == RunResult.Succeeded));
        return notable;
    }

    /** The ids of the last successful attempt, of the last ones that ended otherwise, and of the last one of each notable run. */
    private static Set<String> chooseAttemptsWithOutput(List<RecordedRun> runs, List<RecordedRun> notable) {
        List<Attempt> ended = listAttempts(runs);
        ended.removeIf(attempt -> !attempt.result().hasEnded());
        Predicate<Attempt> succeeded = attempt -> attempt.result() == RunResult.Succeeded;
        List<Attempt> chosen = new ArrayList<>(last(1, ended, succeeded));
        // For notifyOnOutput: a silent success may follow before the notifier has looked.
        chosen.addAll(last(1, ended, succeeded.and(LogTail::mayHavePrinted)));
        chosen.addAll(last(FAILURES, ended, succeeded.negate()));
        for (RecordedRun run : notable) {
            chosen.addAll(last(1, run.attempts(), attempt -> attempt.result() == run.result()));
        }
        return chosen.stream().map(Attempt::id).collect(Collectors.toSet());
    }

    private static <T> List<T> last(int count, List<T> oldestFirst, Predicate<T> filter) {
        return oldestFirst.reversed().stream().filter(filter).limit(count).toList();
    }

    private static boolean hasOutput(RecordedRun run) {
        return run.attempts().stream().anyMatch(attempt -> !attempt.output().isEmpty());
    }

    /** With short messages, and without the attempts before the first that has output. Parameters stay with output. */
    private static RecordedRun abridge(RecordedRun run) {
        List<Attempt> attempts = new ArrayList<>();
        for (Attempt attempt : run.attempts()) {
            if (!attempts.isEmpty() || !attempt.output().isEmpty()) {
                attempts.add(attempt.with(attempt.result(), attempt.cause(), shorten(attempt.message())));
            }
        }
        return run.with(run.result(), shorten(run.message()), run.finishedAt())
                .withParameters(hasOutput(run) ? run.parameters() : Map.of())
                .withAttempts(List.copyOf(attempts));
    }

    private static String shorten(String message) {
        return message.codePointCount(0, message.length()) <= SHORT_MESSAGE
                ? message
                : message.substring(0, message.offsetByCodePoints(0, SHORT_MESSAGE)) + "...";
    }

    private static String fit(String output, long maxBytes) {
        String excerpt = output;
        for (int length = output.length() * 3 / 4; length > 0 && bytes(excerpt) > maxBytes; length = length * 3 / 4) {
            excerpt = LogExcerpt.of(output, length);
        }
        return excerpt;
    }

    /** As Kubernetes stores it, which escapes HTML's characters in JSON. */
    static int bytes(Object value) {
        String json = JSON.valueToTree(value).toString();
        long escaped = json.chars().filter(c -> c == '<' || c == '>' || c == '&' || c == 0x2028 || c == 0x2029).count();
        return json.getBytes(StandardCharsets.UTF_8).length + 5 * (int) escaped;
    }
}
