package dev.highlander.workloads;

import dev.highlander.reconcile.Events;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.process.Verdict;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says how workloads stand: in custom resources, events, the log and to the listener. Only what has changed is written. */
final class Reporter {
    private static final Logger log = LoggerFactory.getLogger(Reporter.class);
    /** What somebody should look at. */
    private static final Set<Phase> ALARMING = Set.of(Phase.Failed, Phase.Refused, Phase.Stalled);
    private static final Set<String> TRANSIENT = Set.of("Adopting", "Creating", "Restarting", "NotReady",
            "WaitingForLease");

    private final WorkloadObserver observer;
    private final Applier applier;
    private final Events events;
    private final Stopwatch stopwatch;
    private final GuardStates guards;
    private final InstantSource clock;

    Reporter(WorkloadObserver observer, Applier applier, Events events, Stopwatch stopwatch, GuardStates guards,
            InstantSource clock) {
        this.guards = guards;
        this.observer = observer;
        this.applier = applier;
        this.events = events;
        this.stopwatch = stopwatch;
        this.clock = clock;
    }

    /** Says how a workload stands by its plan. */
    void report(Snapshot snapshot) {
        report(snapshot, snapshot.status(clock.instant()));
    }

    /** The same of a process whose plan met with something else. */
    void report(Snapshot snapshot, Plan.OfProcess plan, Verdict verdict) {
        report(snapshot, plan.status(verdict, snapshot.generation(), snapshot.previous(), clock.instant()));
    }

    /** The same of a workload that follows another plan now. */
    void report(Snapshot snapshot, Plan other) {
        report(snapshot, other.status(snapshot.generation(), snapshot.previous(), clock.instant()));
    }

    private void report(Snapshot snapshot, WorkloadStatus found) {
        WorkloadStatus before = snapshot.previous();
        WorkloadStatus status = guards.addTo(snapshot.key(), found, before, clock.instant());
        observer.remember(snapshot.key(), status);
        if (status.phase() != before.phase() && ALARMING.contains(status.phase())) {
            String condition = status.phase() == Phase.Refused ? Condition.ACCEPTED : Condition.HEALTHY;
            String reason = status.condition(condition).map(Condition::reason).orElse("");
            String message = status.condition(condition).map(Condition::message).orElse(status.lastError());
            log.warn("workload=\"{}\" phase={} reason={} message=\"{}\"", snapshot.key(), status.phase(), reason,
                    message);
            stopwatch.broke(snapshot.key(), switch (status.phase()) {
                case Failed -> "restart-limit";
                case Stalled -> "readiness-timeout";
                default -> "refused";
            });
            warn(snapshot, reason, message);
        } else if (!ALARMING.contains(status.phase())) {
            cause(status).filter(now -> cause(before).filter(then -> then.reason().equals(now.reason())).isEmpty())
                    .ifPresent(condition -> warn(snapshot, condition.reason(), status.lastError()));
        }
        snapshot.resource().filter(resource -> snapshot.clash().isEmpty() && !status.equals(resource.getStatus()))
                .ifPresent(resource -> applier.report(resource, status));
    }

    /** The Healthy condition of a workload that something is wrong with, as opposed to one that is starting or stopping. */
    private static Optional<Condition> cause(WorkloadStatus status) {
        return status.condition(Condition.HEALTHY)
                .filter(condition -> !status.healthy() && !status.lastError().isEmpty()
                        && status.phase() != Phase.Stopping && status.phase() != Phase.Replacing
                        && !TRANSIENT.contains(condition.reason())
                        && (status.phase() != Phase.Pending || status.failuresInRow() == 0));
    }

    /** Says that a workload cannot be run because its guard cannot be set up. */
    void reportGuardFailure(Snapshot snapshot, String message) {
        WorkloadStatus before = snapshot.previous();
        report(snapshot, Finding.refused("GuardUnavailable", message)
                .status(Figures.ofProcess("", before.restarts(), 0), snapshot.generation(), before, clock.instant()));
    }

    /** Says of a workload that it has ended here because it runs in another cluster. */
    void reportInactive(Snapshot snapshot) {
        WorkloadStatus before = snapshot.previous();
        report(snapshot,
                new Finding(Phase.Pending, "InactiveCluster", "the workloads of this tenant run in another cluster",
                        false, false, false, "", Optional.empty())
                        .status(Figures.ofProcess("", before.restarts(), 0), snapshot.generation(), before,
                                clock.instant()));
    }

    /** A custom resource whose name the config file has taken says so, and is otherwise left alone. */
    void reportClash(Snapshot snapshot) {
        snapshot.clash().ifPresent(where -> snapshot.resource().ifPresent(resource -> {
            WorkloadStatus status = observer.clashStatus(resource, where);
            if (!status.equals(resource.getStatus())) {
                applier.report(resource, status);
                events.warning(resource, "NameClash", status.lastError());
            }
            if (resource.hasFinalizer(Marks.FINALIZER)) {
                applier.claim(resource, false);
            }
        }));
    }

    /** Tells what was done, on the custom resource if there is one, else on the object to which it was done. */
    void tell(Snapshot snapshot, HasMetadata object, String reason, String message) {
        events.normal(snapshot.owner().map(HasMetadata.class::cast).orElse(object), reason, message);
    }

    /** Tells what somebody may want to look at. */
    void warn(Snapshot snapshot, String reason, String message) {
        Optional<HasMetadata> subject = snapshot.owner().<HasMetadata>map(WorkloadResource.class::cast)
                .or(() -> snapshot.plan().main());
        subject.ifPresent(about -> events.warning(about, reason, message));
    }
}
