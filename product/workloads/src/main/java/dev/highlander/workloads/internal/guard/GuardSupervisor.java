package dev.highlander.workloads.internal.guard;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.witness.Marker;
import dev.highlander.guard.internal.witness.Takeover;
import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseObserver;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.guard.LeaseWatch;
import dev.highlander.workloads.guard.internal.GateVersion;
import dev.highlander.workloads.guard.internal.PodContainers;
import dev.highlander.workloads.guard.internal.UnguardedWriters;
import dev.highlander.workloads.internal.LeaderContext;
import dev.highlander.workloads.internal.apply.SchedulingGate;
import dev.highlander.workloads.internal.process.PodPlanner;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Follows the Leases of a guarded workload, and removes its lost pods so that they are replaced. Safety does not depend on it: every pod waits at its gate.
 *
 * <ol>
 * <li>A lease that was not renewed for its duration is freed, so that a new pod need not wait it out again. If it has witnesses, one must clear that.
 * <li>The pod that held it is removed at once, whatever its node says, unless it has {@link UnguardedWriters}.
 * <li>Standbys on that node are removed when a pod on another node holds the lease. Until then one of them may be taking over.
 * <li>A holder whose node is not heard of, but whose agent still renews, is asked to hand over, and then removed.
 * <li>An outage of the API server is no node loss: holders get a whole lease to renew after it, and kubelets two minutes to report.
 * </ol>
 *
 * <p>A Lease whose renewals arrive by the watch costs no request. One that has been quiet for half its duration is polled, so nothing depends on the watch.
 * One for each term; thread-safe for different workloads.
 */
public final class GuardSupervisor implements LeaseWatch.Listener {

    private static final int POLLS_PER_LEASE = 15;
    private static final Duration SHORTEST_POLL = Duration.ofMillis(20);
    private static final Duration LONGEST_POLL = Duration.ofSeconds(2);
    /** For how long new pods avoid a node that lost a lease; by then Kubernetes has tainted it if it is still away. */
    private static final Duration AVOIDANCE = Duration.ofMinutes(2);
    /** For how long after an outage a node that is not heard of may only be late: Kubernetes' own clients back off for up to a minute. */
    private static final Duration RECOVERY = Duration.ofMinutes(2);

    private final LeaderContext leader;
    private final GuardStates states;
    private final Consumer<WorkloadKey> requeue;
    private final Consumer<Pod> beforeRemoval;
    private final TimeSource time;
    private final InstantSource clock;
    private final Map<WorkloadKey, Map<String, Followed>> followed = new ConcurrentHashMap<>();
    /** By a Lease's namespace and name. */
    private final Map<String, WorkloadKey> owners = new ConcurrentHashMap<>();
    /** When each node was last found not to be lost. */
    private final Map<String, Long> nodesSeenAlive = new ConcurrentHashMap<>();
    /** When the API server was last found back. A term may have begun because it was away. */
    private volatile long recoveredAt;

    /** What is remembered of one Lease. */
    private final class Followed {
        private final LeaseObserver observer = new LeaseObserver(time);
        private final Takeover takeover;
        private long reportedEpoch = -1;
        private boolean unreachable;
        private Optional<Protection> protection = Optional.empty();

        Followed(String lease) {
            takeover = new Takeover(lease, new UdpNetwork(), time);
        }
    }

    /** Calls {@code requeue} with each workload whose Lease has changed by more than a renewal. */
    public GuardSupervisor(LeaderContext leader, Consumer<WorkloadKey> requeue) {
        this(leader, requeue, _ -> {});
    }

    /** The same, and calls {@code beforeRemoval} with each lost pod. */
    public GuardSupervisor(LeaderContext leader, Consumer<WorkloadKey> requeue, Consumer<Pod> beforeRemoval) {
        this.beforeRemoval = beforeRemoval;
        this.leader = leader;
        this.requeue = requeue;
        this.states = leader.controller().guards;
        this.time = leader.controller().time;
        this.clock = leader.controller().clock;
        this.recoveredAt = time.nanos();
    }

