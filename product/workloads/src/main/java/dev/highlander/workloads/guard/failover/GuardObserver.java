package dev.highlander.workloads.guard.failover;

import dev.highlander.guard.internal.witness.Network;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.UnchangedTimer;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseFollower;
import dev.highlander.workloads.guard.lease.LockFollower;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.lease.ServerLeaseFollowers;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.placement.Nodes;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Takes the leader's {@link GuardSnapshot}s. One for each term; thread-safe for different workloads. */
public final class GuardObserver {
    private final ClusterCache cache;
    private final WatchedLeases watch;
    private final Supplier<Network> witnesses;
    private final ServerLeaseFollowers servers;
    private final NodeReader nodes;
    private final VolumeReader volumes;
    private final Map<WorkloadKey, UnchangedTimer> vacancies;
    private final InstantSource clock;
    private final TimeSource time;
    private final long termStart;
    private final Map<WorkloadKey, Map<String, LeaseFollower>> followers;
    private final Map<WorkloadKey, LockFollower> locks;

    public GuardObserver(ClusterCache cache, WatchedLeases watch, Supplier<Network> witnesses,
            ServerLeaseFollowers servers,
            NodeHeartbeats heartbeats, WorkloadMemory memory, InstantSource clock, TimeSource time) {
        this.cache = cache;
        this.watch = watch;
        this.witnesses = witnesses;
        this.servers = servers;
        this.nodes = new NodeReader(cache, time);
        this.volumes = new VolumeReader(cache, heartbeats, memory);
        this.vacancies = memory.newMap();
        this.clock = clock;
        this.time = time;
        this.termStart = time.nanos();
        this.followers = memory.newMap();
        this.locks = memory.newMap();
    }

    /** Makes no request for a workload without guarded pods. If the pods are ready and the holder renews, it only reads their claims once a minute. */
    public GuardSnapshot read(GuardTarget target) {
        WorkloadKey key = target.key();
        Instant now = clock.instant();
        List<ObservedLease> read = target.podsByLease().entrySet().stream()
                .map(entry -> read(key, entry.getKey(), entry.getValue(), now)).toList();
        Volumes storage = volumes.classify(read);
        Nodes around = nodes.read(read);
        List<ObservedLease> leases = read.stream()
                .map(lease -> new ObservedLease(lease.name(), lease.pods(), lease.view(),
                        lease.recovering(),
                        follower(key, lease.name()).outOfServiceFor(lease.view(), lease.pods(), around),
                        whyNoNewPod(lease, around, storage),
                        lease.pollAfter()))
                .toList();
        Optional<Volumes> attached = ApiErrors
                .ifAllowed(() -> volumes.addAttachments(key, leases, storage, around, now));
        Optional<Fault> fault = attached.isPresent()
                ? Optional.empty()
                : Optional.of(Reason.DetachFailed.fault("its volume cannot be moved, because the controller may not"
                        + " read the old node, or the claims and PersistentVolumes of its pods"));
        return new GuardSnapshot(target, leases, around, attached.orElse(storage), egressPolicies(key, leases), fault,
                now);
    }

    private ObservedLease read(WorkloadKey key, String name, List<Pod> pods, Instant now) {
        // Only processes and cron jobs can be host programs, and each has one Lease.
        if (key.kind() == WorkloadKind.PROCESS || key.kind() == WorkloadKind.CRON_JOB) {
            LockFollower.Reading lock = locks.computeIfAbsent(key, _ -> new LockFollower(key.namespace(), name,
                    cache.direct().lease(key.namespace(), name), watch, servers, time)).read(pods, now).orElse(null);
            if (lock != null) {
                return new ObservedLease(name, pods, lock.view(), lock.recovering(), Duration.ZERO, Optional.empty(),
                        lock.pollAfter());
            }
        }
        LeaseFollower follower = follower(key, name);
        LeaseFollower.Reading reading = follower.read(ObservedLease.durationOf(pods), now);
        return new ObservedLease(name, pods, reading.view(), follower.isRecovering(), Duration.ZERO, Optional.empty(),
                reading.pollAfter());
    }

    /** A dry run can take a webhook's whole timeout, so this is left out where a standby takes over or nothing is moved. */
    private Optional<ObservedLease.NoNewPod> whyNoNewPod(ObservedLease lease, Nodes around, Volumes storage) {
        Pod holder = lease.strandedHolder(around).orElse(null);
        if (holder == null || around.census().map(Nodes.Census::isMostlySilent).orElse(true)
                || lease.hasReadyStandby(around)) {
            return Optional.empty();
        }
        return NodeFit.whyNoOtherNode(holder, storage.of(holder), cache.nodes().orElse(List.of()), cache::podsOn)
                .map(reason -> new ObservedLease.NoNewPod(reason, true))
                .or(() -> cache.direct().admissionFailure(holder)
                        .map(error -> new ObservedLease.NoNewPod("no pod can be created: " + error, false)));
    }

    /** NetworkPolicies are suspected once a pod has waited at its gate for a whole lease that nobody holds. */
    private List<String> egressPolicies(WorkloadKey key, List<ObservedLease> leases) {
        Optional<Pod> waiting = leases.stream().flatMap(lease -> lease.pods().stream()).filter(GuardedPod::isAtGate)
                .findFirst();
        if (waiting.isEmpty() || leases.stream().anyMatch(lease -> lease.view().liveHolder().isPresent())) {
            vacancies.remove(key);
            return List.of();
        }
        Duration vacant = vacancies.computeIfAbsent(key, _ -> new UnchangedTimer(time)).observe(key);
        return vacant.compareTo(leases.getFirst().duration()) < 0 ? List.of() : cache.egressPolicies(waiting.get());
    }

    private LeaseFollower follower(WorkloadKey key, String lease) {
        return followers.computeIfAbsent(key, _ -> new HashMap<>()).computeIfAbsent(lease,
                _ -> new LeaseFollower(key.namespace(), lease, name -> cache.direct().lease(key.namespace(), name),
                        watch,
                        witnesses.get(), termStart, time));
    }
}
