package dev.highlander.workloads.pipeline.apply;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.api.LogTail;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.PodEvents;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** Saves the cause and the output of a failed attempt in the workload's record, before its pod goes. */
public record ExitRecorder(KubernetesClient client) {
    private record Ended(Pod pod, Attempt attempt) {
        Instant time() {
            return Timestamps.orEpoch(attempt.finishedAt());
        }
    }

    /** The history with the newest failure. A success counts too if the pod will be deleted to stop a sidecar. */
    public RunHistory withLastExit(List<Pod> pods, RunHistory history) {
        RunHistory.Exit known = history.lastExit();
        return pods.stream()
                .flatMap(pod -> Attempts.lastEndedInAnyContainer(pod).map(attempt -> new Ended(pod, attempt)).stream())
                .filter(ended -> ended.attempt.exitCode() >= 0 && !ended.pod.isMarkedForDeletion())
                .filter(ended -> ended.attempt.result() == RunResult.Failed
                        || ended.attempt.result() == RunResult.TimedOut
                        || (ended.attempt.result() == RunResult.Succeeded
                                && new PodFacts(ended.pod).keptAliveBySidecar()))
                .max(Comparator.comparing(Ended::time).thenComparing(ended -> ended.attempt.id()))
                .filter(ended -> !ended.time().isBefore(Timestamps.orEpoch(known.time())))
                .map(ended -> history.with(exit(ended, known))).orElse(history);
    }

    private RunHistory.Exit exit(Ended ended, RunHistory.Exit known) {
        Attempt attempt = ended.attempt;
        boolean same = attempt.id().equals(known.id());
        // An event may explain the exit later. An outdated CRD drops the message, and writing it again would not help.
        if (same && (known.message().isEmpty() || !PodEvents.explains(attempt))) {
            return known;
        }
        return new RunHistory.Exit(attempt.id(), attempt.pod(), attempt.exitCode(), ended.time().toString(),
                same ? known.log() : new LogTail(client, ended.pod, attempt).finish(), attempt.message());
    }
}
