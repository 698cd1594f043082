package dev.highlander.workloads.internal.injected;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.internal.apply.EventRecorder;
import dev.highlander.workloads.internal.guard.GuardReconciler;
import dev.highlander.workloads.internal.guard.model.GuardTarget;
import dev.highlander.workloads.internal.guard.observe.RolloutReader;
import dev.highlander.workloads.internal.reason.Cause;
import dev.highlander.workloads.internal.snapshot.EventSubject;
import dev.highlander.workloads.report.Fault;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Reconciles an injected workload, of which the controller manages the guard only. One for each term; thread-safe for different workloads. */
public final class InjectedReconciler {
    private static final Duration SYNC_POLL = Duration.ofMillis(500);

    private final InjectedWorkloads workloads;
    private final GuardReconciler guards;
    private final RolloutReader rollouts;
    private final EventRecorder events;
    private final Consumer<WorkloadKey> forget;
    private final Map<WorkloadKey, String> faults = new ConcurrentHashMap<>();

    /** Calls {@code forget} with each workload that has vanished, once nothing is left to do for it. */
    public InjectedReconciler(InjectedWorkloads workloads, GuardReconciler guards, RolloutReader rollouts,
            EventRecorder events,
            Consumer<WorkloadKey> forget) {
        this.workloads = workloads;
        this.guards = guards;
        this.rollouts = rollouts;
        this.events = events;
        this.forget = forget;
    }

    /** Whether a key is that of an injected workload, or was and has left something behind. */
    public boolean concerns(WorkloadKey key) {
        return workloads.get(key).isPresent() || rollouts.follows(key) || !workloads.markers(key).isEmpty();
    }

    /** Returns when to reconcile again. */
    public Optional<Duration> reconcile(WorkloadKey key) {
        if (!workloads.synced()) {
            return Optional.of(SYNC_POLL);
        }
        GuardTarget target = workloads.target(key);
        EventSubject subject = new EventSubject(key, Optional.empty(), target.injected().orElseThrow().object());
        GuardReconciler.Planned planned = guards.plan(target);
        GuardReconciler.Applied applied = guards.apply(planned, subject, GuardStatus.NONE);
        Optional<Fault> fault = applied.rejection().or(planned.snapshot()::fault);
        if (fault.isEmpty()) {
            faults.remove(key);
        } else if (!fault.get().reason().equals(faults.put(key, fault.get().reason()))) {
            events.warning(subject, Cause.named(fault.get().reason()), fault.get().message());
        }
        if (target.hasVanished() && applied.requeueAfter().isEmpty()) {
            forget.accept(key);
        }
        return applied.requeueAfter();
    }
}
