package dev.highlander.workloads.host;

import dev.highlander.host.HostProgram;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.Timestamps;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The servers on which one worker has failed three times in a row, each within ten seconds. Thread-safe. */
final class QuickFailures {
    private static final int LIMIT = 3;

    private final Map<String, Integer> countByServer = new HashMap<>();
    private Set<String> countedIds = Set.of();
    private String fingerprint = "";

    /** Counts the attempts that the worker's pods show. A new spec, or an attempt that lasts longer, clears all counts. */
    synchronized void observe(String specFingerprint, List<Attempt> attempts) {
        if (!specFingerprint.equals(fingerprint)) {
            fingerprint = specFingerprint;
            clear();
        }
        Set<String> endedIds = new HashSet<>();
        for (Attempt attempt : attempts) {
            if (attempt.result().hasEnded() && endedIds.add(attempt.id()) && !countedIds.contains(attempt.id())) {
                count(attempt);
            }
        }
        countedIds = endedIds;
    }

    synchronized void clear() {
        countByServer.clear();
    }

    synchronized Set<String> servers() {
        Map<String, Integer> reached = new HashMap<>(countByServer);
        reached.values().removeIf(count -> count < LIMIT);
        return reached.keySet();
    }

    private void count(Attempt attempt) {
        if (attempt.result() == RunResult.Interrupted) {
            return; // it may only have waited for its lease
        }
        Duration lasted = Duration.between(Timestamps.orEpoch(attempt.startedAt()),
                Timestamps.orEpoch(attempt.finishedAt()));
        if (lasted.compareTo(HostProgram.STARTED_AFTER) >= 0) {
            clear();
        } else if (attempt.result() == RunResult.Failed) {
            countByServer.merge(attempt.server(), 1, Integer::sum);
        }
    }
}
