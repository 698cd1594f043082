package dev.highlander.workloads.guard.lease;

import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.placement.Nodes;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One Lease of a workload.
 *
 * @param pods those that use it and have not ended; not empty
 * @param recovering whether the API server was away so recently that a silent kubelet may only be late
 * @param outOfServiceFor for how long the holder's node has been known to have the taint {@code out-of-service}
 * @param noNewPod why no new pod could replace the holder; looked into only if its node is silent, and no standby is ready
 * @param pollAfter when to read it again, if the watch reports nothing
 */
public record ObservedLease(String name, List<Pod> pods, LeaseView view, boolean recovering, Duration outOfServiceFor,
        Optional<NoNewPod> noNewPod, Duration pollAfter) {
    private static final Duration DEFAULT_DURATION = Duration.ofSeconds(2);

    /** A reason as the end of a sentence, and whether a further node could remove it. */
    public record NoNewPod(String reason, boolean needsNode) {}

    /** For a status only. */
    public ObservedLease(String name, List<Pod> pods, LeaseView view) {
        this(name, pods, view, false, Duration.ZERO, Optional.empty(), Duration.ZERO);
    }

    /** The lease duration that these pods ask for. */
    public static Duration durationOf(List<Pod> pods) {
        return GuardedPod.leaseDuration(pods.getFirst()).orElse(DEFAULT_DURATION);
    }

    public Duration duration() {
        return durationOf(pods);
    }

    /** The pod that the Lease names, whether it still renews or not. */
    public Optional<Pod> holderPod() {
        return pods.stream().filter(view::isHeldBy).findFirst();
    }

    /** The pods that may be waiting for the volumes of a holder that has stopped. */
    public List<Pod> awaitingVolumes() {
        return pods.stream().filter(pod -> view.isVacated() && Volumes.mayBeAwaitedBy(pod)).toList();
    }

    /** The pods that can still be held back until a disk has left its old node. */
    public List<Pod> unscheduled() {
        return pods.stream().filter(pod -> pod.getSpec().getNodeName() == null && !pod.isMarkedForDeletion()
                && !UnguardedWriters.outlastInitialization(pod)).toList();
    }

    /** Whether the last holder was on that node, and has neither released the lease nor shown that it goes on. */
    public boolean mayHaveLostHolderOn(String node) {
        if (view.holder().isEmpty()) {
            return view.lossOfLastHolder().filter(loss -> loss.node().equals(node)).isPresent();
        }
        boolean goesOn = view.liveHolder().isPresent()
                && holderPod().filter(pod -> !pod.isMarkedForDeletion()).isPresent();
        return view.holder().get().node().equals(node) && !goesOn;
    }

    public boolean hasReadyStandby(Nodes nodes) {
        return standbys().stream().anyMatch(standby -> nodes.of(standby).filter(NodeView::isReady).isPresent());
    }

    /** The holder, if it runs on a silent node. */
    public Optional<Pod> strandedHolder(Nodes nodes) {
        return holderPod()
                .filter(pod -> view.liveHolder().isPresent() && nodes.of(pod).filter(NodeView::isSilent).isPresent());
    }

    /** The pods that wait at their gates. A holder that has stopped renewing is not one of them. */
    public List<Pod> standbys() {
        String holder = view.liveHolder().map(LeaseView.Holder::pod).orElse("");
        return pods.stream().filter(pod -> GuardedPod.isAtGate(pod) && !view.isHeldBy(pod)
                && !pod.getMetadata().getName().equals(holder)).toList();
    }
}
