package dev.highlander.workloads.internal.kinds.process;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.Guard;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.pipeline.attempt.FailureCount;
import dev.highlander.workloads.internal.pipeline.desired.Rendering;
import dev.highlander.workloads.internal.pipeline.plan.Action;
import dev.highlander.workloads.internal.pipeline.plan.KindStrategy;
import dev.highlander.workloads.internal.pipeline.plan.Plan;
import dev.highlander.workloads.internal.pipeline.plan.Planner;
import dev.highlander.workloads.internal.pipeline.reason.Cause;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.snapshot.Snapshot;
import dev.highlander.workloads.process.Counters;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.Rendered;
import dev.highlander.workloads.render.Renderer;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Plans each pod name of a process with a {@link PodPlanner}, and merges the plans. The holder's gives the status, and an update replaces the holder last. */
public final class ProcessStrategy implements KindStrategy {
    /** How long an update waits for a new standby, which may never start. */
    private static final Duration STANDBY_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration STANDBY_POLL = Duration.ofSeconds(1);

    /** A pod name, with its pod if that exists. */
    private record Slot(Optional<Pod> pod, Plan plan) {}

    /** Every name that a pod of a process can have; without standbys it has the first. */
    public static List<String> podNames(WorkloadKey process) {
        String first = Renderer.podName(process.name());
        return IntStream.rangeClosed(1, Guard.MOST_STANDBYS + 1)
                .mapToObj(number -> number == 1 ? first : first + "-" + number).toList();
    }

    @Override
    public Plan plan(Snapshot snapshot) {
        String holder = snapshot.tracked().guard().status().holder();
        List<Slot> slots = slots(snapshot).stream().sorted(Comparator.comparingInt((Slot slot) -> rank(slot, holder))
                .thenComparing(slot -> slot.pod.filter(
                        pod -> slot.plan.is(Phase.Failed) && FailureCount.isLast(snapshot.history().failures(), pod))
                        .isEmpty()))
                .toList();
        Plan plan = slots.getFirst().plan;
        List<Slot> others = slots.subList(1, slots.size());
        if (stopsRunningPod(slots.getFirst()) && others.stream().noneMatch(ProcessStrategy::canTakeOver)
                && others.stream().anyMatch(other -> isStarting(other, snapshot.now()))) {
            plan = Plan.of(Phase.Replacing, Reason.SpecChanged, "the holder hands over when a new standby waits")
                    .requeue(STANDBY_POLL).about(plan.subject());
        }
        for (Slot other : others) {
            plan = plan.with(other.plan.actions()).requeue(other.plan.requeueAfter());
        }
        return plan.is(Phase.Replacing) ? plan.requeue(Plan.RESYNC) : plan;
    }

    @Override
    public WorkloadStatus status(Snapshot snapshot, Plan plan, Optional<Fault> fault) {
        Optional<Pod> pod = pod(snapshot, plan);
        // Only an event says why a pod stays in ContainerCreating.
        Plan explained = pod
                .filter(it -> plan.is(Phase.Pending) && plan.message().isEmpty() && !GuardedPod.isAtGate(it)
                        && new PodFacts(it).lastError().isEmpty())
                .flatMap(snapshot.observed().warning())
                .map(cause -> plan.reporting(Phase.Pending, new Cause.Quoted(cause.reason()), cause.message()))
                .orElse(plan);
        return ProcessStatus.of(explained, pod, snapshot.history().failures().count(), snapshot.observed().podError(),
                fault, snapshot.generation(),
                snapshot.previous(), snapshot.now());
    }

    @Override
    public Map<String, Object> details(Snapshot snapshot, Plan plan) {
        Map<String, Object> details = new LinkedHashMap<>();
        pod(snapshot, plan).map(Pod::getStatus).ifPresent(status -> {
            details.put("podPhase", requireNonNullElse(status.getPhase(), ""));
            details.put("podIP", requireNonNullElse(status.getPodIP(), ""));
            details.put("hostIP", requireNonNullElse(status.getHostIP(), ""));
        });
        return details;
    }

    private static Optional<Pod> pod(Snapshot snapshot, Plan plan) {
        return plan.subject().or(snapshot::main).map(Pod.class::cast);
    }

