package dev.highlander.workloads.guard.outage;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.outage.OutageFacts.Candidates;
import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.outage.OutagePart.Delay;
import dev.highlander.workloads.guard.outage.OutagePart.Kind;
import dev.highlander.workloads.guard.outage.OutagePart.Rest;
import dev.highlander.workloads.guard.pod.ForcedDeletion;
import dev.highlander.workloads.guard.pod.GatedProbes;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.pod.OrdinalOrder;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Toleration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Estimates the outage after the loss of a holder's node.
 *
 * <ol>
 * <li>The lease expires.
 * <li>A standby takes over, or the pod is replaced.
 * <li>The new pod waits for its {@link VolumeDelays volumes} and {@link ImageDelays images}.
 * <li>The program starts, and its probes wait for their initial delay.
 * </ol>
 */
public final class OutageEstimator {
    private static final Duration LARGEST_SMALL_DELAY = Duration.ofSeconds(5);
    /** Kubernetes' default {@code node-monitor-grace-period}, before and since 1.32. */
    private static final Duration EARLIEST_TAINT = Duration.ofSeconds(40);
    private static final Duration LATEST_TAINT = Duration.ofSeconds(50);
    private static final String UNREACHABLE = "node.kubernetes.io/unreachable";

    private OutageEstimator() {}

    public static OutageEstimate estimate(OutageFacts facts) {
        return new OutageEstimate(Stream.of(Stream.of(lease(facts)), replacement(facts).stream(),
                VolumeDelays.of(facts).stream(), ImageDelays.of(facts).stream(), Stream.of(start(facts)), probes(facts))
                .flatMap(parts -> parts).toList());
    }

    /** Whether the lost pod stays until Kubernetes or a person removes it. */
    static boolean staysOnLostNode(OutageFacts facts) {
        return facts.controller() instanceof Controller.Absent || UnguardedWriters.areIn(facts.holder())
                || VolumeDelays.keepPod(facts);
    }

    private static OutagePart lease(OutageFacts facts) {
        if (facts.paused()) {
            return new OutagePart(Kind.LEASE, Delay.INDEFINITE, true,
                    "the workload is paused, so its lease is kept for the lost pod", "run `highlander unpause`");
        }
        if (facts.hostsApiServer()) {
            return new OutagePart(Kind.LEASE, Delay.INDEFINITE, true,
                    "the only API server runs on the holder's node, and nothing fails over without one",
                    "keep the pod off that node, or run three API servers");
        }
        if (!facts.clearable()) {
            return new OutagePart(Kind.LEASE, Delay.of(GuardedPod.outageTolerance(facts.holder())), true,
                    "too few of the holder's witnesses are on other nodes that are ready, so the outage tolerance has to pass",
                    "repair the nodes that are not ready");
        }
        return new OutagePart(Kind.LEASE, GuardedPod.leaseDuration(facts.holder()).map(Delay::of).orElse(Delay.UNKNOWN),
                false, "the lost holder's lease has to expire",
                "a shorter " + leaseSetting(facts) + " is faster, and tolerates less delay of the API server");
    }

    private static String leaseSetting(OutageFacts facts) {
        if (new PodFacts(facts.holder()).label(InjectedMarks.GUARD).equals("true")) {
            return "lease, by the annotation `inject.highlander.plexobject.io/lease-duration`,";
        }
        return facts.injected() ? "`inject --lease-duration`" : "`guard.leaseDuration`";
    }

    private static List<OutagePart> replacement(OutageFacts facts) {
        List<OutagePart> parts = new ArrayList<>();
        if (facts.standby().isPresent()) {
            return parts;
        }
        if (facts.pinned()) {
            parts.add(new OutagePart(Kind.REPLACEMENT, Delay.INDEFINITE, true, "nodeName ties the pod to its node",
                    "use a nodeSelector that several nodes match"));
        } else if (facts.candidates() instanceof Candidates.Full(String why)) {
            parts.add(new OutagePart(Kind.REPLACEMENT, Delay.INDEFINITE, true, why,
                    "free or add capacity, unless an autoscaler or the pod's priority would"));
        } else if (facts.candidates() instanceof Candidates.Known(List<Node> nodes) && nodes.isEmpty()
                && !VolumeDelays.tiePod(facts.storage())) {
            parts.add(new OutagePart(Kind.REPLACEMENT, Delay.INDEFINITE, true, "no other ready node accepts the pod",
                    "add a node, or widen the pod's nodeSelector, affinity or tolerations"));
        }
        facts.blockingOrdinal().ifPresent(lower -> parts.add(new OutagePart(Kind.REPLACEMENT, Delay.INDEFINITE, true,
                "the StatefulSet creates no pod until " + lower + " is ready", OrdinalOrder.REMEDY)));
        ForcedDeletion.obstacle(facts.holder()).ifPresent(obstacle -> parts
                .add(new OutagePart(Kind.REPLACEMENT, Delay.INDEFINITE, true, obstacle, ForcedDeletion.REMEDY)));
        List<String> writers = UnguardedWriters.of(facts.holder());
        if (!writers.isEmpty()) {
            parts.add(new OutagePart(Kind.REPLACEMENT, eviction(facts), true,
                    "the lost pod is not force-deleted, because " + String.join(", ", writers)
                            + " can write a volume without the lease",
                    "have each such container guarded, mount the volume read-only in it, or declare it passive"));
        }
        switch (facts.controller()) {
            case Controller.Absent _ -> parts.add(new OutagePart(Kind.REPLACEMENT, eviction(facts), true,
                    "no controller was found that would remove the lost pod",
                    "install one that serves this namespace or tenant"));
            case Controller.Unknown(String why) -> parts.add(new OutagePart(Kind.REPLACEMENT, Delay.UNKNOWN, false,
                    "only a controller removes the lost pod at once, and " + why, ""));
            case Controller.Present present -> lostController(facts, present.pods()).ifPresent(parts::add);
        }
        return parts;
    }

