package dev.highlander.workloads.guard.failover;

import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.lease.FailoverPhase;
import dev.highlander.workloads.guard.lease.GuardCache;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.lease.GuardReports;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the Leases of guarded workloads, declared and injected, and applies what {@link GuardPlanner} decides. It has a queue of its own, so that no error
 * or delay in reconciling a workload's objects holds up a failover. It writes no status: when its report changes, it has the workload reconciled. One for
 * each term; thread-safe.
 */
public final class FailoverController implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FailoverController.class);
    private static final Duration SHORTEST_DELAY = Duration.ofMillis(20);
    /** After an error the Lease is polled on, without a back-off. */
    private static final Duration RETRY = Duration.ofSeconds(1);
    /** For how long a hand-off that equals the last one causes no turn. */
    private static final Duration SAME_HANDOFF = Duration.ofSeconds(5);

    private final Function<WorkloadKey, GuardTarget> targets;
    private final GuardObserver observer;
    private final GuardCache cache;
    private final GuardExecutor executor;
    private final GuardEvents events;
    private final Consumer<WorkloadKey> reportChanged;
    private final TimeSource time;
    private final Controller<Item> queue;
    private final Map<WorkloadKey, Followed> followed = new ConcurrentHashMap<>();

    /**
     * What the workload's reconciler passes on.
     *
     * @param stored the guard's part of the last status
     * @param prepared whether a pod's exit is recorded, and its agent has the right to label it
     */
    public record Handoff(EventSubject subject, GuardStatus stored, Predicate<Pod> prepared) {}

    /** An entry of the queue. */
    private sealed interface Item {
        record Workload(WorkloadKey key) implements Item {}

        record Marker(ObjectName marker) implements Item {}

        record Server(String lease) implements Item {}
    }

    /** The state of one workload. Its monitor guards its fields, and all that the observer remembers of that workload. */
    private static final class Followed {
        volatile Optional<Handoff> handoff = Optional.empty();
        volatile long handedOffAt;
        GuardReport report = GuardReport.NONE;
        Optional<Fault> rejection = Optional.empty();
        Optional<RuntimeException> failure = Optional.empty();
    }

    public FailoverController(Function<WorkloadKey, GuardTarget> targets, GuardObserver observer, GuardCache cache,
            GuardExecutor executor, GuardEvents events, Consumer<WorkloadKey> reportChanged,
            MarkerCleaner cleaner, Authority authority, int workers, TimeSource time) {
        this.targets = targets;
        this.observer = observer;
        this.cache = cache;
        this.executor = executor;
        this.events = events;
        this.reportChanged = reportChanged;
        this.time = time;
        this.queue = Controller.named("failovers").<Item>reconciler(item -> switch (item) {
            case Item.Workload(WorkloadKey key) -> authority.turn(key, () -> reconcile(key));
            // Any one shard may remove a marker, so it is assigned like a process of its name.
            case Item.Marker(ObjectName marker) -> authority.turn(
                    new WorkloadKey(WorkloadKind.PROCESS, marker.namespace(), marker.name()),
                    () -> cleaner.reconcile(marker));
            case Item.Server(String lease) ->
                authority.turn(new WorkloadKey(WorkloadKind.PROCESS, ServerEpoch.NAMESPACE, lease),
                        () -> followServer(lease));
        }).workers(workers).time(time).build();
    }

    public Controller<?> queue() {
        return queue;
    }

    /** Does nothing for a workload that is not followed. */
    public void enqueueAfter(WorkloadKey key, Duration delay) {
        if (followed.getOrDefault(key, new Followed()).handoff.isPresent()) {
            queue.enqueueAfter(new Item.Workload(key), delay);
        }
    }

    /** Has the Lease of a server looked at. */
    public void enqueueServer(String lease) {
        queue.enqueue(new Item.Server(lease));
    }

    public void enqueueMarker(ObjectName marker) {
        queue.enqueue(new Item.Marker(marker));
    }

    /**
     * Reads a workload's Leases on the caller's thread, so that a status agrees with the pods. Writes nothing. If the last turn has failed, this throws its
     * error, because the workloads' queue logs, counts and reports all errors.
     */
    public GuardReport refresh(WorkloadKey key) {
        Followed state = stateOf(key);
        synchronized (state) {
            if (state.failure.isPresent()) {
                throw state.failure.get();
            }
            GuardPlan _ = plan(state, observer.read(targets.apply(key)));
            return state.report;
        }
    }

    /** Acts on a workload from now on. */
    public void follow(WorkloadKey key, Handoff handoff) {
        Followed state = stateOf(key);
        // The workload is also reconciled for its Jobs and records, which no failover reads.
        if (state.handoff.equals(Optional.of(handoff)) && time.since(state.handedOffAt).compareTo(SAME_HANDOFF) < 0) {
            return;
        }
        state.handedOffAt = time.nanos();
        state.handoff = Optional.of(handoff);
        queue.enqueue(new Item.Workload(key));
    }

    /** The same for a workload whose reconciliation fails, unless an earlier one has passed it on. */
    public void followIfNew(WorkloadKey key, Handoff handoff) {
        if (stateOf(key).handoff.isEmpty()) {
            follow(key, handoff);
        }
    }

    /** Stops acting on a workload, and waits for a turn that is running. */
    public void forget(WorkloadKey key) {
        Followed state = stateOf(key);
        synchronized (state) {
            state.handoff = Optional.empty();
            followed.remove(key);
        }
    }

    @Override
    public void close() {
        queue.close();
    }

    private Followed stateOf(WorkloadKey key) {
        return followed.computeIfAbsent(key, _ -> new Followed());
    }

    private Outcome followServer(String lease) {
        try {
            return executor.servers().reconcile(lease)
                    .map(delay -> Outcome.again(Collections.max(List.of(delay, SHORTEST_DELAY))))
                    .orElse(Outcome.done());
        } catch (KubernetesClientException e) {
            // The database's outage is reported by the server itself.
            log.debug("cannot follow a server's lease lease={} error=\"{}\"", lease, ApiErrors.message(e));
            return Outcome.again(RETRY);
        }
    }

    private Outcome reconcile(WorkloadKey key) {
        Followed state = followed.getOrDefault(key, new Followed());
        synchronized (state) {
            GuardReport reported = state.report;
            boolean wasFailing = state.failure.isPresent();
            state.failure = Optional.empty();
            try {
                return state.handoff.map(handoff -> failOver(key, state, handoff)).orElse(Outcome.done());
            } catch (RuntimeException e) {
                state.failure = Optional.of(e);
                return Outcome.again(wasFailing ? RETRY : SHORTEST_DELAY);
            } finally {
                if (!state.report.equals(reported) || wasFailing != state.failure.isPresent()) {
                    reportChanged.accept(key);
                }
            }
        }
    }

    private Outcome failOver(WorkloadKey key, Followed state, Handoff handoff) {
        GuardSnapshot snapshot = observer.read(targets.apply(key));
        GuardPlan plan = plan(state, snapshot);
        try {
            state.rejection = executor.apply(plan, handoff);
        } finally {
            events.report(snapshot, state.rejection.or(snapshot::fault).or(plan::blocked), handoff.subject,
                    handoff.stored, executor.api().epoch());
        }
        executor.outages().record(snapshot);
        executor.trial().run(snapshot);
        if (state.rejection.isPresent()) {
            return Outcome.again(RETRY);
        }
        // The watch reports a write to a Lease too, but nothing depends on it.
        if (plan.actions().stream().anyMatch(GuardAction.WriteLease.class::isInstance)) {
            return Outcome.again(SHORTEST_DELAY);
        }
        return plan.requeueAfter().map(delay -> Outcome.again(Collections.max(List.of(delay, SHORTEST_DELAY))))
                .orElse(Outcome.done());
    }

    private GuardPlan plan(Followed state, GuardSnapshot snapshot) {
        GuardPlan plan = GuardPlanner.plan(snapshot);
        Optional<GuardReport.Failover> before = state.report.failover();
        // Only the attempt shows that a hold cannot be placed.
        Optional<Fault> blocked = state.rejection.filter(fault -> fault.reason().equals(Reason.HoldFailed.name()))
                .or(plan::blocked);
        state.report = cache.update(snapshot,
                previous -> GuardReports.of(snapshot, blocked, previous).with(state.rejection));
        if (!state.report.failover().equals(before)) {
            GuardReport.Failover now = state.report.failover()
                    .orElse(new GuardReport.Failover(FailoverPhase.Held, "no failover is in progress"));
            log.info("failover phase workload=\"{}\" phase={} message=\"{}\"", snapshot.target().key(), now.phase(),
                    now.message());
        }
        return plan;
    }
}
