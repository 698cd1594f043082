package dev.highlander.workloads.guard.failover;

import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.internal.Rejections;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.lease.Timings;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Places a {@link Hold}, and removes it when its {@link DetachWait} has ended. The marker has no owner, so it outlasts its workload and the controllers. One
 * that somebody deletes, as by a drain, goes only when its replacement stands. Thread-safe.
 */
public record Holds(ApiReader reader, ApiWriter writer, DetachWait detach, InstantSource clock) {
    private static final Logger log = LoggerFactory.getLogger(Holds.class);
    /** A detach that has taken this long hangs, and is polled less often. */
    private static final Duration HANGS_AFTER = Duration.ofMinutes(3);

    /** Places a hold if it is needed. Returns why the failover has to wait, if that has failed and a disk must not move without it. */
    Optional<Fault> place(Hold hold) {
        // A controller that may not read nodes moves no disk.
        if (!ApiErrors.ifAllowed(() -> isNeeded(hold)).orElse(false)) {
            return Optional.empty();
        }
        Optional<String> failure = create(hold);
        if (failure.isEmpty()) {
            return Optional.empty();
        }
        ClassifiedVolume disk = hold.requiredBy().orElse(null);
        if (disk == null) {
            log.warn("cannot hold the next pod back; its driver refuses a second attachment node={} error=\"{}\"",
                    hold.node(), failure.get());
            return Optional.empty();
        }
        return Optional.of(Reason.HoldFailed.fault(disk.volume().subject() + " stays on the lost node " + hold.node()
                + ", because driver " + disk.volume().csi().orElseThrow().driver() + " may attach it to two nodes, and"
                + " the marker pod that holds the next pod back until the detach cannot be placed: " + failure.get()
                + ". Correct that, or make sure that the node is off and run `kubectl taint node " + hold.node()
                + " node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`"));
    }

    /** Whether the hold is needed, and no marker binds the scheduler. */
    boolean isMissing(Hold hold) {
        return ApiErrors.ifAllowed(() -> isNeeded(hold) && markersOf(hold).stream().allMatch(Hold::hasLapsed))
                .orElse(false);
    }

    /** Creates one of the {@link NodeMarkers}. A rejection, as under a full quota, is only logged, because the failover goes on without that marker. */
    void markNode(Pod marker) {
        try {
            writer.createIfAbsent(marker, false);
        } catch (KubernetesClientException e) {
            log.warn("cannot mark a lost node; the next pod may be scheduled there node={} error=\"{}\"",
                    marker.getSpec().getNodeName(), ApiErrors.message(e));
        }
    }

    Outcome reconcile(Pod marker) {
        Duration age = Duration.between(Timestamps.orEpoch(marker.getMetadata().getCreationTimestamp()),
                clock.instant());
        String node = marker.getSpec().getNodeName();
        if (Hold.disksOf(marker).stream().noneMatch(disk -> detach.lasts(disk, false, node, age))) {
            release(marker);
            return Outcome.done();
        }
        // A marker that its kubelet has rejected stays too, because its release would have the waiting pods scheduled at once.
        if (Hold.isProtected(marker) || Hold.hasLapsed(marker)) {
            return Outcome.again(age.compareTo(HANGS_AFTER) < 0 ? Timings.UNMOUNT_POLL : ClusterCache.FRESH);
        }
        return replace(marker);
    }

    private Outcome replace(Pod marker) {
        try {
            writer.createIfAbsent(Hold.replacementOf(marker), false);
        } catch (KubernetesClientException e) {
            // No successor can be created in a namespace that is being deleted.
            if (!Rejections.isNamespaceTerminating(e)) {
                log.warn("cannot replace a hold, which stays meanwhile pod=\"{}\" error=\"{}\"", ObjectName.of(marker),
                        ApiErrors.message(e));
                return Outcome.again(Timings.SLOW_POLL);
            }
        }
        remove(marker);
        return Outcome.done();
    }

    private boolean isNeeded(Hold hold) {
        return hold.disks().stream().anyMatch(disk -> detach.lasts(disk.volume().csi().orElseThrow(),
                disk.refusesSecondAttachment(), hold.node(), Duration.ZERO));
    }

