package dev.highlander.workloads.process;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.HostProgram;
import dev.highlander.host.PodNotice;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Cause;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.FailureCount;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Action;
import dev.highlander.workloads.pipeline.plan.KindStrategy;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.plan.Turn;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Plans each pod name of a process with a {@link PodPlanner}, and merges the plans. The holder's gives the status, and an update replaces the holder last. */
public final class ProcessStrategy implements KindStrategy {
    /** How long an update waits for a new standby, which may never start. */
    private static final Duration STANDBY_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration STANDBY_POLL = Duration.ofSeconds(1);

    /** A pod name, with its pod if that exists. */
    private record Slot(Optional<Pod> pod, Plan plan) {
        boolean hasPod(Predicate<Pod> test) {
            return pod.isPresent() && test.test(pod.get());
        }
    }

    /** The first slot in this order gives the status. */
    private enum Rank {
        WENT_TO_BACKGROUND, COMPLETED, HOLDER, READY, RUNNING, NOT_FAILED, FAILED, GONE
    }

    @Override
    public Plan plan(Snapshot snapshot) {
        String holder = snapshot.tracked().guard().status().holder();
        Turn turn = snapshot.observed().turn().get();
        List<Slot> slots = planSlots(snapshot, turn);
        Comparator<Slot> byRank = Comparator.comparing(slot -> rank(slot, holder));
        slots.sort(byRank.thenComparing(slot -> !isLastFailure(slot, snapshot)));
        Plan plan = slots.getFirst().plan;
        List<Slot> others = slots.subList(1, slots.size());
        if (stopsRunningPod(slots.getFirst())
                && others.stream().noneMatch(ProcessStrategy::canTakeOver)
                && others.stream().anyMatch(other -> isStarting(other, snapshot.now()))) {
            plan = Plan.of(Phase.Replacing, Reason.SpecChanged, "the holder hands over when a new standby waits")
                    .requeue(STANDBY_POLL).about(plan.subject());
        }
        for (Slot other : others) {
            plan = plan.with(other.plan.actions()).requeue(other.plan.requeueAfter());
        }
        return plan.is(Phase.Replacing) || turn.waits() ? plan.requeue(Plan.RESYNC) : plan;
    }

    @Override
    public WorkloadStatus status(Snapshot snapshot, Plan plan, Optional<Fault> fault) {
        Optional<Pod> pod = findPod(snapshot, plan);
        Plan explained = pod.isPresent() ? explainPending(snapshot, plan, pod.get()) : plan;
        int failures = snapshot.history().failures().count();
        return ProcessStatus.of(explained, pod, failures, snapshot.observed().podError(), fault, snapshot.generation(),
                snapshot.previous(), snapshot.now());
    }

    /** Only an event says why a pod stays in ContainerCreating. */
    private static Plan explainPending(Snapshot snapshot, Plan plan, Pod pod) {
        boolean unexplained = plan.is(Phase.Pending) && plan.message().isEmpty() && !GuardedPod.isAtGate(pod)
                && new PodFacts(pod).lastError().isEmpty();
        if (!unexplained) {
            return plan;
        }
        Fault warning = snapshot.observed().warning().apply(pod).orElse(null);
        if (warning == null) {
            return plan;
        }
        return plan.reporting(Phase.Pending, new Cause.Quoted(warning.reason()), warning.message());
    }

    @Override
    public Map<String, Object> details(Snapshot snapshot, Plan plan) {
        Map<String, Object> details = new LinkedHashMap<>();
        Optional<Pod> pod = findPod(snapshot, plan);
        String pid = pod.map(PodNotice.COMMAND_PID::messageOf).orElse("");
        if (!pid.isEmpty() && new PodFacts(pod.orElseThrow()).running()) {
            details.put("pid", pid);
            details.put("server", pod.orElseThrow().getSpec().getNodeName());
        }
        pod.flatMap(exited -> NextStart.of(snapshot, plan, exited))
                .ifPresent(time -> details.put("nextStartTime", time.toString()));
        PodStatus status = pod.map(Pod::getStatus).orElse(null);
        if (status != null) {
            details.put("podPhase", requireNonNullElse(status.getPhase(), ""));
            details.put("podIP", requireNonNullElse(status.getPodIP(), ""));
            details.put("hostIP", requireNonNullElse(status.getHostIP(), ""));
        }
        return details;
    }

