package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Durations;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GateVersion;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import dev.highlander.workloads.guard.storage.PodStorage;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives what the Leases of a workload say. The leader, a standby and the CLI differ only in how they get their snapshot. Pure. */
public final class GuardReports {
    private static final String INJECT_AGAIN = "scale their Deployment or StatefulSet to 0, wait until the pods are gone"
            + " and their grace period has passed, inject the original manifest again, apply it, and delete the"
            + " Deployment highlander-barrier-NAME-… if there is one; a CronJob needs no scaling";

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
        if (snapshot.leases().isEmpty()) {
            boolean guarded = previous.isGuarded() || snapshot.target().injected().isPresent();
            return guarded ? reportWithoutLeases(previous) : GuardReport.NONE;
        }
        List<LeaseView> views = snapshot.leases().stream().map(ObservedLease::view).toList();
        GuardStatus status = deriveStatus(snapshot, views);
        boolean vacant = views.stream().anyMatch(view -> view.liveHolder().isEmpty());
        Set<String> lostNodes = findLostNodes(views, snapshot.now());
        Optional<GuardReport.Completion> completion = findCompletion(views).or(previous::completion);
        Optional<Fault> fault = snapshot.fault().or(() -> findFault(snapshot));
        return new GuardReport(status, vacant, lostNodes, completion, fault, blocked, snapshot.directPause(),
                findUnfencedStorage(snapshot), findFailover(snapshot, blocked));
    }

    /** A stored status, corrected if this controller vouches for the holder. No status can be written then. */
    public static GuardStatus withVouching(GuardStatus stored, GuardSnapshot watched) {
        List<Protection> protections = new ArrayList<>();
        for (ObservedLease lease : watched.leases()) {
            if (lease.view().state() == LeaseView.State.VOUCHED) {
                Protection.of(lease).ifPresent(protections::add);
            }
        }
        return Protection.addTo(stored, protections);
    }

    private static GuardReport reportWithoutLeases(GuardReport previous) {
        GuardStatus status = new GuardStatus("", previous.status().epoch(), 0, "", "", 0);
        FailoverPhase phase = previous.failover().map(GuardReport.Failover::phase).orElse(null);
        Optional<GuardReport.Failover> failover = Optional.empty();
        if (phase == FailoverPhase.Expired || phase == FailoverPhase.PodRemoved) {
            failover = Optional.of(waitingIn(FailoverPhase.PodRemoved));
        }
        return new GuardReport(status, true, previous.lostNodes(), previous.completion(), Optional.empty(),
                Optional.empty(), Optional.empty(), PodStorage.NONE, failover);
    }

    private static Set<String> findLostNodes(List<LeaseView> views, Instant now) {
        Set<String> nodes = new HashSet<>();
        for (LeaseView view : views) {
            LeaseView.Loss loss = view.loss().orElse(null);
            if (loss != null && !loss.node().isEmpty() && loss.isRecent(now)) {
                nodes.add(loss.node());
            }
        }
        return nodes;
    }

    private static Optional<GuardReport.Completion> findCompletion(List<LeaseView> views) {
        for (LeaseView view : views) {
            Optional<GuardReport.Completion> completion = view.completion();
            if (completion.isPresent()) {
                return completion;
            }
        }
        return Optional.empty();
    }

    /** Of the failovers in progress, the one in the earliest phase. */
    private static Optional<GuardReport.Failover> findFailover(GuardSnapshot snapshot, Optional<Fault> blocked) {
        List<GuardReport.Failover> failovers = new ArrayList<>();
        for (ObservedLease lease : snapshot.leases()) {
            LeaseView view = lease.view();
            FailoverPhase phase = FailoverPhase.of(snapshot, lease);
            // Neither a first start nor the next run of a cron job is a failover, unless that run waits for a lost node's disk.
            boolean afterLoss = phase == FailoverPhase.Expired
                    || lease.pods().stream().anyMatch(snapshot.volumes()::holdBack);
            boolean hadHolder = view.holder().isPresent()
                    || (view.isVacated() && (snapshot.target().key().kind() != WorkloadKind.CRON_JOB || afterLoss));
            if (phase == FailoverPhase.Held || !hadHolder) {
                continue;
            }
            Optional<String> obstacle = view.state() == LeaseView.State.AWAITING_WITNESSES
                    ? Protection.of(lease).map(Protection::message)
                    : blocked.map(Fault::message);
            failovers.add(obstacle.isPresent() ? new GuardReport.Failover(phase, obstacle.get()) : waitingIn(phase));
        }
        return failovers.stream().min(Comparator.comparing(GuardReport.Failover::phase));
    }

    private static GuardReport.Failover waitingIn(FailoverPhase phase) {
        return new GuardReport.Failover(phase, "waits for " + phase.waitsFor());
    }

    private static PodStorage findUnfencedStorage(GuardSnapshot snapshot) {
        List<Pod> pods = new ArrayList<>(snapshot.target().pods());
        pods.removeIf(pod -> !Volumes.areMountedBy(pod));
        pods.sort(Comparator.comparing(pod -> pod.getMetadata().getName()));
        for (Pod pod : pods) {
            PodStorage storage = snapshot.volumes().storage().getOrDefault(pod.getMetadata().getUid(), PodStorage.NONE);
            if (storage.isUnfenced()) {
                return storage;
            }
        }
        return PodStorage.NONE;
    }

    private static GuardStatus deriveStatus(GuardSnapshot snapshot, List<LeaseView> views) {
        List<String> holders = new ArrayList<>();
        List<Protection> protections = new ArrayList<>();
        int standbys = 0;
        for (ObservedLease lease : snapshot.leases()) {
            lease.view().liveHolder().ifPresent(holder -> holders.add(holder.pod()));
            Protection.of(lease).ifPresent(protections::add);
            standbys += lease.standbys().size();
        }
        long epoch = views.stream().mapToLong(view -> view.record().epoch()).max().orElse(0);
        List<String> outdated = findOutdatedPods(snapshot);
        String remedy = outdated.isEmpty() ? "" : remedy(snapshot.target());
        LeaseView.Handover failover = findLastFailover(snapshot.target(), views);
        String time = failover == null ? "" : failover.time();
        String cause = failover == null ? "" : failover.cause().text();
        long gapMillis = failover == null ? 0 : failover.gap().toMillis();
        GuardStatus status = new GuardStatus(String.join(",", holders), epoch, standbys, time, cause, gapMillis,
                outdated, remedy);
        Optional<Duration> outage = failover == null ? Optional.empty() : findRecordedOutage(snapshot, failover);
        if (outage.isPresent()) {
            status = status.withOutage(Durations.readable(outage.get()), outage.get().toMillis());
        }
        return Protection.addTo(status, protections);
    }

    private static List<String> findOutdatedPods(GuardSnapshot snapshot) {
        List<String> names = new ArrayList<>();
        for (ObservedLease lease : snapshot.leases()) {
            for (Pod pod : lease.pods()) {
                if (GateVersion.guardsOnlyMain(pod.getSpec())) {
                    names.add(pod.getMetadata().getName());
                }
            }
        }
        Collections.sort(names);
        return List.copyOf(names);
    }

    private static LeaseView.@Nullable Handover findLastFailover(GuardTarget target, List<LeaseView> views) {
        LeaseView.Handover last = null;
        for (LeaseView view : views) {
            LeaseView.Handover handover = view.handover().orElse(null);
            if (handover == null || !isFailover(target, handover)) {
                continue;
            }
            if (last == null || Timestamps.orEpoch(handover.time()).isAfter(Timestamps.orEpoch(last.time()))) {
                last = handover;
            }
        }
        return last;
    }

    private static Optional<Duration> findRecordedOutage(GuardSnapshot snapshot, LeaseView.Handover failover) {
        for (Recovery recovery : Recovery.of(snapshot)) {
            if (failover.equals(recovery.failover())) {
                return recovery.recorded();
            }
        }
        return Optional.empty();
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
    private static Optional<Fault> findFault(GuardSnapshot snapshot) {
        for (ObservedLease lease : snapshot.leases()) {
            Optional<Fault> unguardedWriter = UnguardedWriters.fault(lease.pods(), lease.view().record());
            if (unguardedWriter.isPresent()) {
                return unguardedWriter;
            }
        }
        return findRestrictedEgress(snapshot).or(() -> findUnreadyHolder(snapshot));
    }

    private static Optional<Fault> findRestrictedEgress(GuardSnapshot snapshot) {
        if (snapshot.egressPolicies().isEmpty()) {
            return Optional.empty();
        }
        for (ObservedLease lease : snapshot.leases()) {
            for (Pod pod : lease.pods()) {
                if (GuardedPod.isAtGate(pod)) {
                    String message = "NetworkPolicy " + String.join(", ", snapshot.egressPolicies())
                            + " restricts the egress of pod " + pod.getMetadata().getName()
                            + ". The guard's agent must reach the API server: allow the pod's egress to the endpoints of the"
                            + " Service default/kubernetes";
                    return Optional.of(Reason.EgressRestricted.fault(message));
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<Fault> findUnreadyHolder(GuardSnapshot snapshot) {
        for (ObservedLease lease : snapshot.leases()) {
            if (lease.view().liveHolder().isEmpty()) {
                continue;
            }
            Pod holder = lease.holderPod().orElse(null);
            if (holder != null && lacksTraffic(holder)) {
                return Optional.of(Reason.HolderNotReady.fault("pod " + holder.getMetadata().getName()
                        + " holds the lease, and gets no traffic until its program is ready"));
            }
        }
        return Optional.empty();
    }

    /** Such a pod was ready as a standby, and stays so until its probe has failed several times. */
    private static boolean lacksTraffic(Pod holder) {
        PodFacts facts = new PodFacts(holder);
        return GuardedPod.labelsHolder(holder.getSpec()) && facts.running()
                && facts.label(PodLayout.ROLE_LABEL).isEmpty();
    }
}
