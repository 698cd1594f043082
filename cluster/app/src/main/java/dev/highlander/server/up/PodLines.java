package dev.highlander.server.up;

import dev.highlander.console.model.EventView;
import dev.highlander.host.HostProgram;
import dev.highlander.host.ProgramRef;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.DisplayNames;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The lines that {@code up} prints for a pod's status. Those of a host program name its workload, run and server instead of its pod. A failure
 * gets its line from the controller's warning, and the start of a container from its event.
 */
final class PodLines {
    private PodLines() {}

    /** For a pod that is seen for the first time: the starts from {@code since} on. */
    static List<EventView> since(Instant since, Pod pod, Instant now) {
        return starts(pod).stream().filter(attempt -> !Timestamps.orEpoch(attempt.startedAt()).isBefore(since))
                .map(_ -> started(pod, now)).toList();
    }

    /** For a change of a pod. A short run reports its start and its exit at once. */
    static List<EventView> between(Pod before, Pod pod, Instant now) {
        List<String> startedBefore = starts(before).stream().map(Attempt::id).toList();
        List<Attempt> started = starts(pod).stream().filter(attempt -> !startedBefore.contains(attempt.id())).toList();
        List<EventView> lines = new ArrayList<>();
        started.stream().filter(attempt -> attempt.result().hasEnded()).forEach(_ -> lines.add(started(pod, now)));
        Attempt ended = Attempts.lastEnded(pod).orElse(null);
        if (ended != null && !ended.id().equals(Attempts.lastEnded(before).map(Attempt::id).orElse(""))) {
            exited(pod, ended, now).ifPresent(lines::add);
        }
        started.stream().filter(attempt -> !attempt.result().hasEnded()).forEach(_ -> lines.add(started(pod, now)));
        return lines;
    }

    /** The attempts of a host program whose command has started. */
    private static List<Attempt> starts(Pod pod) {
        if (!HostProgram.isIn(pod.getSpec())) {
            return List.of();
        }
        String main = pod.getSpec().getContainers().getFirst().getName();
        return Attempts.of(pod, Optional.empty()).stream()
                .filter(attempt -> attempt.container().equals(main) && attempt.cause() != Attempt.Cause.StartFailed)
                .toList();
    }

    private static EventView started(Pod pod, Instant now) {
        return new EventView(now, false, "Started", subject(pod), where(pod), 1);
    }

    private static Optional<EventView> exited(Pod pod, Attempt attempt, Instant now) {
        String message;
        if (attempt.result() == RunResult.Succeeded) {
            message = DisplayNames.ofHostObject(pod).orElse("main") + " exited with code 0";
        } else if (attempt.result() == RunResult.Interrupted && ProgramRef.jobOf(pod) == null) {
            // Only its Job can tell an interrupted run from one that was stopped or timed out.
            message = attempt.message();
        } else {
            return Optional.empty();
        }
        return Optional.of(new EventView(now, false, attempt.result().name(), subject(pod), message, 1));
    }

    private static String subject(Pod pod) {
        Optional<WorkloadKey> workload = new MarkedObject(pod).workload();
        return workload.isPresent() && HostProgram.isIn(pod.getSpec())
                ? workload.get().toString()
                : "Pod " + pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
    }

    private static String where(Pod pod) {
        String run = ProgramRef.jobOf(pod) == null ? "" : DisplayNames.of(pod) + " ";
        return run + "on server " + pod.getSpec().getNodeName();
    }
}