    private static List<Slot> slots(Snapshot snapshot) {
        List<Pod> pods = snapshot.observed().objects().stream().map(Pod.class::cast).toList();
        String completion = snapshot.history().completion().fingerprint();
        boolean completed = !completion.isEmpty();
        Rendering rendering = snapshot.rendering().orElseThrow();
        int replicas = completed ? 1 : 1 + rendering.guarding().standbys(rendering.spec());
        Optional<String> completedBy = snapshot.tracked().guard().completedBy(completion);
        Snapshot.PodTimers unseen = new Snapshot.PodTimers(
                new Counters(snapshot.previous().restarts(), snapshot.previous().failuresInRow()),
                Duration.ZERO, Duration.ZERO);
        List<String> names = podNames(snapshot.key());
        List<Slot> slots = new ArrayList<>();
        int creatable = completed ? replicas : creatablePods(snapshot, pods);
        for (String name : names) {
            Optional<Pod> pod = pods.stream().filter(one -> one.getMetadata().getName().equals(name)).findFirst();
            if (pod.isEmpty() && creatable-- <= 0) {
                continue;
            }
            Optional<PodFacts> facts = pod.map(PodFacts::new);
            // Any pod may have been the holder. One that still waits for work which another has completed goes.
            boolean superfluous = completedBy.filter(other -> !other.equals(name)).isPresent()
                    && facts.filter(it -> !it.finished()).isPresent();
            if ((names.indexOf(name) < replicas && !superfluous)
                    || (completed && facts.filter(PodFacts::completed).isPresent())) {
                slots.add(new Slot(pod,
                        planner(snapshot, name, facts).plan(pod, snapshot.tracked().pods().getOrDefault(name, unseen),
                                () -> predecessor(snapshot, pods), completed)));
            } else if (pod.isPresent()) {
                slots.add(new Slot(pod, Planner.remove(snapshot.scope(), List.of(pod.get()), List.of()).about(pod)));
            }
        }
        return slots;
    }

    /**
     * A standby takes over after a failure without asking the controller. So a process never has more pods that can still start its program than
     * {@code maxRestarts} leaves it starts. Deleting the pod that used up the limit allows one more start.
     */
    private static int creatablePods(Snapshot snapshot, List<Pod> pods) {
        ProcessSpec spec = (ProcessSpec) snapshot.rendering().orElseThrow().spec();
        if (spec.maxRestarts() < 0 || spec.restartPolicy() != RestartPolicy.Never) {
            return Integer.MAX_VALUE;
        }
        RunHistory.Failures failures = snapshot.history().failures();
        int starts = Math.max(spec.maxRestarts() + 1 - failures.count(),
                pods.stream().anyMatch(pod -> FailureCount.isLast(failures, pod)) ? 0 : 1);
        return starts - (int) pods.stream().filter(pod -> !FailureCount.isCounted(failures, pod)).count();
    }

    private static PodPlanner planner(Snapshot snapshot, String podName, Optional<PodFacts> present) {
        Rendering rendering = snapshot.rendering().orElseThrow();
        // The pod that did the work stays, with its log, although the controller's settings have changed since.
        String fingerprint = present.filter(PodFacts::completed).map(pod -> pod.annotation(Marks.FINGERPRINT))
                .filter(own -> !own.isEmpty() && own.equals(snapshot.history().completion().fingerprint()))
                .orElse(rendering.fingerprint());
        return new PodPlanner(snapshot.scope(), (ProcessSpec) rendering.spec(),
                snapshot.owner().isEmpty() ? Marks.FILE_OWNER : snapshot.ownerUid(),
                fingerprint, snapshot.configDigest(), () -> rendering.plain().getFirst(), () -> {
                    Rendered pod = rendering.objects().getFirst();
                    pod.object().getMetadata().setName(podName);
                    return pod;
                }, snapshot.history().failures().count());
    }

    /** Two pods may exist at once only if both are guarded. */
    private static String predecessor(Snapshot snapshot, List<Pod> pods) {
        boolean guarded = snapshot.rendering().flatMap(Rendering::guard).isPresent();
        return pods.stream()
                .filter(pod -> !new PodFacts(pod).ended() && !(guarded && GuardedPod.isGuarded(pod.getSpec())))
                .findFirst()
                .map(pod -> "pod " + pod.getMetadata().getName()).orElseGet(snapshot.observed().predecessor());
    }

    /** The slot with the lowest rank gives the status. */
    private static int rank(Slot slot, String holder) {
        return List.of(slot.plan.is(Phase.Completed),
                slot.pod.filter(pod -> pod.getMetadata().getName().equals(holder)).isPresent(),
                slot.pod.map(PodFacts::new).filter(PodFacts::ready).isPresent() && !slot.plan.gone(),
                slot.plan.is(Phase.Running),
                !slot.plan.is(Phase.Failed) && !slot.plan.gone(), !slot.plan.gone(), true).indexOf(true);
    }

    private static boolean stopsRunningPod(Slot slot) {
        return slot.plan.actions().stream().anyMatch(action -> action instanceof Action.Stop stop
                && (stop.reason() == Action.StopReason.CHANGED || stop.reason() == Action.StopReason.CONFIG_CHANGED))
                && slot.pod.map(PodFacts::new).filter(PodFacts::running).isPresent();
    }

    private static boolean canTakeOver(Slot slot) {
        return slot.plan.is(Phase.Running) && slot.pod.filter(GuardedPod::isAtGate).isPresent();
    }

    private static boolean isStarting(Slot slot, Instant now) {
        return slot.plan.actions().stream().anyMatch(Action.Stop.class::isInstance) || slot.pod.map(Pod::getMetadata)
                .map(pod -> Timestamps.parse(pod.getDeletionTimestamp())
                        .orElseGet(() -> Timestamps.orEpoch(pod.getCreationTimestamp())))
                .map(since -> now.isBefore(since.plus(STANDBY_TIMEOUT))).orElse(true);
    }
}