    private static Optional<Pod> findPod(Snapshot snapshot, Plan plan) {
        return plan.subject().or(snapshot::main).map(Pod.class::cast);
    }

    private static List<Slot> planSlots(Snapshot snapshot, Turn turn) {
        List<Pod> pods = snapshot.observed().objects().stream().map(Pod.class::cast).toList();
        String completion = snapshot.history().completion().fingerprint();
        boolean completed = !completion.isEmpty();
        Rendering rendering = snapshot.rendering().orElseThrow();
        int replicas = completed ? 1 : 1 + rendering.guarding().shape().standbys();
        Optional<String> completedBy = snapshot.tracked().guard().completedBy(completion);
        Counters counters = new Counters(snapshot.previous().restarts(), snapshot.previous().failuresInRow());
        Snapshot.PodTimers initialTimers = new Snapshot.PodTimers(counters, Duration.ZERO, Duration.ZERO);
        List<String> names = Marks.podNames(snapshot.key());
        List<Slot> slots = new ArrayList<>();
        int creatable = completed ? replicas : countCreatablePods(snapshot, pods);
        for (String name : names) {
            Optional<Pod> pod = pods.stream().filter(one -> one.getMetadata().getName().equals(name)).findFirst();
            if (pod.isEmpty()) {
                if (creatable <= 0) {
                    continue;
                }
                creatable--;
            }
            Optional<PodFacts> facts = pod.map(PodFacts::new);
            // Any pod may have been the holder. One that still waits for work which another has completed goes.
            boolean completedByOther = completedBy.isPresent() && !completedBy.get().equals(name);
            boolean superfluous = completedByOther && facts.isPresent() && !facts.get().finished();
            boolean desired = names.indexOf(name) < replicas && !superfluous;
            // The Lease tells of the holder's exit before its pod does, which alone shows whether that was a success.
            boolean didTheWork = completed && facts.isPresent()
                    && (hasEndedForGood(facts.get()) || completedBy.equals(Optional.of(name)));
            if (desired || didTheWork) {
                PodPlanner planner = createPlanner(snapshot, name, facts, turn);
                Snapshot.PodTimers timers = snapshot.tracked().pods().getOrDefault(name, initialTimers);
                Plan plan = planner.plan(pod, timers, () -> findPredecessor(snapshot, pods), completed);
                slots.add(new Slot(pod, plan));
            } else if (pod.isPresent()) {
                Plan removal = Planner.remove(snapshot.scope(), List.of(pod.get()), List.of());
                slots.add(new Slot(pod, removal.about(pod)));
            }
        }
        return slots;
    }

    /**
     * A standby takes over after a failure without asking the controller. So a process never has more pods that can still start its program than
     * {@code maxRestarts} leaves it starts. Deleting the pod that used up the limit allows one more start.
     */
    private static int countCreatablePods(Snapshot snapshot, List<Pod> pods) {
        ProcessSpec spec = (ProcessSpec) snapshot.rendering().orElseThrow().spec();
        if (spec.maxRestarts() < 0 || spec.restartPolicy() != RestartPolicy.Never) {
            return Integer.MAX_VALUE;
        }
        RunHistory.Failures failures = snapshot.history().failures();
        boolean lastFailedPodExists = pods.stream().anyMatch(pod -> FailureCount.isLast(failures, pod));
        int starts = Math.max(spec.maxRestarts() + 1 - failures.count(), lastFailedPodExists ? 0 : 1);
        int uncounted = (int) pods.stream().filter(pod -> !FailureCount.isCounted(failures, pod)).count();
        return starts - uncounted;
    }