    /** Does what is due. Returns when to reconcile again; empty for a workload without guarded pods. */
    public Optional<Duration> supervise(Snapshot snapshot) {
        WorkloadKey key = snapshot.key();
        Map<String, List<Pod>> pods = new TreeMap<>();
        snapshot.observed().pods().stream()
                .filter(pod -> snapshot.scope().ownsByLabel(pod) && !new PodFacts(pod).ended())
                .forEach(pod -> GuardedPod.lease(pod)
                        .ifPresent(lease -> pods.computeIfAbsent(lease, _ -> new ArrayList<>()).add(pod)));
        if (pods.isEmpty()) {
            states.byWorkload.computeIfPresent(key, (_, state) -> state.withoutPods());
            return Optional.empty();
        }
        Map<String, Followed> leases = followed.computeIfAbsent(key, _ -> new HashMap<>());
        List<LeaseRecord> records = new ArrayList<>();

        List<Protection> protections = new ArrayList<>();
        Duration again = AVOIDANCE;
        for (Map.Entry<String, List<Pod>> entry : pods.entrySet()) {
            Duration duration = GuardedPod.leaseDuration(entry.getValue().getFirst()).orElse(LONGEST_POLL);
            Followed known = leases.computeIfAbsent(entry.getKey(),
                    _ -> new Followed(key.namespace() + "/" + entry.getKey()));
            try {
                again = shorter(follow(snapshot, entry.getKey(), known, duration, entry.getValue(), records), again);
                known.protection.ifPresent(protections::add);
            } catch (IOException e) {
                leases.values().forEach(lease -> lease.unreachable = true);
                throw ClientApi.unchecked(key.namespace() + "/" + entry.getKey(), e);
            }
        }
        GuardState state = state(key, records, pods.values().stream().flatMap(List::stream).toList(), protections);
        states.byWorkload.put(key, state);
        GuardState planned = snapshot.tracked().guard();
        boolean replan = !planned.status().holder().equals(state.status().holder())
                || !planned.completion().equals(state.completion());
        return Optional.of(replan || again.compareTo(SHORTEST_POLL) < 0 ? SHORTEST_POLL : again);
    }

    /** Lets guarded pods start at once, as they wait for their lease by themselves; if possible not on a node that has just lost one. */
    public void openGates(Snapshot snapshot) {
        for (Pod cached : snapshot.observed().pods()) {
            if (SchedulingGate.isWaiting(cached) && GuardedPod.isGuarded(cached.getSpec())
                    && !UnguardedWriters.delay(cached, snapshot.observed().pods(), PodPlanner.SLOW_NODE,
                            snapshot.now())) {
                Pod pod = new PodBuilder(cached).build();
                states.avoidLostNodes(snapshot.key(), pod.getSpec());
                GuardedPod.requireArchitecture(pod.getSpec(), leader.controller().settings.guard().architectures());
                SchedulingGate.open(leader.api(), pod);
            }
        }
    }

    @Override
    public void changed(String lease, Optional<LeaseRecord> record, boolean renewal) {
        WorkloadKey owner = owners.get(lease);
        if (owner != null && !renewal) {
            requeue.accept(owner);
        }
    }

    public void forget(WorkloadKey key) {
        Optional.ofNullable(followed.remove(key))
                .ifPresent(leases -> leases.keySet().forEach(name -> owners.remove(key.namespace() + "/" + name, key)));

    }

