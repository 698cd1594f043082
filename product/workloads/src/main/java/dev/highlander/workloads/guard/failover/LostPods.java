package dev.highlander.workloads.guard.failover;

import dev.highlander.host.HostProgram;
import dev.highlander.workloads.base.objects.LostNodeTolerations;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.failover.GuardAction.RemovalCause;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.lease.Timings;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.placement.Nodes;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.OrdinalOrder;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.guard.storage.LateWrites;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether a pod is lost, and whether removing it helps.
 *
 * <ol>
 * <li>A pod whose lease has expired is removed at once, unless its kubelet reports that only its agent has crashed.
 * <li>Standbys on that node are removed when a pod on another node holds the lease. Until then one of them may be taking over.
 * <li>A pod without the lease is removed at once if it keeps a volume on a lost node for which another pod waits.
 * <li>A pod that the shutdown of an embedded node has stopped is removed at once, if there are other nodes.
 * <li>Other pods on a silent node are removed once it is clear that this node alone is silent.
 * <li>A holder that still renews there is asked to hand over first, and only if a successor can run. If no node can take one, an autoscaler is asked for one.
 * <li>Nothing moves while most nodes are silent. A pod with {@link UnguardedWriters} is never removed.
 * <li>A pod with an unfenced volume is left alone until its node is out of service. It is neither deleted gracefully nor evicted, as a ReplicaSet would replace it.
 * <li>An ordinal that its StatefulSet would not replace is left to resume in place. So lost ordinals are replaced from the lowest up.
 * </ol>
 */
final class LostPods {
    private LostPods() {}

    /** Removes the lost pods that do not hold the lease. */
    static GuardPlan remove(GuardSnapshot snapshot, ObservedLease lease) {
        return lease.pods().stream().map(pod -> remove(snapshot, lease, pod)).reduce(GuardPlan.NONE, GuardPlan::and);
    }

    /** A pod with an unfenced volume that is not evicted can resume in place. A ReplicaSet or a Job would replace it. */
    static GuardPlan keepUnfenced(GuardSnapshot snapshot) {
        List<GuardAction> actions = new ArrayList<>();
        for (Pod pod : snapshot.target().pods()) {
            boolean replacedAtOnce = pod.getMetadata().getOwnerReferences().stream()
                    .anyMatch(owner -> owner.getKind().equals("ReplicaSet") || owner.getKind().equals("Job"));
            NodeView node = snapshot.nodes().of(pod).orElse(null);
            if (replacedAtOnce && node != null && !node.isReady() && node.outOfService().isEmpty()
                    && node.node().isPresent() && !new PodFacts(pod).ended() && snapshot.volumes().of(pod).isUnfenced()
                    && LostNodeTolerations.areMissingIn(pod)) {
                actions.add(new GuardAction.KeepPod(pod));
            }
        }
        return GuardPlan.of(actions);
    }

    /** Whether a new pod must wait for one with an unfenced volume that somebody has deleted or evicted. Nobody may know yet that its node is lost. */
    static boolean hasUnfencedPredecessor(GuardSnapshot snapshot, Pod next) {
        for (Pod old : snapshot.target().pods()) {
            boolean terminates = old.isMarkedForDeletion() && !isForceDeleted(old) && !new PodFacts(old).ended();
            if (terminates && GuardedPod.lease(old).equals(GuardedPod.lease(next))
                    && snapshot.volumes().of(old).isUnfenced()) {
                return true;
            }
        }
        return false;
    }

    /** Asks the holder on a silent node to stop. */
    static GuardPlan askToHandOver(GuardSnapshot snapshot, ObservedLease lease) {
        Pod holder = lease.holderPod().orElseThrow();
        if (isForceDeleted(holder) || new PodFacts(holder).ready()) {
            return GuardPlan.NONE;
        }
        return reasonToWait(snapshot, lease, holder, false).orElseGet(() -> handOver(snapshot, lease, holder));
    }