    private static PodPlanner createPlanner(Snapshot snapshot, String podName, Optional<PodFacts> present, Turn turn) {
        Rendering rendering = snapshot.rendering().orElseThrow();
        String fingerprint = rendering.fingerprint();
        // The pod that did the work stays, with its log, although the controller's settings have changed since.
        if (present.isPresent() && hasEndedForGood(present.get())) {
            String own = present.get().annotation(Marks.FINGERPRINT);
            if (!own.isEmpty() && own.equals(snapshot.history().completion().fingerprint())) {
                fingerprint = own;
            }
        }
        String ownerUid = snapshot.owner().isEmpty() ? Marks.FILE_OWNER : snapshot.ownerUid();
        Supplier<Rendered> plain = () -> rendering.plain().getFirst();
        Supplier<Rendered> create = () -> {
            Rendered pod = rendering.objects().getFirst();
            pod.object().getMetadata().setName(podName);
            return pod;
        };
        return new PodPlanner(snapshot.scope(), (ProcessSpec) rendering.spec(), ownerUid, fingerprint,
                snapshot.configDigest(), plain, create, snapshot.history().failures().count(), turn);
    }

    private static boolean hasEndedForGood(PodFacts pod) {
        return pod.completed() || Attempts.wentToBackground(pod.pod());
    }

    /** Two pods may exist at once only if both are guarded. */
    private static String findPredecessor(Snapshot snapshot, List<Pod> pods) {
        boolean guarded = snapshot.rendering().flatMap(Rendering::guard).isPresent();
        for (Pod pod : pods) {
            if (!new PodFacts(pod).ended() && !(guarded && GuardedPod.isGuarded(pod.getSpec()))) {
                return HostProgram.isIn(pod.getSpec()) ? "its old process" : DisplayNames.of(pod);
            }
        }
        return snapshot.observed().predecessor().get();
    }

    private static Rank rank(Slot slot, String holder) {
        if (slot.plan.is(Reason.WentToBackground)) {
            return Rank.WENT_TO_BACKGROUND;
        }
        if (slot.plan.is(Phase.Completed)) {
            return Rank.COMPLETED;
        }
        if (slot.hasPod(pod -> pod.getMetadata().getName().equals(holder))) {
            return Rank.HOLDER;
        }
        if (slot.hasPod(pod -> new PodFacts(pod).ready()) && !slot.plan.gone()) {
            return Rank.READY;
        }
        if (slot.plan.is(Phase.Running)) {
            return Rank.RUNNING;
        }
        if (slot.plan.gone()) {
            return Rank.GONE;
        }
        return slot.plan.is(Phase.Failed) ? Rank.FAILED : Rank.NOT_FAILED;
    }

    private static boolean isLastFailure(Slot slot, Snapshot snapshot) {
        return slot.plan.is(Phase.Failed)
                && slot.hasPod(pod -> FailureCount.isLast(snapshot.history().failures(), pod));
    }

    private static boolean stopsRunningPod(Slot slot) {
        boolean stopsForChange = slot.plan.actions().stream().anyMatch(ProcessStrategy::isStopForChange);
        return stopsForChange && slot.hasPod(pod -> new PodFacts(pod).running());
    }

    private static boolean isStopForChange(Action action) {
        return action instanceof Action.Stop stop
                && (stop.reason() == Action.StopReason.CHANGED || stop.reason() == Action.StopReason.CONFIG_CHANGED);
    }

    private static boolean canTakeOver(Slot slot) {
        return slot.plan.is(Phase.Running) && slot.hasPod(GuardedPod::isAtGate);
    }

    private static boolean isStarting(Slot slot, Instant now) {
        boolean stopsPod = slot.plan.actions().stream().anyMatch(Action.Stop.class::isInstance);
        if (stopsPod || slot.pod.isEmpty()) {
            return true;
        }
        ObjectMeta metadata = slot.pod.get().getMetadata();
        Instant created = Timestamps.orEpoch(metadata.getCreationTimestamp());
        Instant since = Timestamps.parse(metadata.getDeletionTimestamp()).orElse(created);
        return now.isBefore(since.plus(STANDBY_TIMEOUT));
    }
}