    private Duration follow(Snapshot snapshot, String name, Followed known, Duration duration, List<Pod> pods,
            List<LeaseRecord> records) throws IOException {
        String qualified = snapshot.key().namespace() + "/" + name;
        owners.put(qualified, snapshot.key());
        LeaseObject lease = leader.api().lease(snapshot.key().namespace(), name);
        Marker marker = new Marker(leader.api().lease(snapshot.key().namespace(), PodLayout.markerName(name)));
        Duration trusted = duration.dividedBy(2);
        // A lower epoch than before means that the watch is behind a direct read.
        Optional<LeaseWatch.Seen> watched = leader.controller().leases.latest(qualified)
                .filter(seen -> time.since(seen.at()).compareTo(trusted) < 0
                        && seen.record().epoch() >= known.observer.highestEpoch());
        Duration poll = watched.map(seen -> trusted.minus(time.since(seen.at())))
                .orElseGet(() -> shorter(duration.dividedBy(POLLS_PER_LEASE), LONGEST_POLL));
        Optional<LeaseRecord> read = watched.isPresent() ? watched.map(LeaseWatch.Seen::record) : lease.read();
        if (read.isEmpty()) {
            read = lease
                    .write(known.takeover.placeholder(known.observer.placeholder(duration, clock.instant()), marker));
        }
        // The holder could not renew either. Its run may have completed meanwhile, which only its agent and its kubelet know.
        if (known.unreachable) {
            known.unreachable = false;
            known.observer.restart();
            recoveredAt = time.nanos();
        }
        Duration left = read.map(known.takeover::observe).map(record -> watched.isPresent()
                ? known.observer.observe(record, duration, watched.get().at())
                : known.observer.observe(record, duration)).orElse(poll);
        if (read.isPresent() && left.isZero() && !read.get().isFree()
                && known.takeover.remaining(read.get(), marker, duration).isZero()) {
            read = lease.write(new WitnessedLease(read.get()).shortened().expired(clock.instant()));
        }
        if (read.isEmpty()) {
            return Duration.ZERO;
        }
        LeaseRecord record = read.get();
        WitnessedLease witnessed = new WitnessedLease(record);
        boolean vouched = !record.isFree()
                && (states.isVouching(qualified) || known.takeover.obstacle() == Takeover.Obstacle.VOUCHED);
        reportProtection(snapshot, known, Protection.of(witnessed, name, pods, known.takeover.obstacle(), vouched));
        // A holder that has missed several renewals is not counted as running.
        boolean silent = !vouched && left.compareTo(witnessed.shortened().duration().dividedBy(3)) <= 0;
        records.add(silent ? record.with(Field.HOLDER, "") : record);
        if (silent) {
            states.suspects.suspect(record.get(Field.NODE), clock.instant().plus(duration));
        }
        if (!record.get(Field.LOST_NODE).isEmpty()) {
            states.suspects.suspect(record.get(Field.LOST_NODE), record.time(Field.LOST_AT).plus(AVOIDANCE));
        }
        reportFailover(snapshot, known, record);

        for (Pod pod : pods) {
            if (!pod.isMarkedForDeletion() && PodContainers.mustBeReplaced(pod)) {
                replace(snapshot, pod);
            } else if (canFailOver(pod, record, pods)) {
                removeIfLost(snapshot, lease, record, pod, duration);
            }
        }
        return left.isPositive() ? shorter(left, poll) : poll;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private void replace(Snapshot snapshot, Pod pod) {
        leader.api().delete(pod);
        leader.events().warning(snapshot, "PodReplaced", "deleted pod " + pod.getMetadata().getName()
                + ": another pod has held the lease since its init containers ran, and only a new pod runs them again");
    }

    /** A pod with unguarded writers is never removed. If it holds the lease, it may still hand over to a standby. */
    static boolean canFailOver(Pod pod, LeaseRecord record, List<Pod> pods) {
        return !UnguardedWriters.areIn(pod) || (pod.getMetadata().getUid().equals(record.get(Field.POD_UID))
                && GuardState.standbys(pods, List.of(record)) > 0);
    }

    private void removeIfLost(Snapshot snapshot, LeaseObject lease, LeaseRecord record, Pod pod, Duration duration)
            throws IOException {
        String node = pod.getSpec().getNodeName();
        // A deletion that is forced already waits for somebody's finalizer.
        if (node == null || Long.valueOf(0).equals(pod.getMetadata().getDeletionGracePeriodSeconds())) {
            return;
        }
        boolean holds = pod.getMetadata().getUid().equals(record.get(Field.POD_UID));
        boolean expired = isRecent(record) && isLostByExpiry(pod, record);
        if (!expired && (new PodFacts(pod).ready() || !isLost(node, holds ? Duration.ZERO : duration.dividedBy(2)))) {
            return;
        }
        if (holds) {
            if (record.get(Field.SWITCHOVER).isEmpty()) {
                Optional<LeaseRecord> _ = lease.write(record.with(Field.SWITCHOVER, LeaseRecord.ANYBODY));
            }
            return;
        }
        beforeRemoval.accept(pod);
        leader.api().forceDeleteGuarded(pod);
        String message = "removed pod " + pod.getMetadata().getName() + " of node " + node + ": "
                + (expired ? "a lease has expired there" : "the node does not answer");

        leader.events().warning(snapshot, "PodLost", message);
    }

    /** The standbys of a process are never ready, so each of them asks at every turn; those of one node share the response for a while. */
    private boolean isLost(String node, Duration maxAge) {
        Long seenAt = nodesSeenAlive.get(node);
        if (time.since(recoveredAt).compareTo(RECOVERY) < 0
                || (seenAt != null && time.since(seenAt).compareTo(maxAge) < 0)) {
            return false;
        }
        if (leader.reader().isNodeLost(node)) {
            nodesSeenAlive.remove(node);
            return true;
        }
        if (nodesSeenAlive.put(node, time.nanos()) == null) {
            nodesSeenAlive.values().removeIf(at -> time.since(at).compareTo(AVOIDANCE) > 0);
        }
        return false;
    }

    /** Whether a scheduled pod has lost the lease, or was a standby beside the one that did while the lease has gone to another node. */
    static boolean isLostByExpiry(Pod pod, LeaseRecord record) {
        String uid = pod.getMetadata().getUid();
        String node = pod.getSpec().getNodeName();
        if (uid.equals(record.get(Field.LOST_POD_UID))) {
            return !uid.equals(record.get(Field.POD_UID));
        }
        boolean heldElsewhere = !record.get(Field.NODE).isEmpty() && !node.equals(record.get(Field.NODE));
        return heldElsewhere && node.equals(record.get(Field.LOST_NODE))
                && Timestamps.orEpoch(pod.getMetadata().getCreationTimestamp())
                        .isBefore(record.time(Field.LOST_AT).minusSeconds(1));
    }

    private void reportProtection(Snapshot snapshot, Followed known, Optional<Protection> now) {
        if (!now.map(Protection::state).equals(known.protection.map(Protection::state))) {
            now.filter(next -> next.state().compareTo(Protection.State.OnWitnesses) >= 0)
                    .ifPresent(next -> leader.events().warning(snapshot, next.state().name(), next.message()));
        }
        known.protection = now;
    }

    private void reportFailover(Snapshot snapshot, Followed known, LeaseRecord record) {
        if (record.get(Field.HOLDER).isEmpty() || record.epoch() == known.reportedEpoch) {
            known.reportedEpoch = Math.max(known.reportedEpoch, 0);
            return;
        }
        // An outage of the API server can end a program and the leader's term at once, so a new term tells what the status lacks.
        GuardStatus reported = snapshot.previous().guard();
        boolean witnessed = known.reportedEpoch >= 0 || (reported.epoch() > 0
                && record.time(Field.ACQUIRED).isAfter(Timestamps.orEpoch(reported.lastFailoverTime())));
        String cause = record.get(Field.CAUSE);
        // Nobody creates an injected workload's Lease in advance, so its first holder finds it missing.
        boolean firstStart = known.reportedEpoch == 0 && cause.equals("vanished") && snapshot.rendering().isEmpty();
        known.reportedEpoch = record.epoch();
        if (witnessed && !firstStart && isFailover(snapshot.key(), record)) {
            Duration gap = Duration.ofMillis(record.number(Field.GAP_MILLIS));
            String message = "pod " + record.get(Field.HOLDER) + " holds the lease with epoch " + record.epoch()
                    + (record.get(Field.PREVIOUS_HOLDER).isEmpty()
                            ? ""
                            : ", after " + record.get(Field.PREVIOUS_HOLDER))
                    + "; cause " + cause + ", gap " + gap.toMillis() + " ms";

            leader.controller().listener.failedOver(snapshot.key(), cause, gap);
            if (cause.equals("renewal-failed")) {
                leader.events().warning(snapshot, "RenewalFailed",
                        "the guard stopped the program because its lease could not be renewed in time; " + message);
            } else if (cause.equals("expired") || cause.equals("vanished") || cause.equals("crashed")) {
                leader.events().warning(snapshot, "Failover", message);
            } else {
                snapshot.main().ifPresent(main -> leader.events().normal(snapshot, main, "HandedOver", message));
            }
        }
    }

    private GuardState state(WorkloadKey key, List<LeaseRecord> records, List<Pod> pods, List<Protection> protections) {
        List<String> holders = records.stream().map(record -> record.get(Field.HOLDER))
                .filter(holder -> !holder.isEmpty()).toList();
        Optional<LeaseRecord> failover = records.stream()
                .filter(record -> !record.get(Field.CLAIM).isEmpty() && isFailover(key, record))
                .max(Comparator.comparing(record -> record.time(Field.ACQUIRED)));
        List<String> outdated = pods.stream().filter(GateVersion::isBash).map(pod -> pod.getMetadata().getName())
                .sorted().toList();
        GuardStatus status = new GuardStatus(String.join(",", holders),
                records.stream().mapToLong(LeaseRecord::epoch).max().orElse(0), GuardState.standbys(pods, records),
                failover.map(record -> record.get(Field.ACQUIRED)).orElse(""),
                failover.map(record -> record.get(Field.CAUSE)).orElse(""),
                failover.map(record -> record.number(Field.GAP_MILLIS)).orElse(0L), outdated,
                outdated.isEmpty() ? "" : GateVersion.remedy(key));
        return new GuardState(Protection.addTo(status, protections),
                holders.size() < records.size() || records.isEmpty(),
                records.stream().filter(this::isRecent).map(record -> record.get(Field.LOST_NODE))
                        .filter(node -> !node.isEmpty()).collect(Collectors.toSet()),
                records.stream().filter(record -> !record.get(Field.COMPLETED).isEmpty()).findFirst()
                        .map(record -> new GuardState.Completion(record.get(Field.COMPLETED),
                                record.get(Field.PREVIOUS_HOLDER)))
                        .or(states.of(key)::completion),
                records.stream().flatMap(record -> UnguardedWriters.fault(pods, record).stream()).findFirst());
    }

    /** A lease's first grant is none, nor is the next run of a cron job, or a restart in the same pod after a crash. */
    public static boolean isFailover(WorkloadKey key, LeaseRecord record) {
        String cause = record.get(Field.CAUSE);
        boolean cron = key.kind() == WorkloadKind.CRON_JOB;
        return switch (cause) {
            case "" -> false;
            case "released" -> !cron;
            case "crashed" -> !cron && !record.get(Field.HOLDER).equals(record.get(Field.PREVIOUS_HOLDER));
            default -> true;
        };
    }

    private boolean isRecent(LeaseRecord record) {
        return clock.instant().isBefore(record.time(Field.LOST_AT).plus(AVOIDANCE));
    }

}
