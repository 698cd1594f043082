package dev.highlander.workloads.host;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.Timestamps;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;

/** The servers on which one workload's program could not be started. Thread-safe. */
final class FailedStarts {
    /** After this, a server may have been repaired. */
    static final Duration REMEMBERED = Duration.ofMinutes(10);
    /** The exit codes of a shell, and of the gate, for a command that cannot be executed or is not found. */
    private static final Set<Integer> CANNOT_EXECUTE = Set.of(126, 127);

    private final Map<String, Instant> lastByServer = new ConcurrentHashMap<>();

    static boolean isFailedStart(Attempt attempt) {
        return attempt.result() == RunResult.Failed && (attempt.cause() == Attempt.Cause.StartFailed
                || attempt.cause() == Attempt.Cause.InitContainer || CANNOT_EXECUTE.contains(attempt.exitCode()));
    }

    /** Ignores an attempt that has started. */
    void note(Attempt attempt) {
        if (isFailedStart(attempt)) {
            lastByServer.merge(attempt.server(), Timestamps.orEpoch(attempt.startedAt()),
                    BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
    }

    /** When a start last failed on each server, unless that was before {@code since}. */
    Map<String, Instant> since(Instant since) {
        Map<String, Instant> recent = new HashMap<>(lastByServer);
        recent.values().removeIf(since::isAfter);
        return recent;
    }
}
