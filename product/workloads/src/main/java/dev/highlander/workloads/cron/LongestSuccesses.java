package dev.highlander.workloads.cron;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.cron.history.RunStore;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The duration of each cron job's longest recorded success. It reads a history again only after a further result. */
record LongestSuccesses(RunStore store, Map<WorkloadKey, Entry> known) {
    private static final Logger log = LoggerFactory.getLogger(LongestSuccesses.class);

    record Entry(RunHistory.LastRun lastRun, Optional<Duration> longest) {}

    Optional<Duration> of(WorkloadKey key, RunHistory.LastRun lastRun) {
        Entry entry = known.get(key);
        if (entry != null && entry.lastRun().equals(lastRun)) {
            return entry.longest();
        }
        try {
            Optional<Duration> longest = longest(store.list(key));
            known.put(key, new Entry(lastRun, longest));
            return longest;
        } catch (KubernetesClientException e) {
            log.warn("cannot read the run history to check for overdue runs workload=\"{}\" error=\"{}\"", key,
                    ApiErrors.message(e));
            return entry == null ? longest(store.current(key)) : entry.longest();
        }
    }

    private static Optional<Duration> longest(List<RecordedRun> runs) {
        return runs.stream().filter(run -> run.result() == RunResult.Succeeded)
                .map(run -> Duration.between(Timestamps.orEpoch(run.startedAt()), Timestamps.orEpoch(run.finishedAt())))
                .max(Comparator.naturalOrder());
    }
}
