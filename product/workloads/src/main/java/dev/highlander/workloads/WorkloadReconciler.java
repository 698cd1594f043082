package dev.highlander.workloads;

import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.Reconciler;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings one workload a turn closer to what is wanted: look, decide, change what is not as wanted, say how it stands. The same for all
 * kinds but for the changes themselves, which are {@link ProcessExecutor}'s and {@link ObjectExecutor}'s.
 */
final class WorkloadReconciler implements Reconciler<WorkloadKey> {
    private static final Logger log = LoggerFactory.getLogger(WorkloadReconciler.class);
    /** How soon to look again where no event will tell, as at an object of somebody else's. */
    static final Duration RESYNC = Duration.ofSeconds(10);
    /** How soon to look again when the view is behind. */
    static final Duration BEHIND = Duration.ofMillis(100);
    private static final Duration CONFLICT_PAUSE = Duration.ofMillis(50);
    private static final Duration LOSS_PAUSE = Duration.ofMillis(500);

    private final WorkloadObserver observer;
    private final Applier applier;
    private final Reporter reporter;
    private final ProcessExecutor processes;
    private final ObjectExecutor objects;
    private final Stopwatch stopwatch;
    private final HistoryKeeper history;
    private final GuardProvisioner provisioner;
    private final GuardSupervisor guards;
    private final Predecessors predecessors;
    private final Consumer<StaleEpochException> superseded;
    private final AtomicBoolean overtaken = new AtomicBoolean();

    /**
     * For one term of office.
     *
     * @param superseded told once if the tenant's fence has refused this term's epoch, with the refusal
     */
    WorkloadReconciler(WorkloadObserver observer, Applier applier, Reporter reporter, ProcessExecutor processes,
            ObjectExecutor objects,
            HistoryKeeper history, GuardProvisioner provisioner, GuardSupervisor guards, Predecessors predecessors,
            Stopwatch stopwatch,
            Consumer<StaleEpochException> superseded) {
        this.history = history;
        this.provisioner = provisioner;
        this.guards = guards;
        this.predecessors = predecessors;
        this.observer = observer;
        this.applier = applier;
        this.reporter = reporter;
        this.processes = processes;
        this.objects = objects;
        this.stopwatch = stopwatch;
        this.superseded = superseded;
    }

    @Override
    public Outcome reconcile(WorkloadKey key) {
        if (overtaken.get()) {
            return Outcome.done();
        }
        try {
            Outcome outcome = turn(key);
            stopwatch.succeeded(key);
            return outcome;
        } catch (KubernetesClientException e) {
            if (!isOvertaken(e)) {
                stopwatch.failed(key, e.getCode() <= 0 ? "api-unreachable" : "api-" + e.getCode());
                throw e;
            }
            // Somebody wrote in between, as happens: look again when the view has seen it.
            log.debug("workload=\"{}\" has changed meanwhile: {}", key, e.getMessage());
            return Outcome.again(CONFLICT_PAUSE);
        } catch (StaleEpochException e) {
            return overtaken(key, e);
        } catch (OwnershipLostException e) {
            // The term is over, or the store does not answer and it may yet be prolonged.
            log.debug("workload=\"{}\" not acted upon: {}", key, e.getMessage());
            return Outcome.again(LOSS_PAUSE);
        }
    }

    /**
     * A newer owner has written. If the tenant's fence says so this term is over, whatever its elector still believes: nothing is tried
     * any more. If one object says so, where anybody might have written, that one is left alone for a while.
     */
    private Outcome overtaken(WorkloadKey key, StaleEpochException refusal) {
        if (refusal.everywhere()) {
            if (overtaken.compareAndSet(false, true)) {
                log.warn("workload=\"{}\" epoch={} superseded, acts no more: {}", key, applier.epoch(),
                        refusal.getMessage());
                superseded.accept(refusal);
            }
            return Outcome.done();
        }
        log.info("workload=\"{}\" epoch={} left to a newer owner: {}", key, applier.epoch(), refusal.getMessage());
        return Outcome.again(RESYNC);
    }