    private static GuardPlan remove(GuardSnapshot snapshot, ObservedLease lease, Pod pod) {
        if (!pod.isMarkedForDeletion() && PodContainers.mustBeReplaced(pod)) {
            return GuardPlan.of(new GuardAction.ReplacePod(pod));
        }
        if (pod.getSpec().getNodeName() == null || isForceDeleted(pod) || lease.view().isHeldBy(pod)
                || UnguardedWriters.areIn(pod)) {
            return GuardPlan.NONE;
        }
        boolean expired = isLostByExpiry(lease, pod, snapshot.now())
                || snapshot.volumes().blockingMove().contains(pod.getMetadata().getUid());
        boolean shutDown = isStoppedByShutdown(pod) && !snapshot.nodes().of(pod).map(NodeView::isReady).orElse(true)
                && snapshot.nodes().census().filter(census -> census.all() > 1).isPresent();
        if (!expired && !shutDown && silentNode(snapshot, pod).isEmpty()) {
            return GuardPlan.NONE;
        }
        RemovalCause ofNode = shutDown ? RemovalCause.NODE_SHUTDOWN : RemovalCause.SILENT_NODE;
        RemovalCause cause = expired ? causeOfExpiry(snapshot, lease, pod) : ofNode;
        return reasonToWait(snapshot, lease, pod, expired || shutDown).orElseGet(() -> removal(snapshot, pod, cause));
    }

    /** The pod's owner creates the next one at once, so a hold has to come first. */
    private static GuardPlan removal(GuardSnapshot snapshot, Pod pod, RemovalCause cause) {
        // ServerPlacement keeps a program with failover off the lost node without a marker.
        Optional<Pod> marker = HostProgram.failsOver(pod.getSpec())
                ? Optional.empty()
                : Optional.of(NodeMarkers.lostNode(snapshot.target(), pod));
        GuardPlan removal = GuardPlan.of(new GuardAction.RemovePod(pod, cause, marker));
        return Hold.of(snapshot.target(), pod, snapshot.volumes().of(pod), pod.getSpec().getNodeName())
                .map(removal::under).orElse(removal);
    }

    /** A kubelet fails its pods when it shuts down. An embedded node keeps them for its next start, and stops an agent last. */
    static boolean isStoppedByShutdown(Pod pod) {
        if (pod.getStatus() == null || new PodFacts(pod).ended()) {
            return false;
        }
        boolean hasAgent = GuardedPod.hasAgent(pod.getSpec());
        for (ContainerStatus container : hasAgent
                ? pod.getStatus().getInitContainerStatuses()
                : pod.getStatus().getContainerStatuses()) {
            if ((!hasAgent || GuardedPod.AGENT.equals(container.getName())) && container.getState() != null
                    && container.getState().getTerminated() != null) {
                return "NodeShutdown".equals(container.getState().getTerminated().getReason());
            }
        }
        return false;
    }

    /** A node that falls silent during a drill is a real loss. */
    private static RemovalCause causeOfExpiry(GuardSnapshot snapshot, ObservedLease lease, Pod pod) {
        return lease.view().wasLostInDrill() && silentNode(snapshot, pod).isEmpty()
                ? RemovalCause.DRILL
                : RemovalCause.EXPIRED_LEASE;
    }

    /** The plan for a lost pod that must stay for now. */
    private static Optional<GuardPlan> reasonToWait(GuardSnapshot snapshot, ObservedLease lease, Pod pod,
            boolean stopped) {
        if (mayWriteLate(snapshot, lease, pod)) {
            return Optional.of(leaveAlone(snapshot, lease, pod));
        }
        Optional<NodeView> silent = silentNode(snapshot, pod);
        Optional<Nodes.Census> census = snapshot.nodes().census();
        if (silent.isPresent() && census.filter(Nodes.Census::isMostlySilent).isPresent()
                && !(stopped && lease.view().isForced())) {
            return Optional.of(GuardPlan.blocked(Reason.MostNodesSilent, "nothing is moved while most nodes are silent;"
                    + " the fault is probably in the network or the control plane"));
        }
        if (!stopped && (lease.recovering() || census.filter(Nodes.Census::recovering).isPresent()
                || (hasStarted(pod) && silent.orElseThrow().silentFor().compareTo(Timings.SETTLING) < 0))) {
            return Optional.of(GuardPlan.after(Timings.SLOW_POLL));
        }
        return awaitLowerOrdinal(snapshot, lease, pod);
    }

