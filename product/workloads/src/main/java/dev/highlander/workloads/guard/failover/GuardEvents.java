package dev.highlander.workloads.guard.failover;

import dev.highlander.host.HostProgram;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.base.api.EventRecorder;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Cause;
import dev.highlander.workloads.base.reasons.Durations;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.lease.GuardReports;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.lease.Protection;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.pod.ForcedDeletion;
import dev.highlander.workloads.guard.pod.InitFailures;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records the changes of a workload's Leases as events and metrics. One for each term; thread-safe for different workloads. */
public final class GuardEvents {
    private final EventRecorder events;
    private final WorkloadListener listener;
    private final Map<WorkloadKey, Map<String, Reported>> reported;
    private final Map<WorkloadKey, String> blocks;
    private final Map<WorkloadKey, List<String>> limits;
    /** The attachments to lost nodes that a pod has waited for, by their names. */
    private final Map<WorkloadKey, Map<String, Awaited>> awaited;

    private record Awaited(String lease, String volume, String node) {}

    /**
     * What this term has reported of one Lease. A Lease that it has not seen yet has no entry.
     *
     * @param epoch that of the last holder that it has seen
     */
    private record Reported(long epoch, Optional<Protection.State> protection) {
        /** Epochs begin at 1. */
        static final long NO_HOLDER_SEEN = 0;
    }

    public GuardEvents(EventRecorder events, WorkloadListener listener, WorkloadMemory memory) {
        this.events = events;
        this.listener = listener;
        this.reported = memory.newMap();
        this.blocks = memory.newMap();
        this.limits = memory.newMap();
        this.awaited = memory.newMap();
    }

    /**
     * Reports what is new.
     *
     * @param stored the guard's part of the last status
     * @param epoch the leader's
     */
    public void report(GuardSnapshot snapshot, Optional<Fault> blocked, EventSubject subject, GuardStatus stored,
            long epoch) {
        for (ObservedLease lease : snapshot.leases()) {
            Map<String, Reported> leases = reported.computeIfAbsent(subject.key(), _ -> new HashMap<>());
            Reported before = leases.get(lease.name());
            Optional<Protection> protection = Protection.of(lease);
            Reported now = new Reported(lastHoldersEpoch(lease.view(), before), protection.map(Protection::state));
            leases.put(lease.name(), now);

            boolean protectionChanged = before == null || !now.protection.equals(before.protection);
            if (protectionChanged && protection.isPresent()) {
                reportProtection(protection.get(), subject);
            }
            boolean holderChanged = before == null || now.epoch != before.epoch;
            Optional<LeaseView.Handover> handover = lease.view().handover();
            if (holderChanged && handover.isPresent()
                    && isUnreportedFailover(snapshot.target(), handover.get(), before, stored)) {
                reportFailover(subject, handover.get(), describeHolder(lease, handover.get(), now.epoch), epoch);
            }
        }
        reportDetaches(snapshot, subject);
        if (snapshot.target().injected().isPresent()) {
            reportLimits(snapshot.target().pods(), subject);
        }
        reportBlock(blocked, subject);
    }

    private static long lastHoldersEpoch(LeaseView view, @Nullable Reported before) {
        if (view.holder().isPresent()) {
            return view.record().epoch();
        }
        return before == null ? Reported.NO_HOLDER_SEEN : before.epoch;
    }

    private void reportProtection(Protection protection, EventSubject subject) {
        if (protection.state().compareTo(Protection.State.OnWitnesses) >= 0) {
            events.warning(subject, new Cause.Quoted(protection.state().name()), protection.message());
        }
    }

    private void reportBlock(Optional<Fault> blocked, EventSubject subject) {
        if (blocked.isEmpty()) {
            blocks.remove(subject.key());
            return;
        }
        Fault fault = blocked.get();
        String reasonBefore = blocks.put(subject.key(), fault.reason());
        if (!fault.reason().equals(reasonBefore)) {
            events.warning(subject, Cause.named(fault.reason()), fault.message());
        }
    }

