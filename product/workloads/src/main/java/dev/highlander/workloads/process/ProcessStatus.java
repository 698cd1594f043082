package dev.highlander.workloads.process;

import dev.highlander.host.PodNotice;
import dev.highlander.host.RestartDelay;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Figures;
import dev.highlander.workloads.base.reasons.Finding;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.pipeline.plan.Plan;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/** The status of a process, from its plan and its pod. */
public final class ProcessStatus {
    private ProcessStatus() {}

    public static WorkloadStatus of(Plan plan, Optional<Pod> pod, int failures, Function<Pod, String> errorOf,
            Optional<Fault> fault,
            long generation, WorkloadStatus previous, Instant now) {
        Phase phase = plan.phase().orElseThrow();
        Optional<PodFacts> facts = pod.filter(_ -> !plan.is(Reason.NameClash)).map(PodFacts::new);
        boolean active = facts.map(PodFacts::running).orElse(false) && phase != Phase.Stopping;
        boolean ready = facts.map(PodFacts::ready).orElse(false);
        boolean pauses = phase == Phase.BackingOff && plan.reason().name().equals(RestartDelay.REASON);
        boolean healthy = (active && ready && phase == Phase.Running) || phase == Phase.Completed
                || phase == Phase.Suspended || pauses;
        Finding finding = new Finding(phase, plan.reason().name(), plan.message(), active, ready, healthy,
                pauses ? "" : error(phase, plan.message(), facts, failures, errorOf, previous),
                facts.flatMap(PodFacts::readySince));

        int replaced = facts.map(it -> Counters.of(it.pod()).restarts()).orElse(previous.restarts());
        return fault.filter(_ -> phase == Phase.Running).map(finding::with).orElse(finding)
                .status(Figures.ofProcess(facts.map(it -> it.pod().getMetadata().getName()).orElse(""),
                        replaced + facts.map(ProcessStatus::restartsInPlace).orElse(0), failures), generation,
                        previous, now);
    }

    /** A start after an orderly shutdown of the server is no restart. */
    private static int restartsInPlace(PodFacts pod) {
        return Math.max(0, pod.restartsInPlace() - PodNotice.SHUTDOWN_RESTARTS.countOf(pod.pod()));
    }

    /** The error of a failed pod stays in the status of its replacements, until the count of failures is reset. A wait for a node does not. */
    private static String error(Phase phase, String message, Optional<PodFacts> pod, int failures,
            Function<Pod, String> errorOf,
            WorkloadStatus previous) {
        Optional<String> own = pod.map(PodFacts::pod).map(errorOf).filter(text -> !text.isEmpty());
        boolean followsFailure = pod.map(_ -> failures > 0).orElse(phase != Phase.Running)
                && previous.phase() != Phase.Refused && !previous.lastError().startsWith("cannot be scheduled");
        return switch (phase) {
            case Refused -> message;
            case Completed, Suspended -> "";
            case Failed -> own.map(text -> text + "; " + message).orElse(message);
            case Pending, Scheduled, Running, Replacing, BackingOff, Stalled, Stopping, Unknown ->
                own.orElse(phase == Phase.Pending && !message.isEmpty()
                        ? message
                        : followsFailure ? previous.lastError() : "");
        };
    }
}
