package dev.highlander.workloads.controller;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.api.EventRecorder;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.IndexedPods;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.cache.PodExits;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Reports each attempt and run that ends during a term once, to the metrics, and each failed attempt as an event. Thread-safe for different workloads. */
public final class AttemptReporter {
    private final EventRecorder events;
    private final PodExits exits;
    private final WorkloadListener listener;
    private final Instant termStart;
    /** The ended attempts and runs that the workload's objects still show. */
    private final Map<WorkloadKey, Set<String>> reported;

    public AttemptReporter(LeaderApi leader, PodExits exits, WorkloadListener listener, Instant termStart) {
        this.events = leader.events();
        this.exits = exits;
        this.listener = listener;
        this.termStart = termStart.truncatedTo(ChronoUnit.SECONDS);
        this.reported = leader.memory().newMap();
    }

    /** {@code jobs} are those of a declared cron job, which also know the attempts of pods that are gone. */
    public void report(EventSubject subject, List<Pod> pods, List<Job> jobs) {
        Set<String> before = reported.getOrDefault(subject.key(), Set.of());
        // A node's clock may be behind, so the time only decides for what had ended when it was first seen.
        boolean watched = reported.containsKey(subject.key());
        Set<String> ended = new HashSet<>();
        BiPredicate<String, String> isNew = (id, time) -> ended.add(id) && !before.contains(id)
                && (watched || !Timestamps.parse(time).orElse(termStart).isBefore(termStart));
        Stream<Attempt> ofPods = Stream.concat(
                pods.stream().flatMap(pod -> Attempts.of(pod, Optional.empty()).stream()),
                exits.ofRemovedPod(subject.key()).stream());
        Stream.concat(jobs.stream().flatMap(job -> JobAttempts.of(job).stream()), ofPods)
                .filter(attempt -> attempt.result().hasEnded()).forEach(attempt -> {
                    // A probe's event can arrive after an exit with 0 was reported as a success.
                    boolean corrected = attempt.cause() == Attempt.Cause.Probe && attempt.exitCode() == 0
                            && isNew.test(attempt.id() + "/probe", attempt.finishedAt());
                    if (isNew.test(attempt.id(), attempt.finishedAt()) || corrected) {
                        report(subject, attempt, pods, jobs);
                    }
                });
        for (Job job : jobs) {
            RecordedRun run = new Run(job).recorded();
            if (run.result().hasEnded() && isNew.test(job.getMetadata().getUid(), run.finishedAt())) {
                listener.runEnded(subject.key(), run.result(), new Run(job).duration());
            }
        }
        if (ended.isEmpty() && pods.isEmpty()) {
            reported.remove(subject.key());
        } else {
            reported.put(subject.key(), Set.copyOf(ended));
        }
    }

    private void report(EventSubject subject, Attempt attempt, List<Pod> pods, List<Job> jobs) {
        listener.attemptEnded(subject.key(), attempt);
        if (attempt.result() == RunResult.Failed) {
            listener.broke(subject.key(), "process-failed");
            events.warning(subject, Reason.AttemptFailed, describeFailure(attempt, pods, jobs));
        }
    }

    /** A container's failure names its pod. A host program's names its run, if it has one. */
    private static String describeFailure(Attempt attempt, List<Pod> pods, List<Job> jobs) {
        if (attempt.server().isEmpty()) {
            return "pod " + attempt.pod() + ": " + attempt.message();
        }
        for (Job job : jobs) {
            Stream<String> podsOfJob = Stream.concat(JobAttempts.of(job).stream().map(Attempt::pod),
                    IndexedPods.of(pods).ownedBy(job).map(pod -> pod.getMetadata().getName()));
            if (podsOfJob.anyMatch(attempt.pod()::equals)) {
                return DisplayNames.of(job) + ": " + attempt.message();
            }
        }
        return attempt.message();
    }
}