    /** Returns why the marker does not bind the scheduler. */
    private Optional<String> create(Hold hold) {
        Optional<Node> node = detach.cache().node(hold.node(), ClusterCache.FRESH).node();
        if (node.isPresent() && !node.get().getMetadata().getLabels().containsKey(Hold.TOPOLOGY)) {
            return Optional.of("the node has no label " + Hold.TOPOLOGY);
        }
        try {
            // A full quota rejects even a pod that exists.
            List<Pod> existing = markersOf(hold);
            if (!existing.stream().allMatch(Hold::hasLapsed)) {
                return Optional.empty();
            }
            existing.forEach(this::remove);
            writer.createIfAbsent(hold.marker(), false);
            detach.cache().invalidate();
            log.info("holding new pods back until the detach pod=\"{}\" node={}", ObjectName.of(hold.marker()),
                    hold.node());
            return Optional.empty();
        } catch (KubernetesClientException e) {
            return Optional.of(ApiErrors.message(e));
        }
    }

    private List<Pod> markersOf(Hold hold) {
        List<Pod> markers = reader.client().pods().inNamespace(hold.marker().getMetadata().getNamespace())
                .withLabel(InjectedMarks.LOST_NODE).list().getItems();
        return markers.stream().filter(marker -> hold.hasName(marker.getMetadata().getName())).toList();
    }

    private void remove(Pod marker) {
        if (marker.hasFinalizer(Hold.FINALIZER)) {
            writer.removeFinalizer(marker, Hold.FINALIZER);
        }
        // One that was deleted without a grace period has gone with its finalizer.
        if (!Long.valueOf(0).equals(marker.getMetadata().getDeletionGracePeriodSeconds())) {
            writer.forceDeleteGuarded(marker);
        }
        detach.cache().invalidate();
    }

    /**
     * The scheduler of Kubernetes 1.34 overlooks the marker's deletion, so the waiting pods are replaced; see {@link NodeMarkers#wasKeptWaiting}. A Job's pod goes while the
     * hold still stands, because it must never run once its Job has stopped tracking it.
     */
    private void release(Pod marker) {
        List<Pod> held = unscheduled(marker);
        markLiveNode(marker, held);
        for (Pod pod : held) {
            if (NodeMarkers.belongsToJob(pod) && NodeFit.isUnschedulable(pod)) {
                writer.deleteUncounted(pod);
            }
        }
        remove(marker);
        log.info("removed a hold pod=\"{}\" node={}", ObjectName.of(marker), marker.getSpec().getNodeName());
        List<Pod> waiting = unscheduled(marker).stream().filter(pod -> !NodeMarkers.belongsToJob(pod)).toList();
        waiting.forEach(writer::replaceUnschedulable);
        // A deletion conflicts if the scheduler has just written its rejection into the pod's status.
        List<String> uids = waiting.stream().map(pod -> pod.getMetadata().getUid()).toList();
        unscheduled(marker).stream().filter(pod -> uids.contains(pod.getMetadata().getUid()))
                .forEach(writer::replaceUnschedulable);
    }

    /**
     * On a live node, as in a drill, the marker from the pod's removal has exited during the wait, and the successor could return there. A Job's pod gets no
     * second marker, because it is not replaced if it has to wait for one.
     */
    private void markLiveNode(Pod hold, List<Pod> held) {
        String node = hold.getSpec().getNodeName();
        if (held.isEmpty() || held.stream().anyMatch(NodeMarkers::belongsToJob)
                || !detach.cache().node(node, ClusterCache.FRESH).isReady()) {
            return;
        }
        markNode(NodeMarkers.lostNode(hold, held.getFirst()));
    }

    private List<Pod> unscheduled(Pod marker) {
        LabelSelector held = NodeMarkers.termOf(marker).getLabelSelector();
        return reader.client().pods().inNamespace(marker.getMetadata().getNamespace()).withLabelSelector(held).list()
                .getItems().stream().filter(pod -> GuardedPod.isGuarded(pod.getSpec())
                        && !pod.isMarkedForDeletion() && pod.getSpec().getNodeName() == null
                        && pod.getSpec().getSchedulingGates().isEmpty())
                .toList();
    }
}
