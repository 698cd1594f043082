package dev.highlander.workloads.report.notify;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.PagedList;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.IndexedPods;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.cron.history.RunStore;
import dev.highlander.workloads.cron.rules.Run;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a cron job's runs from the API server when the caches show that they have changed. Not thread-safe. */
final class RunReader {
    private static final Logger log = LoggerFactory.getLogger(RunReader.class);
    /** How long a run waits for its output to reach the history. */
    private static final Duration OUTPUT_WAIT = Duration.ofSeconds(10);
    /** The same where only its output tells whether to report it. */
    private static final Duration NEEDED_OUTPUT_WAIT = Duration.ofMinutes(2);
    /** How long a Job's status may lag behind its pod's. */
    private static final Duration JOB_LAG = Duration.ofMinutes(1);

    private final RunStore store;
    /** A digest of what the caches showed at the last read. */
    private final Map<WorkloadKey, String> versions = new HashMap<>();

    RunReader(RunStore store) {
        this.store = store;
    }

    void retain(Set<WorkloadKey> keys) {
        versions.keySet().retainAll(keys);
    }

    List<RecordedRun> declared(WorkloadKey key, RunHistory.LastRun last, boolean notifyOnOutput, Instant now) {
        List<RecordedRun> current = store.current(key);
        String version = Notice
                .digest(last + current.stream().map(run -> run.name() + run.result()).toList().toString());
        if (version.equals(versions.get(key))) {
            return List.of();
        }
        boolean behind = store.isBehind(key);
        List<RecordedRun> runs = current;
        try {
            runs = store.list(key);
            if (!behind) {
                versions.put(key, version);
            }
        } catch (KubernetesClientException e) {
            log.warn("cannot read the run history, so only present Jobs are reported workload=\"{}\" error=\"{}\"", key,
                    ApiErrors.message(e));
        }
        return withLast(runs, last).stream()
                .map(run -> behind && isWithin(outputWait(run, notifyOnOutput), run.finishedAt(), now)
                        ? run.with(RunResult.Running, "", "")
                        : run)
                .toList();
    }

    private static Duration outputWait(RecordedRun run, boolean notifyOnOutput) {
        boolean stored = !run.attempts().isEmpty() && !run.attempts().getLast().output().isEmpty();
        return notifyOnOutput && run.result() == RunResult.Succeeded && !stored ? NEEDED_OUTPUT_WAIT : OUTPUT_WAIT;
    }

    /** An injected CronJob has no history, and no informer selects its Jobs. */
    List<RecordedRun> injected(WorkloadKey key, CronJob cron, List<Pod> pods, Instant now) {
        List<String> ends = pods.stream().flatMap(pod -> Attempts.lastEnded(pod).stream()).map(Attempt::finishedAt)
                .sorted().toList();
        String version = Notice.digest(cron.getMetadata().getResourceVersion() + ends);
        if (version.equals(versions.get(key))) {
            return List.of();
        }
        IndexedPods indexed = IndexedPods.of(pods);
        List<RecordedRun> runs = PagedList
                .<Job>filter(store.reader().client().resources(Job.class).inNamespace(key.namespace()),
                        job -> job.hasOwnerReferenceFor(cron))
                .stream().map(job -> runOf(job, indexed))
                .sorted(Comparator.comparing(run -> Timestamps.orEpoch(run.startedAt()))).toList();
        if (runs.stream().allMatch(run -> run.result().hasEnded())
                || ends.stream().noneMatch(end -> isWithin(JOB_LAG, end, now))) {
            versions.put(key, version);
        }
        return runs;
    }

    private static RecordedRun runOf(Job job, IndexedPods pods) {
        Run run = new Run(JobAttempts.with(job, pods.ownedBy(job)
                .flatMap(pod -> Attempts.of(pod, Optional.of(job)).stream())));
        RecordedRun recorded = run.recorded();
        if (run.finished() && !recorded.result().hasEnded()) {
            // Its program exited with 0 when it was interrupted. Only a declared cron job would repeat that.
            Attempt last = recorded.attempts().getLast();
            return recorded.with(last.result(), last.message(), last.finishedAt());
        }
        return recorded;
    }

    /** A Job can be pruned before the history has its run. The workload's record still has its result. */
    private static List<RecordedRun> withLast(List<RecordedRun> runs, RunHistory.LastRun last) {
        if (last.job().isEmpty() || runs.stream().anyMatch(run -> run.name().equals(last.job())
                // A run that times out in the pause of its retryDelay ends in a Job that has no pod.
                || (run.finishedAt().equals(last.time()) && run.result() == RunResult.TimedOut)
                || run.attempts().stream().anyMatch(attempt -> attempt.pod().startsWith(last.job())))) {
            return runs;
        }
        RecordedRun pruned = new RecordedRun(last.job(), "", last.time(), last.time(),
                last.error().isEmpty() ? RunResult.Succeeded : RunResult.Failed, last.error(), 0, List.of());
        return Stream.concat(runs.stream(), Stream.of(pruned))
                .sorted(Comparator.comparing(run -> Timestamps.orEpoch(run.startedAt()))).toList();
    }

    private static boolean isWithin(Duration span, String time, Instant now) {
        return Timestamps.orEpoch(time).plus(span).isAfter(now);
    }
}
