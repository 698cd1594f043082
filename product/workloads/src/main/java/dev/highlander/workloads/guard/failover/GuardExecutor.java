package dev.highlander.workloads.guard.failover;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.EventRecorder;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.guard.lease.ServerLeaseFollowers;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the actions of a {@link GuardPlan}, each through the {@link ApiWriter}. */
public record GuardExecutor(ApiWriter api, EventRecorder events, PodPlacement placement, OutageRecorder outages,
        RemovalTrial trial, ClusterCache cache, Holds holds, ServerLeaseFollowers servers) {
    private static final Logger log = LoggerFactory.getLogger(GuardExecutor.class);

    /** Applies the actions in order. One that is rejected for good does not hold up the others; the first such rejection is returned. */
    Optional<Fault> apply(GuardPlan plan, FailoverController.Handoff handoff) {
        return apply(plan.actions(), handoff);
    }

    private Optional<Fault> apply(List<GuardAction> actions, FailoverController.Handoff handoff) {
        List<Fault> faults = new ArrayList<>();
        for (GuardAction action : actions) {
            try {
                apply(action, handoff).ifPresent(faults::add);
            } catch (KubernetesClientException e) {
                if (!ApiErrors.isPermanent(e)) {
                    throw e;
                }
                faults.add(action instanceof GuardAction.MoveVolume
                        ? Reason.DetachFailed
                                .fault("its volume cannot be detached from the lost node: " + ApiErrors.message(e))
                        : Reason.WriteFailed.fault(ApiErrors.message(e)));
            } finally {
                cache.invalidate();
            }
        }
        return faults.stream().findFirst();
    }

    private Optional<Fault> apply(GuardAction action, FailoverController.Handoff handoff) {
        EventSubject subject = handoff.subject();
        Predicate<Pod> prepared = handoff.prepared();
        WorkloadKey key = subject.key();
        switch (action) {
            case GuardAction.WriteLease write -> {
                boolean written = api.writeLease(key.namespace(), write.name(), write.record());
                if (written && write.evidence().isPresent()) {
                    events.warning(subject, Reason.HolderGone,
                            "freed Lease " + write.name() + " without a witness: " + write.evidence().get());
                } else if (written && write.purpose() == GuardAction.Purpose.HAND_OVER) {
                    log.info("asked the holder on a silent node to hand over workload=\"{}\"", key);
                }
            }
            case GuardAction.HandOverServer(LeaseRecord lock) -> servers.askToHandOver(lock);
            case GuardAction.OpenGate(Pod pod) when GuardedPod.labelsHolder(pod.getSpec()) && !prepared.test(pod) ->
                log.debug("a gate stays closed until the agent may label its pod workload=\"{}\"", key);
            case GuardAction.ReplacePod(Pod pod) when !prepared.test(pod) ->
                log.debug("a pod stays until its exit is recorded workload=\"{}\"", key);
            case GuardAction.OpenGate(Pod cached) -> {
                Pod pod = new PodBuilder(cached).build();
                placement.steer(key, pod);
                api.openGate(pod);
            }
            case GuardAction.RemovePod(Pod pod, GuardAction.RemovalCause cause, Optional<Pod> marker) -> {
                if (marker.isPresent()
                        && cache.nodes().filter(nodes -> NodeFit.othersAccepting(pod, nodes).isEmpty()).isEmpty()) {
                    holds.markNode(marker.get());
                }
                api.forceDeleteGuarded(pod);
                reportRemoval(pod, cause, subject);
            }
            case GuardAction.ReplacePod(Pod pod) -> {
                api.delete(pod);
                events.warning(subject, Reason.PodReplaced, "deleted pod " + pod.getMetadata().getName()
                        + ": another pod has held the lease since its init containers ran, and only a new pod runs them again");
            }
            case GuardAction.KeepPod(Pod pod) -> api.tolerateLostNode(pod);
            case GuardAction.MarkStaleMount(Pod marker) -> holds.markNode(marker);
            case GuardAction.RequestNode(Pod placeholder) -> requestNode(placeholder, subject);
            case GuardAction.MoveVolume move -> moveVolume(move.attachment(), subject);
            case GuardAction.UnderHold held -> {
                return applyUnderHold(held, handoff);
            }
            case GuardAction.PlaceHold(Hold hold, Pod lost) -> {
                return placeHold(hold, lost);
            }
        }
        return Optional.empty();
    }

    private Optional<Fault> applyUnderHold(GuardAction.UnderHold held, FailoverController.Handoff handoff) {
        for (GuardAction action : held.actions()) {
            // A policy against forced deletion would keep the marker too, even after the node's return.
            if (action instanceof GuardAction.RemovePod removal) {
                api.dryRunForceDelete(removal.pod());
            }
        }
        Optional<Fault> failure = holds.place(held.hold());
        return failure.isPresent() ? failure : apply(held.actions(), handoff);
    }

    private Optional<Fault> placeHold(Hold hold, Pod lost) {
        if (!holds.isMissing(hold)) {
            return Optional.empty();
        }
        api.dryRunForceDelete(lost);
        return holds.place(hold);
    }

    private void reportRemoval(Pod pod, GuardAction.RemovalCause cause, EventSubject subject) {
        String machine = DisplayNames.machine(pod);
        String removed = "removed " + DisplayNames.of(pod) + " of " + machine + " " + pod.getSpec().getNodeName();
        switch (cause) {
            case SILENT_NODE ->
                events.warning(subject, Reason.PodLost, removed + ": the " + machine + " does not answer");
            case NODE_SHUTDOWN ->
                events.warning(subject, Reason.PodLost, removed + ": the " + machine + " has shut down");
            case EXPIRED_LEASE -> events.warning(subject, Reason.PodLost, removed + ": a lease has expired there");
            case DRILL -> events.normal(subject, api.epoch(), Reason.Drill, removed + ": a drill let the lease expire");
        }
    }

    private void moveVolume(Volumes.Attachment attachment, EventSubject subject) {
        String node = attachment.node().name();
        if (attachment.inUse()) {
            try {
                api.removeVolumeInUse(node, attachment.entry().uniqueName());
                events.warning(subject, Reason.DetachRequested, "removed " + attachment.subject()
                        + " from the volumesInUse of node " + node
                        + ": the program has stopped there, and the node does not answer");
                return;
            } catch (KubernetesClientException e) {
                if (!ApiErrors.isPermanent(e) || attachment.deletable().isEmpty()) {
                    throw e;
                }
                log.warn("cannot edit volumesInUse, so the VolumeAttachment is deleted node={} error=\"{}\"", node,
                        ApiErrors.message(e));
            }
        }
        api.deleteAttachment(attachment.entry().attachmentName(node), attachment.deletable().orElseThrow().uid());
        events.warning(subject, Reason.DetachRequested,
                "deleted the VolumeAttachment of " + attachment.subject() + " on node "
                        + node + ": the program has stopped there, and the node is not ready");
    }

    /** The holder runs on meanwhile, so a rejection is only a warning. */
    private void requestNode(Pod placeholder, EventSubject subject) {
        try {
            if (cache.direct().json(ObjectName.of(placeholder).path()).isEmpty()) {
                api.createIfAbsent(placeholder, false);
                log.info("created a placeholder for an autoscaler pod=\"{}\"", ObjectName.of(placeholder));
            }
        } catch (KubernetesClientException e) {
            events.warning(subject, Reason.WriteFailed,
                    "cannot create the placeholder pod that asks an autoscaler for a node: " + ApiErrors.message(e));
        }
    }
}