    /** A terminating pod cannot resume, and one that keeps a volume may be what the lower ordinal waits for. */
    private static Optional<GuardPlan> awaitLowerOrdinal(GuardSnapshot snapshot, ObservedLease lease, Pod pod) {
        if (!lease.view().isHeldBy(pod) && (pod.isMarkedForDeletion()
                || snapshot.volumes().blockingMove().contains(pod.getMetadata().getUid()))) {
            return Optional.empty();
        }
        // A pod on a lost node looks ready for longer than its lease lasts.
        Predicate<Pod> lost = lower -> snapshot.leases().stream()
                .noneMatch(its -> its.view().isHeldBy(lower) && its.view().liveHolder().isPresent());
        return snapshot.target().blockingOrdinal(pod, lost)
                .map(lower -> GuardPlan.blocked(Reason.NoSuccessor, "pod " + pod.getMetadata().getName()
                        + " stays, because its StatefulSet creates no pod until " + lower + " is ready; "
                        + OrdinalOrder.REMEDY));
    }

    private static Optional<NodeView> silentNode(GuardSnapshot snapshot, Pod pod) {
        return snapshot.nodes().of(pod).filter(node -> node.isSilent() && !new PodFacts(pod).ready());
    }

    /** Such a pod only waits for somebody's finalizer. */
    private static boolean isForceDeleted(Pod pod) {
        return Long.valueOf(0).equals(pod.getMetadata().getDeletionGracePeriodSeconds());
    }

    /** Whether a scheduled pod has lost the lease, or was a standby beside the one that did while the lease has gone to another node. */
    static boolean isLostByExpiry(ObservedLease lease, Pod pod, Instant now) {
        LeaseView view = lease.view();
        // The Lease keeps its last loss, also when that pod has long been back as a standby.
        LeaseView.Loss loss = view.loss().filter(
                last -> view.state() == LeaseView.State.FREE || last.isRecent(now))
                .orElse(null);
        if (loss == null || lease.pods().stream().anyMatch(lost -> lost.getMetadata().getUid().equals(loss.uid())
                && agentHasExited(lost, lastHeardOf(lease, loss)))) {
            return false;
        }
        if (pod.getMetadata().getUid().equals(loss.uid())) {
            return !view.isHeldBy(pod);
        }
        String node = pod.getSpec().getNodeName();
        return node.equals(loss.node())
                && view.holder().filter(holder -> !holder.node().isEmpty() && !holder.node().equals(node)).isPresent()
                && Timestamps.orEpoch(pod.getMetadata().getCreationTimestamp()).isBefore(loss.at().minusSeconds(1));
    }

    /** Two leases before the loss, or the lost holder's last renewal if that is earlier, as after an outage of the API server. */
    private static Instant lastHeardOf(ObservedLease lease, LeaseView.Loss loss) {
        Instant usual = loss.at().minus(lease.duration().multipliedBy(2));
        return lease.view().previousRenewal().filter(usual::isAfter).orElse(usual);
    }

    /** The kubelet that has reported this is alive, and starts the agent again after its back-off. */
    private static boolean agentHasExited(Pod pod, Instant after) {
        return Stream.ofNullable(pod.getStatus()).flatMap(status -> status.getInitContainerStatuses().stream())
                .filter(container -> GuardedPod.AGENT.equals(container.getName()))
                .flatMap(agent -> Stream.concat(Stream.ofNullable(agent.getState()),
                        Stream.ofNullable(agent.getLastState())))
                .flatMap(state -> Stream.ofNullable(state.getTerminated()))
                .anyMatch(exit -> Timestamps.orEpoch(exit.getFinishedAt()).isAfter(after));
    }

