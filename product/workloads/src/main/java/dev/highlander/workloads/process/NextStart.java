package dev.highlander.workloads.process;

import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.PodFields;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** When a process that has exited starts again. Pure. */
final class NextStart {
    /** As the kubelet and our node write it. */
    private static final Pattern BACK_OFF = Pattern.compile("back-off (\\S+) ");

    private NextStart() {}

    /** Empty unless the process is in the pause before a restart. */
    static Optional<Instant> of(Snapshot snapshot, Plan plan, Pod pod) {
        Optional<Instant> exit = new PodFacts(pod).lastEnd().flatMap(end -> Timestamps.parse(end.getFinishedAt()));
        if (exit.isEmpty() || !plan.is(Phase.BackingOff)) {
            return Optional.empty();
        }
        if (plan.is(Reason.BackOff)) {
            ProcessSpec spec = (ProcessSpec) snapshot.rendering().orElseThrow().spec();
            return Optional.of(exit.get().plus(PodPlanner.restartDelay(spec, snapshot.history().failures().count())));
        }
        ContainerStatus main = new PodFields(pod).mainStatus().orElseThrow();
        if (main.getState() == null || main.getState().getWaiting() == null) {
            return Optional.empty();
        }
        Matcher backOff = BACK_OFF.matcher(String.valueOf(main.getState().getWaiting().getMessage()));
        return backOff.lookingAt() ? Spans.parse(backOff.group(1)).map(exit.get()::plus) : Optional.empty();
    }
}
