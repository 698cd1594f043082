package dev.highlander.workloads.cron.history;

import dev.highlander.host.HostProgram;
import dev.highlander.host.RunWrites;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.api.LogTail;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.Interruptions;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.cron.rules.Run;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Jobs of one cron job that are active or not yet in its history, and the output that is being read for them. Thread-safe. */
final class PendingRuns {
    /** Twice the time between two reconciliations of an active run. */
    private static final Duration BEFORE_DEADLINE = Duration.ofSeconds(10);
    /** A host program's output may be an alarm, and a busy server's first response takes seconds. No run waits for this. */
    private static final Duration HOST_LOG_TIMEOUT = Duration.ofSeconds(15);

    private final Scope scope;
    /** The last version of each Job that was seen, by uid. */
    private final Map<String, Job> jobs = new LinkedHashMap<>();
    private final Map<String, LogTail> tails = new HashMap<>();
    /** The names of the pods that are not being deleted. Of any other, only this leader may know the outcome. */
    private Set<String> lastingPods = Set.of();
    /** Since when the history has waited for a Job to complete, in nanoseconds; null if it does not. */
    private @Nullable Long waitingSince;

    PendingRuns(Scope scope) {
        this.scope = scope;
    }

    Scope scope() {
        return scope;
    }

    synchronized void observe(List<Job> present, List<Pod> pods) {
        lastingPods = pods.stream().filter(pod -> !pod.isMarkedForDeletion()).map(pod -> pod.getMetadata().getName())
                .collect(Collectors.toSet());
        for (Job job : present) {
            if (RunRecorder.isUnrecorded(job) || !new Run(job).recorded().result().hasEnded()) {
                jobs.merge(job.getMetadata().getUid(), job,
                        (known, seen) -> new Run(known).finished() && !new Run(seen).finished() ? known : seen);
            }
        }
        // Beyond the limit while the history cannot be written, or runs pile up. Then results go before active runs.
        List<Job> newestFirst = RunStore.lastOfEachRun(jobs.values()).reversed();
        jobs.keySet().retainAll(Stream.concat(newestFirst.stream().filter(RunRecorder::isUnrecorded),
                newestFirst.stream().filter(job -> !RunRecorder.isUnrecorded(job)))
                .limit(RunRetention.MAX_RUNS).map(job -> job.getMetadata().getUid()).collect(Collectors.toSet()));
        closeUnusedTails();
    }

    /** Starts to read the logs of attempts that have ended, and of those whose pod Kubernetes is about to delete together with its log. */
    synchronized void readLogs(KubernetesClient client, List<Pod> pods, Instant now) {
        Map<String, Boolean> endsSoonByLog = new HashMap<>();
        for (Job job : jobs.values()) {
            boolean endsSoon = new Run(job).isStopRequested() || job.isMarkedForDeletion()
                    || Interruptions.deadline(job).filter(now.plus(BEFORE_DEADLINE)::isAfter).isPresent();
            JobAttempts.of(job).forEach(attempt -> endsSoonByLog.merge(logId(attempt), endsSoon, Boolean::logicalOr));
        }
        for (Pod pod : pods) {
            for (Attempt attempt : Attempts.of(pod, Optional.empty())) {
                Boolean endsSoon = endsSoonByLog.get(logId(attempt));
                if (endsSoon != null && (endsSoon || attempt.result().hasEnded() || pod.isMarkedForDeletion())) {
                    tails.computeIfAbsent(logId(attempt), _ -> new LogTail(client, pod, attempt));
                }
            }
        }
    }

    synchronized List<Job> jobs() {
        return List.copyOf(jobs.values());
    }

    /**
     * How much longer the history should wait; zero or less if it is due. When a host program has exited with 0, its Job is about to
     * complete, and one write can then store both. The pod shows the exit meanwhile.
     */
    synchronized Duration delayForResult(TimeSource time) {
        List<Job> unrecorded = jobs.values().stream().filter(RunRecorder::isUnrecorded).toList();
        if (unrecorded.isEmpty() || !unrecorded.stream().allMatch(this::isAboutToComplete)) {
            waitingSince = null;
            return Duration.ZERO;
        }
        if (waitingSince == null) {
            waitingSince = time.nanos();
        }
        return RunWrites.HISTORY_DELAY.minus(time.since(waitingSince));
    }

    private boolean isAboutToComplete(Job job) {
        List<Attempt> attempts = JobAttempts.of(job);
        return HostProgram.isRun(job) && !job.isMarkedForDeletion() && !new Run(job).finished() && !attempts.isEmpty()
                && attempts.getLast().result() == RunResult.Succeeded && lastingPods.contains(attempts.getLast().pod());
    }

    synchronized List<LogTail> tails() {
        return List.copyOf(tails.values());
    }

    /** Waits for the output of an attempt that has ended. */
    String output(Attempt attempt) {
        Duration timeout = attempt.server().isEmpty() ? LogTail.TIMEOUT : HOST_LOG_TIMEOUT;
        return tail(attempt).map(tail -> tail.finish(timeout)).orElseGet(() -> LogTail.note(attempt,
                "the output is unavailable: the log was gone before a leader could read it"));
    }

    /** Forgets a Job whose run is stored, unless a later version of it has been seen. */
    synchronized void remove(Job job) {
        jobs.remove(job.getMetadata().getUid(), job);
        closeUnusedTails();
    }

    private synchronized Optional<LogTail> tail(Attempt attempt) {
        return Optional.ofNullable(tails.get(logId(attempt)));
    }

    private void closeUnusedTails() {
        Set<String> used = jobs.values().stream().flatMap(job -> JobAttempts.of(job).stream()).map(PendingRuns::logId)
                .collect(Collectors.toSet());
        tails.entrySet().stream().filter(tail -> !used.contains(tail.getKey()))
                .forEach(tail -> tail.getValue().close());
        tails.keySet().retainAll(used);
    }

    private static String logId(Attempt attempt) {
        return attempt.id() + "/" + attempt.container();
    }
}
