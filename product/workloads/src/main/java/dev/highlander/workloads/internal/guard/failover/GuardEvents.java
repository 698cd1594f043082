package dev.highlander.workloads.internal.guard.failover;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.WorkloadListener;
import dev.highlander.workloads.internal.guard.failover.lease.GuardReports;
import dev.highlander.workloads.internal.guard.failover.lease.GuardSnapshot;
import dev.highlander.workloads.internal.guard.failover.lease.GuardTarget;
import dev.highlander.workloads.internal.guard.failover.lease.LeaseView;
import dev.highlander.workloads.internal.guard.failover.lease.ObservedLease;
import dev.highlander.workloads.internal.guard.failover.lease.Protection;
import dev.highlander.workloads.internal.guard.failover.lease.Volumes;
import dev.highlander.workloads.internal.guard.pod.Durations;
import dev.highlander.workloads.internal.guard.pod.ForcedDeletion;
import dev.highlander.workloads.internal.guard.pod.InitFailures;
import dev.highlander.workloads.internal.pipeline.apply.EventRecorder;
import dev.highlander.workloads.internal.pipeline.cache.WorkloadMemory;
import dev.highlander.workloads.internal.pipeline.reason.Cause;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.snapshot.EventSubject;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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

    /** What has been reported of one Lease. The epoch is 0 if it has been seen without a holder only, and -1 if not at all. */
    private record Reported(long epoch, Optional<Protection.State> protection) {
        static final Reported NOTHING = new Reported(-1, Optional.empty());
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
            Reported before = leases.getOrDefault(lease.name(), Reported.NOTHING);
            LeaseView view = lease.view();
            Optional<Protection> protection = Protection.of(lease);
            Reported now = new Reported(view.holder().isPresent() ? view.record().epoch() : Math.max(before.epoch, 0),
                    protection.map(Protection::state));
            leases.put(lease.name(), now);
            protection.filter(next -> !now.protection.equals(before.protection)
                    && next.state().compareTo(Protection.State.OnWitnesses) >= 0)
                    .ifPresent(next -> events.warning(subject, new Cause.Quoted(next.state().name()), next.message()));
            view.handover().filter(
                    handover -> now.epoch != before.epoch && isNews(snapshot.target(), handover, before, stored))
                    .ifPresent(handover -> reportFailover(subject, handover, now.epoch, epoch));
        }
        reportDetaches(snapshot, subject);
        if (snapshot.target().injected().isPresent()) {
            reportLimits(snapshot.target().pods(), subject);
        }
        if (blocked.isEmpty()) {
            blocks.remove(subject.key());
        } else if (!blocked.get().reason().equals(blocks.put(subject.key(), blocked.get().reason()))) {
            events.warning(subject, Cause.named(blocked.get().reason()), blocked.get().message());
        }
    }

    /** A declared workload gets this event when the warning enters its stored status, which an injected one does not have. */
    private void reportLimits(List<Pod> pods, EventSubject subject) {
        List<String> warnings = Stream
                .concat(InitFailures.warnings(pods).stream(), ForcedDeletion.warnings(pods).stream()).toList();
        if (warnings.isEmpty()) {
            limits.remove(subject.key());
        } else if (!warnings.equals(limits.put(subject.key(), warnings))) {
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

    /** An outage of the API server can end a program and the leader's term at once, so a new term reports what the status lacks. */
    private static boolean isNews(GuardTarget target, LeaseView.Handover handover, Reported before,
            GuardStatus stored) {
        boolean unreported = before.epoch >= 0 || (stored.epoch() > 0
                && Timestamps.orEpoch(handover.time()).isAfter(Timestamps.orEpoch(stored.lastFailoverTime())));
        return unreported && handover.isFailover(target.key().kind())
                && !(before.epoch == 0 && GuardReports.mayBeFirstStart(target, handover));
    }

    private void reportFailover(EventSubject subject, LeaseView.Handover handover, long leaseEpoch, long leaderEpoch) {
        String message = "pod " + handover.to() + " holds the lease with epoch " + leaseEpoch
                + (handover.from().isEmpty() ? "" : ", after " + handover.from()) + "; cause " + handover.cause().text()
                + ", gap " + Durations.readable(handover.gap());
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
