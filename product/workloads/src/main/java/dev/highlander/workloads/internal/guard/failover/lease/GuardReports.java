package dev.highlander.workloads.internal.guard.failover.lease;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.pod.Durations;
import dev.highlander.workloads.internal.guard.pod.GateVersion;
import dev.highlander.workloads.internal.guard.pod.UnguardedWriters;
import dev.highlander.workloads.internal.guard.storage.PodStorage;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Derives what the Leases of a workload say. The leader, a standby and the CLI differ only in how they get their snapshot. Pure. */
public final class GuardReports {
    public static final String INJECT_AGAIN = "inject the original manifest again to get the current guard";

    private GuardReports() {}

    /** The report of somebody who remembers nothing, and plans nothing. */
    public static GuardReport of(GuardSnapshot snapshot) {
        return of(snapshot, Optional.empty(), GuardReport.NONE);
    }

    /**
     * The report.
     *
     * @param blocked from the plan
     * @param previous keeps the epoch, the lost nodes and a completion while there is no pod
     */
    public static GuardReport of(GuardSnapshot snapshot, Optional<Fault> blocked, GuardReport previous) {
        List<ObservedLease> leases = snapshot.leases();
        if (leases.isEmpty()) {
            return previous.isGuarded() || snapshot.target().injected().isPresent()
                    ? new GuardReport(new GuardStatus("", previous.status().epoch(), 0, "", "", 0), true,
                            previous.lostNodes(),
                            previous.completion(), Optional.empty(), Optional.empty(), Optional.empty(),
                            PodStorage.NONE,
                            previous.failover()
                                    .filter(last -> last.phase() == FailoverPhase.Expired
                                            || last.phase() == FailoverPhase.PodRemoved)
                                    .map(_ -> waiting(FailoverPhase.PodRemoved)))
                    : GuardReport.NONE;
        }
        List<LeaseView> views = leases.stream().map(ObservedLease::view).toList();
        return new GuardReport(status(snapshot, views), views.stream().anyMatch(view -> view.liveHolder().isEmpty()),
                views.stream().flatMap(view -> view.loss().stream())
                        .filter(loss -> !loss.node().isEmpty() && loss.isRecent(snapshot.now()))
                        .map(LeaseView.Loss::node).collect(Collectors.toSet()),
                views.stream().flatMap(view -> view.completion().stream()).findFirst().or(previous::completion),
                snapshot.fault().or(() -> fault(snapshot)), blocked, snapshot.directPause(), unfencedStorage(snapshot),
                failover(snapshot, blocked));
    }

    /** A stored status, corrected if this controller vouches for the holder. No status can be written then. */
    public static GuardStatus withVouching(GuardStatus stored, GuardSnapshot watched) {
        return Protection.addTo(stored, watched.leases().stream()
                .filter(lease -> lease.view().state() == LeaseView.State.VOUCHED)
                .flatMap(lease -> Protection.of(lease).stream()).toList());
    }

    private static Optional<GuardReport.Failover> failover(GuardSnapshot snapshot, Optional<Fault> blocked) {
        List<GuardReport.Failover> failovers = new ArrayList<>();
        for (ObservedLease lease : snapshot.leases()) {
            LeaseView view = lease.view();
            FailoverPhase phase = FailoverPhase.of(snapshot, lease);
            // Neither a first start nor the next run of a cron job is a failover.
            boolean hadHolder = view.holder().isPresent() || (view.isVacated()
                    && (snapshot.target().key().kind() != WorkloadKind.CRON_JOB || phase == FailoverPhase.Expired));
            if (phase == FailoverPhase.Held || !hadHolder) {
                continue;
            }
            Optional<String> obstacle = view.state() == LeaseView.State.AWAITING_WITNESSES
                    ? Protection.of(lease).map(Protection::message)
                    : blocked.map(Fault::message);
            failovers.add(obstacle.map(message -> new GuardReport.Failover(phase, message)).orElse(waiting(phase)));
        }
        return failovers.stream().min(Comparator.comparing(GuardReport.Failover::phase));
    }

    private static GuardReport.Failover waiting(FailoverPhase phase) {
        return new GuardReport.Failover(phase, "waits for " + phase.waitsFor());
    }

