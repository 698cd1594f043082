package dev.highlander.workloads.guard.lease;

import dev.highlander.workloads.base.runs.PodFacts;

/** Where a Lease stands between the loss of its holder and a ready successor, in order. It is derived from each snapshot, and never stored. */
public enum FailoverPhase {
    Held(""),
    Stranded("the holder on a silent node to hand over. It is asked once it is clear that this node alone is silent"),
    Silent("the lease to expire, or its holder to renew it"),
    Expired("the lost pod to be removed, or to resume"),
    PodRemoved("a new pod to be created and scheduled"),
    VolumeMoving("the volumes to be detached from the old node, and mounted on the new one"),
    Starting("the next pod to take the lease and become ready");

    private final String waitsFor;

    FailoverPhase(String waitsFor) {
        this.waitsFor = waitsFor;
    }

    public static FailoverPhase of(GuardSnapshot snapshot, ObservedLease lease) {
        return switch (lease.view().state()) {
            case HELD, VOUCHED -> ofHeld(snapshot, lease);
            case MISSING, SILENT, AWAITING_WITNESSES -> Silent;
            case EXPIRED, RELEASED -> Expired;
            case FREE -> ofFree(snapshot, lease);
        };
    }

    /** What ends this phase if nothing blocks it, as the object of "waits for". */
    public String waitsFor() {
        return waitsFor;
    }

    private static FailoverPhase ofHeld(GuardSnapshot snapshot, ObservedLease lease) {
        if (lease.strandedHolder(snapshot.nodes()).isPresent()) {
            return Stranded;
        }
        boolean starting = Recovery.of(snapshot).stream().anyMatch(recovery -> lease.view().isHeldBy(recovery.holder())
                && recovery.isMeasurable(snapshot.now()) && recovery.recorded().isEmpty()
                && !new PodFacts(recovery.holder()).ready());
        return starting ? Starting : Held;
    }

    private static FailoverPhase ofFree(GuardSnapshot snapshot, ObservedLease lease) {
        if (lease.view().isVacated() && lease.pods().stream().anyMatch(snapshot.volumes()::holdBack)) {
            return VolumeMoving;
        }
        if (lease.awaitingVolumes().stream().flatMap(pod -> snapshot.volumes().of(pod).volumes().stream())
                .anyMatch(each -> each.volume().needsDetach())) {
            return VolumeMoving;
        }
        String lost = lease.view().loss().map(LeaseView.Loss::uid).orElse("");
        if (lease.pods().stream().anyMatch(pod -> lost.equals(pod.getMetadata().getUid()))) {
            return Expired;
        }
        return lease.pods().stream().allMatch(pod -> pod.getSpec().getNodeName() == null) ? PodRemoved : Starting;
    }
}