    /** A declared workload gets this event when the warning enters its stored status, which an injected one does not have. */
    private void reportLimits(List<Pod> pods, EventSubject subject) {
        List<String> warnings = Stream
                .concat(InitFailures.warnings(pods).stream(), ForcedDeletion.warnings(pods).stream()).toList();
        if (warnings.isEmpty()) {
            limits.remove(subject.key());
            return;
        }
        List<String> warningsBefore = limits.put(subject.key(), warnings);
        if (!warnings.equals(warningsBefore)) {
            events.warning(subject, Reason.GuardLimited, String.join(". ", warnings));
        }
    }

    /** A detach from a lost node has succeeded when a pod of the same Lease has mounted its volumes elsewhere. The pod that waited may have been replaced. */
    private void reportDetaches(GuardSnapshot snapshot, EventSubject subject) {
        Map<String, Awaited> pending = new HashMap<>();
        awaited.getOrDefault(subject.key(), Map.of()).forEach((name, earlier) -> {
            Pod mounted = snapshot.target().podsByLease().getOrDefault(earlier.lease, List.of()).stream()
                    .filter(Volumes::areMountedBy).findFirst().orElse(null);
            if (mounted == null) {
                pending.put(name, earlier);
            } else if (!earlier.node.equals(mounted.getSpec().getNodeName())) {
                events.warning(subject, Reason.VolumeDetached, earlier.volume + " was detached from the lost node "
                        + earlier.node + ", and is mounted on node " + mounted.getSpec().getNodeName());
            }
        });
        for (ObservedLease lease : snapshot.leases()) {
            // A pod that has mounted already is the lost one, or has not waited.
            if (lease.pods().stream().anyMatch(Volumes::areMountedBy)) {
                continue;
            }
            for (Pod pod : lease.pods()) {
                for (Volumes.Attachment attachment : snapshot.volumes().awaitedBy(pod)) {
                    if (attachment.nodeLost()) {
                        String node = attachment.node().name();
                        pending.put(attachment.entry().attachmentName(node),
                                new Awaited(lease.name(), attachment.subject(), node));
                    }
                }
            }
        }
        awaited.compute(subject.key(), (_, _) -> pending.isEmpty() ? null : pending);
    }

    private static boolean isUnreportedFailover(GuardTarget target, LeaseView.Handover handover,
            @Nullable Reported before, GuardStatus stored) {
        if (!handover.isFailover(target.key().kind())) {
            return false;
        }
        if (before == null) {
            // An outage of the API server can end a program and the leader's term at once, so a new term reports what the status lacks.
            return stored.epoch() > 0
                    && Timestamps.orEpoch(handover.time()).isAfter(Timestamps.orEpoch(stored.lastFailoverTime()));
        }
        return before.epoch != Reported.NO_HOLDER_SEEN || !GuardReports.mayBeFirstStart(target, handover);
    }

    /** A host program is named by its server, and any other holder by its pod. */
    private static String describeHolder(ObservedLease lease, LeaseView.Handover handover, long leaseEpoch) {
        String holds = " holds the lease with epoch " + leaseEpoch;
        if (HostProgram.isIn(lease.pods().getFirst().getSpec())) {
            return "the program on server " + lease.view().holder().orElseThrow().node() + holds;
        }
        return "pod " + handover.to() + holds + (handover.from().isEmpty() ? "" : ", after " + handover.from());
    }

    private void reportFailover(EventSubject subject, LeaseView.Handover handover, String holder, long leaderEpoch) {
        String message = holder + "; cause " + handover.cause().text() + ", gap " + Durations.readable(handover.gap());
        listener.failedOver(subject.key(), handover.cause().text(), handover.gap());
        switch (handover.cause()) {
            case RENEWAL_FAILED -> events.warning(subject, Reason.RenewalFailed,
                    "the guard stopped the program because its lease could not be renewed in time; " + message);
            case EXPIRED, VANISHED, CRASHED -> events.warning(subject, Reason.Failover, message);
            case RELEASED, SWITCHOVER, DRILL, UNKNOWN ->
                events.normal(subject, leaderEpoch, Reason.HandedOver, message);
        }
    }
}