    /** If every ready controller is lost with the holder, the failover waits until Kubernetes has replaced one. */
    private static Optional<OutagePart> lostController(OutageFacts facts, List<Pod> controllers) {
        String node = facts.holder().getSpec().getNodeName();
        List<Pod> ready = controllers.stream().filter(pod -> new PodFacts(pod).ready() && !pod.isMarkedForDeletion())
                .toList();
        if (ready.isEmpty() || !ready.stream().allMatch(pod -> node.equals(pod.getSpec().getNodeName()))) {
            return Optional.empty();
        }
        return Optional.of(new OutagePart(Kind.REPLACEMENT, eviction(ready.getFirst()), true,
                "every ready controller runs on the holder's node " + node + ", so Kubernetes must first replace one",
                "run controllers on other nodes too"));
    }

    /** Until Kubernetes replaces the holder. A declared workload's new pod then waits for a controller. */
    static Delay eviction(OutageFacts facts) {
        return facts.injected() || !(facts.controller() instanceof Controller.Absent)
                ? eviction(facts.holder())
                : Delay.INDEFINITE;
    }

    /** Only a ReplicaSet replaces a pod that is still terminating, and the next pod of a single writer waits for it. */
    static Delay eviction(Pod pod) {
        boolean replaced = pod.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> "ReplicaSet".equals(owner.getKind()));
        return replaced && !pod.getMetadata().getLabels().containsKey(InjectedMarks.SINGLE_WRITER)
                ? afterToleration(pod, Duration.ZERO)
                : Delay.INDEFINITE;
    }

    /** Until a pod is evicted from its unreachable node, and then {@code more}. */
    static Delay afterToleration(Pod pod, Duration more) {
        List<Toleration> tolerations = pod.getSpec().getTolerations().stream()
                .filter(toleration -> List.of("", UNREACHABLE).contains(requireNonNullElse(toleration.getKey(), ""))
                        && List.of("", "NoExecute").contains(requireNonNullElse(toleration.getEffect(), "")))
                .toList();
        Optional<Long> seconds = tolerations.isEmpty()
                ? Optional.of(0L)
                : Optional.ofNullable(tolerations.getFirst().getTolerationSeconds());
        return seconds.map(more::plusSeconds).map(tolerated -> new Delay(EARLIEST_TAINT.plus(tolerated),
                LATEST_TAINT.plus(tolerated), Rest.NONE)).orElse(Delay.INDEFINITE);
    }

    private static OutagePart start(OutageFacts facts) {
        return new OutagePart(Kind.START, Delay.UNKNOWN, false,
                facts.standby().isPresent()
                        ? "the program starts in a standby"
                        : "a new pod is scheduled, and its program starts",
                "`highlander drill` measures that");
    }

    /** A standby's containers have long started, so only those delays remain that count from the program's start. */
    private static Stream<OutagePart> probes(OutageFacts facts) {
        return PodContainers.all(facts.holder().getSpec()).flatMap(container -> {
            Duration delay = GatedProbes.initialDelay(container, facts.standby().isPresent());
            return Stream.of(new OutagePart(Kind.PROBE, Delay.of(delay), delay.compareTo(LARGEST_SMALL_DELAY) > 0,
                    "container " + container.getName()
                            + " is not ready before the initialDelaySeconds of its startup or readiness probe",
                    "remove that delay, and allow for a slow start by a startup probe's failureThreshold"))
                    .filter(_ -> delay.isPositive());
        });
    }
}
