package dev.highlander.workloads.guard.failover;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.workloads.base.objects.SchedulingGate;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.failover.GuardAction.Purpose;
import dev.highlander.workloads.guard.failover.GuardAction.WriteLease;
import dev.highlander.workloads.guard.lease.FailoverPhase;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;

/**
 * Decides what the leader does for a guarded workload. Every pod waits at its gate, so only freeing a Lease, removing a pod that has a volume,
 * detaching a volume and scheduling the pod that awaits it bear on safety.
 *
 * <p>{@link #step} is the course of a failover. Beside it, a missing Lease gets a placeholder that has to be waited out, a pause is written on the Leases for
 * the agents to see, and new pods are let through their scheduling gate, unless a lost node still has their disk. Pods without a gate get a {@link Hold}.
 */
public final class GuardPlanner {
    private GuardPlanner() {}

    public static GuardPlan plan(GuardSnapshot snapshot) {
        GuardPlan plan = GuardPlan.NONE;
        for (ObservedLease lease : snapshot.leases()) {
            LeaseView view = lease.view();
            Optional<LeaseRecord> pause = view.showing(snapshot.target().pause());
            // What follows from a write to a Lease is planned when that has succeeded.
            if (view.state() == LeaseView.State.MISSING) {
                plan = plan.and(write(lease, pause.orElse(view.record()), Purpose.CREATE));
            } else if (pause.isPresent()) {
                plan = plan.and(write(lease, pause.get(), Purpose.PAUSE));
            } else {
                plan = plan.and(step(snapshot, lease));
            }
            plan = plan.and(VolumeMoves.awaitDetach(snapshot, lease)).and(GuardPlan.after(lease.pollAfter()));
        }
        return VolumeMoves.holdSuccessors(snapshot).and(snapshot.isPaused() ? holdBack(plan) : plan)
                .and(gates(snapshot)).and(LostPods.keepUnfenced(snapshot));
    }

    private static GuardPlan step(GuardSnapshot snapshot, ObservedLease lease) {
        LeaseView view = lease.view();
        // In every phase a pod without the lease can be lost, such as a standby or a replacement that was sent to a lost node.
        GuardPlan removeLostPods = LostPods.remove(snapshot, lease);
        return switch (FailoverPhase.of(snapshot, lease)) {
            // The holder renews.
            case Held -> removeLostPods;
            // The holder renews, but its kubelet is silent. It is asked to stop only if a successor can run.
            case Stranded -> LostPods.askToHandOver(snapshot, lease).and(removeLostPods);
            // The holder does not renew. Its lease expires once its witnesses clear it, or on evidence that it is gone.
            case Silent -> HolderEvidence.of(snapshot, lease)
                    .map(evidence -> GuardPlan.of(new WriteLease(lease.name(), view.expired(snapshot.now()),
                            Purpose.EXPIRE, Optional.of(evidence))))
                    .orElse(removeLostPods);
            // The program has stopped. The Lease is freed first, so that the next pod need not wait it out again.
            // Then the lost pod is removed, unless it has an unfenced volume.
            case Expired -> switch (view.state()) {
                case EXPIRED -> write(lease, view.expired(snapshot.now()), Purpose.EXPIRE);
                case RELEASED -> write(lease, view.record(), Purpose.EXPIRE);
                default -> removeLostPods;
            };
            // The pod's owner creates the next one, which avoids the lost node.
            case PodRemoved -> removeLostPods;
            // The new pod's disks are taken from the old node. It is scheduled only when they have been detached.
            case VolumeMoving -> removeLostPods.and(VolumeMoves.plan(snapshot, lease));
            // The new pod's agent takes the free lease by itself, and starts the program.
            case Starting -> removeLostPods;
        };
    }

    static GuardPlan write(ObservedLease lease, LeaseRecord record, Purpose purpose) {
        return GuardPlan.of(new WriteLease(lease.name(), record, purpose, Optional.empty()));
    }

    /** During a pause the Leases are kept up to date, but no pod or volume is touched. */
    private static GuardPlan holdBack(GuardPlan plan) {
        List<GuardAction> allowed = plan.actions().stream()
                .filter(action -> action instanceof WriteLease write && write.purpose() != Purpose.HAND_OVER).toList();
        if (allowed.size() == plan.actions().size()) {
            return plan;
        }
        return new GuardPlan(allowed, Optional.of(Reason.Paused.fault(
                "a pod would be replaced or a volume moved, but the workload is paused; `highlander unpause` ends that")),
                plan.requeueAfter());
    }

    private static GuardPlan gates(GuardSnapshot snapshot) {
        List<Pod> pods = snapshot.target().pods();
        return GuardPlan.of(pods.stream()
                .filter(pod -> SchedulingGate.isWaiting(pod) && GuardedPod.hasAgent(pod.getSpec())
                        && !snapshot.volumes().holdBack(pod)
                        && !UnguardedWriters.delay(pod, pods, UnguardedWriters.SLOW_NODE, snapshot.now()))
                .map(GuardAction.OpenGate::new).toList());
    }

}