    /** Whether removing a pod could start a successor whose data this pod's node can still overwrite. If one runs already, the removal adds no risk. */
    private static boolean mayWriteLate(GuardSnapshot snapshot, ObservedLease lease, Pod pod) {
        boolean runsElsewhere = lease.view().liveHolder().isPresent()
                && lease.holderPod().filter(holder -> !isOnSameNode(holder, pod)).isPresent();
        return snapshot.volumes().of(pod).isUnfenced() && !runsElsewhere
                && snapshot.nodes().of(pod).flatMap(NodeView::outOfService).isEmpty();
    }

    private static GuardPlan leaveAlone(GuardSnapshot snapshot, ObservedLease lease, Pod pod) {
        boolean holds = lease.view().isHeldBy(pod);
        boolean standbyTakesOver = !holds && lease.standbys().stream().anyMatch(standby -> !isOnSameNode(standby, pod)
                && snapshot.nodes().of(standby).filter(NodeView::isSilent).isEmpty());
        if (standbyTakesOver) {
            return GuardPlan.after(Timings.SLOW_POLL);
        }
        return GuardPlan.blocked(Reason.UnfencedVolume, "pod " + pod.getMetadata().getName()
                + (holds ? " runs on, although its node is silent: " : " waits for its node to return: ")
                + LateWrites.waysOn(snapshot.volumes().of(pod), pod.getSpec().getNodeName()));
    }

    private static boolean isOnSameNode(Pod one, Pod other) {
        return Objects.equals(one.getSpec().getNodeName(), other.getSpec().getNodeName());
    }

    private static boolean hasStarted(Pod pod) {
        return !new PodFacts(pod).phase().equals("Pending") || GuardedPod.isAtGate(pod);
    }

    private static GuardPlan handOver(GuardSnapshot snapshot, ObservedLease lease, Pod holder) {
        if (lease.view().isAskedToHandOver()) {
            return GuardPlan.NONE;
        }
        if (!lease.hasReadyStandby(snapshot.nodes())) {
            Optional<String> obstacle = whyNotReplaceable(snapshot, holder);
            if (obstacle.isPresent()) {
                return runsOn(holder, obstacle.get());
            }
            if (lease.noNewPod().isPresent()) {
                GuardPlan wait = runsOn(holder, lease.noNewPod().get().reason());
                return lease.noNewPod().get().needsNode() && GuardedPod.hasAgent(holder.getSpec())
                        ? wait.and(GuardPlan.of(new GuardAction.RequestNode(
                                Placeholders.of(snapshot.target(), holder, snapshot.volumes().of(holder)))))
                        : wait;
            }
        }
        if (lease.view().server().isPresent()) {
            return GuardPlan.of(new GuardAction.HandOverServer(lease.view().record()));
        }
        return GuardPlanner.write(lease, lease.view().askedToHandOver(), GuardAction.Purpose.HAND_OVER);
    }

    private static GuardPlan runsOn(Pod holder, String because) {
        return GuardPlan.blocked(Reason.NoSuccessor,
                "pod " + holder.getMetadata().getName() + " runs on, although node "
                        + holder.getSpec().getNodeName() + " is silent, because " + because);
    }

    /** Why no new pod could take the holder's place even on an empty node, as the end of a sentence. */
    private static Optional<String> whyNotReplaceable(GuardSnapshot snapshot, Pod holder) {
        if (UnguardedWriters.areIn(holder)) {
            return Optional.of("a pod with an unguarded container that can write a volume is not replaced");
        }
        if (snapshot.nodes().census().isEmpty()) {
            return Optional.of("the controller cannot list nodes to find one for it; allow that in its ClusterRole");
        }
        for (ClassifiedVolume each : snapshot.volumes().of(holder).volumes()) {
            if (each.volume().needsDetach() && each.move() != ClassifiedVolume.Move.ALSO_FROM_RUNNING_HOLDER) {
                return Optional.of("the detach of " + each.volume().subject() + " from a running node may hang");
            }
        }
        return snapshot.target().pinned().getAsBoolean()
                ? Optional.of("its template names that node")
                : Optional.empty();
    }

}