    private static PodStorage unfencedStorage(GuardSnapshot snapshot) {
        return snapshot.target().pods().stream().filter(Volumes::areMountedBy)
                .sorted(Comparator.comparing(pod -> pod.getMetadata().getName()))
                .map(pod -> snapshot.volumes().storage().getOrDefault(pod.getMetadata().getUid(), PodStorage.NONE))
                .filter(PodStorage::isUnfenced).findFirst().orElse(PodStorage.NONE);
    }

    private static GuardStatus status(GuardSnapshot snapshot, List<LeaseView> views) {
        GuardTarget target = snapshot.target();
        Optional<LeaseView.Handover> failover = views.stream().flatMap(view -> view.handover().stream())
                .filter(handover -> isFailover(target, handover))
                .max(Comparator.comparing(handover -> Timestamps.orEpoch(handover.time())));
        List<String> outdated = snapshot.leases().stream().flatMap(lease -> lease.pods().stream())
                .filter(GateVersion::isBash)
                .map(pod -> pod.getMetadata().getName()).sorted().toList();
        GuardStatus status = new GuardStatus(
                views.stream().flatMap(view -> view.liveHolder().stream()).map(LeaseView.Holder::pod)
                        .collect(Collectors.joining(",")),
                views.stream().mapToLong(view -> view.record().epoch()).max().orElse(0),
                snapshot.leases().stream().mapToInt(lease -> lease.standbys().size()).sum(),
                failover.map(LeaseView.Handover::time).orElse(""), failover.map(last -> last.cause().text()).orElse(""),
                failover.map(last -> last.gap().toMillis()).orElse(0L), outdated,
                outdated.isEmpty() ? "" : remedy(target));
        return Protection.addTo(Recovery.of(snapshot).stream()
                .filter(recovery -> failover.equals(Optional.of(recovery.failover()))).findFirst()
                .flatMap(Recovery::recorded)
                .map(outage -> status.withOutage(Durations.readable(outage), outage.toMillis())).orElse(status),
                snapshot.leases().stream().flatMap(lease -> Protection.of(lease).stream()).toList());
    }

    static boolean isFailover(GuardTarget target, LeaseView.Handover handover) {
        return handover.isFailover(target.key().kind()) && !mayBeFirstStart(target, handover);
    }

    /** Nobody creates an injected workload's Lease in advance, so its first holder finds it missing. */
    public static boolean mayBeFirstStart(GuardTarget target, LeaseView.Handover handover) {
        return target.injected().isPresent() && handover.cause() == FailoverCause.VANISHED;
    }

    private static String remedy(GuardTarget target) {
        return target.injected().isPresent() ? INJECT_AGAIN : GateVersion.remedy(target.key());
    }

    /** Why the workload is of no use although its pods run. */
    private static Optional<Fault> fault(GuardSnapshot snapshot) {
        List<ObservedLease> leases = snapshot.leases();
        return leases.stream().flatMap(lease -> UnguardedWriters.fault(lease.pods(), lease.view().record()).stream())
                .findFirst()
                .or(() -> leases.stream().flatMap(lease -> lease.pods().stream()).filter(GuardedPod::isAtGate)
                        .findFirst()
                        .filter(_ -> !snapshot.egressPolicies().isEmpty())
                        .map(pod -> Reason.EgressRestricted.fault("NetworkPolicy "
                                + String.join(", ", snapshot.egressPolicies())
                                + " restricts the egress of pod " + pod.getMetadata().getName()
                                + ". The guard's agent must reach the API server: allow the pod's egress to the endpoints of the"
                                + " Service default/kubernetes")))
                .or(() -> leases.stream().filter(lease -> lease.view().liveHolder().isPresent())
                        .flatMap(lease -> lease.holderPod().stream()).filter(GuardReports::lacksTraffic).findFirst()
                        .map(pod -> Reason.HolderNotReady.fault("pod " + pod.getMetadata().getName()
                                + " holds the lease, and gets no traffic until its program is ready")));
    }

    /** Such a pod was ready as a standby, and stays so until its probe has failed several times. */
    private static boolean lacksTraffic(Pod holder) {
        PodFacts facts = new PodFacts(holder);
        return GuardedPod.labelsHolder(holder.getSpec()) && facts.running()
                && facts.label(PodLayout.ROLE_LABEL).isEmpty();
    }
}