    /** Whether somebody wrote in between. That a namespace is not there is nothing that a second look mends. */
    static boolean isOvertaken(KubernetesClientException e) {
        boolean namespaceMissing = e.getStatus() != null && e.getStatus().getDetails() != null
                && "namespaces".equals(e.getStatus().getDetails().getKind());
        return e.getCode() == 409 || (e.getCode() == 404 && !namespaceMissing);
    }

    /**
     * Whether nothing but another spec or another permission will help. The admission plugin OwnerReferencesPermissionEnforcement learns of a new CRD only
     * within 30 s, and until then forbids references to its objects.
     */
    static boolean isFinal(KubernetesClientException refusal) {
        return refusal.getCode() == 422
                || (refusal.getCode() == 403 && !words(refusal).contains("cannot find RESTMapping"));
    }

    /** Where a workload stands whose object the API server has refused. */
    static Phase phaseAfter(KubernetesClientException refusal) {
        return isFinal(refusal) ? Phase.Refused : Phase.Pending;
    }

    /** The API server's own words, if it said any. */
    static String words(KubernetesClientException refusal) {
        return String.valueOf(refusal.getStatus() == null ? refusal.getMessage() : refusal.getStatus().getMessage());
    }

    private Outcome turn(WorkloadKey key) {
        long edit = predecessors.edit();
        Snapshot snapshot = observer.look(key, applier.epoch());
        predecessors.reconciled(key, snapshot.plan().main(), edit);
        stopwatch.seen(key, snapshot.plan().there(), snapshot.plan().active());
        snapshot.owner().ifPresent(applier::refuseNewer);
        boolean needsFinalizer = !snapshot.plan().refused()
                && snapshot.owner().filter(resource -> !resource.hasFinalizer(Marks.FINALIZER)).isPresent();
        boolean inherited = snapshot.resource().map(applier::takesOver).orElse(false);
        if (needsFinalizer || inherited) {
            WorkloadResource resource = snapshot.resource().orElseThrow();
            applier.claim(resource, needsFinalizer || resource.hasFinalizer(Marks.FINALIZER));
            return Outcome.done(); // its event brings the key back
        }
        reporter.reportClash(snapshot);
        history.update(snapshot);
        Optional<Duration> poll;
        try {
            provisioner.provide(key);
            poll = guards.supervise(snapshot);
        } catch (KubernetesClientException e) {
            if (isFinal(e) || (e.getCode() == 404 && !isOvertaken(e))) {
                reporter.reportGuardFailure(snapshot, "its guard cannot be set up or followed: " + words(e));
            }
            throw e;
        }
        if (snapshot.plan().gone()) {
            return gone(snapshot);
        }
        Outcome outcome = switch (snapshot.plan()) {
            case Plan.OfProcess plan -> processes.carryOut(snapshot, plan);
            case Plan.OfObjects plan -> objects.carryOut(snapshot, plan);
        };
        return poll.map(span -> sooner(outcome, Outcome.again(span))).orElse(outcome);
    }

    /** The one of two outcomes that looks again first. */
    static Outcome sooner(Outcome one, Outcome other) {
        return one instanceof Outcome.Again(Duration first)
                && !(other instanceof Outcome.Again(Duration second) && second.compareTo(first) < 0) ? one : other;
    }

    private Outcome gone(Snapshot snapshot) {
        Optional<WorkloadResource> waiting = snapshot.resource()
                .filter(resource -> resource.getMetadata().getDeletionTimestamp() != null
                        && resource.hasFinalizer(Marks.FINALIZER));
        if (waiting.isPresent()) {
            applier.claim(waiting.get(), false);
            log.info("workload=\"{}\" removed", snapshot.key());
        } else if (snapshot.resource().filter(resource -> !resource.isMarkedForDeletion()).isPresent()
                && observer.evacuated()) {
            reporter.reportInactive(snapshot);
        }
        processes.forget(snapshot);
        objects.forget(snapshot);
        guards.forget(snapshot.key());
        observer.forget(snapshot.key());
        return Outcome.done();
    }
}
