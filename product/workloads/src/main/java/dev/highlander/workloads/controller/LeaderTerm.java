package dev.highlander.workloads.controller;

import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.host.RunWrites;
import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.MissingPermission;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.reconcile.internal.Rejections;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.StaleEpochException;
import dev.highlander.workloads.base.api.UnchangedTimer;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.guard.failover.FailoverController;
import dev.highlander.workloads.guard.failover.LeaseCollector;
import dev.highlander.workloads.guard.failover.NodeMarkers;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.lease.LeaseWatch;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import dev.highlander.workloads.pipeline.observe.CopyTurns;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.report.notify.Notifier;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One term as the leader: the work queue of declared and injected workloads, its workers, and what becomes of a failed reconciliation. */
public final class LeaderTerm implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderTerm.class);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SYNC_POLL = Duration.ofMillis(500);
    private static final Duration CONFLICT_DELAY = Duration.ofMillis(50);
    /** Conflicts that last this long are no race: a missing CRD, for example, looks the same. */
    private static final Duration CONFLICT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration OWNERSHIP_LOST_DELAY = Duration.ofMillis(500);

    private final ControllerContext context;
    private final long epoch;
    private final Events events;
    private final LeaderComponents parts;
    private final Informers markers = new Informers();
    private final LeaseCollector oldLeases;
    private final LeaseWatch.Listener leaseListener = (lease, _, renewal) -> leaseChanged(lease, renewal);
    private final Controller<WorkloadKey> queue;
    private final CrowdedNamespaces crowded = new CrowdedNamespaces();
    private final Thread starter;
    private final Map<WorkloadKey, String> failures = new ConcurrentSkipListMap<>();
    private final Map<WorkloadKey, UnchangedTimer> conflicts = new ConcurrentHashMap<>();
    private final AtomicBoolean superseded = new AtomicBoolean();

    /** Does nothing before {@link #start}. */
    public LeaderTerm(ControllerContext context, Authority authority, Consumer<WorkloadKey> changed) {
        this.context = context;
        this.epoch = authority.epoch();
        this.events = new Events(context.client, Marks.MANAGER, null, context.clock, context.time);
        this.parts = LeaderComponents.of(context, authority, events, changed);
        this.oldLeases = new LeaseCollector(context.client, authority, context.settings,
                () -> Stream.concat(context.allKeys(), context.injected.keys()), context.clock, context.time);
        this.queue = Controller.named("workloads").<WorkloadKey>reconciler(key -> {
            Outcome outcome = authority.turn(key, () -> reconcile(key));
            failures.remove(key);
            if (!context.desired.isDeclared(key)) {
                crowded.remove(key);
            }
            return outcome;
        }).workers(context.settings.workers()).platformThreads().lowPriority(crowded::add).time(context.time).build();
        this.starter = Thread.ofVirtual().name("workloads-start").unstarted(this::startWorkers);
    }

    public void start() {
        if (!context.settings.singleServer()) {
            context.desired.beginTerm();
        }
        context.leases.subscribeAndReplay(leaseListener);
        context.leases.start(context.settings.namespace());
        starter.start();
        parts.failovers().queue().start();
        Informer<Pod> _ = markers.watch(context.client, Pod.class)
                .withLabel(NodeMarkers.STALE_MOUNT, context.settings.identity().tenant())
                .feed(ObjectName::of, parts.failovers()::enqueueMarker).start();
        Informer<Pod> _ = markers.watch(context.client, Pod.class).withLabel(InjectedMarks.LOST_NODE)
                .withLabel(Marks.TENANT, context.settings.identity().tenant())
                .feed(ObjectName::of, parts.failovers()::enqueueMarker).start();
        oldLeases.start();
    }

    /** Has a workload reconciled after a change. */
    public void enqueue(WorkloadKey key) {
        queue.enqueueAfter(key, delayOf(key));
    }

    /** Has its guard looked at after a change. */
    public void enqueueGuard(WorkloadKey key) {
        parts.failovers().enqueueAfter(key, delayOf(key));
    }

    /** A host program's run makes some twenty changes in quick succession, and waits for the leader only before its start. */
    private Duration delayOf(WorkloadKey key) {
        boolean mayWait = key.kind() == WorkloadKind.CRON_JOB && context.cache.isHostProgram(key)
                && !context.cache.hasHeldRun(key);
        return mayWait ? RunWrites.RECONCILE_DELAY : Duration.ZERO;
    }

    public Controller<WorkloadKey> queue() {
        return queue;
    }

    /** Whether the term has started, and no workload is being reconciled or is ready to be. Delayed work does not count. */
    public boolean isIdle() {
        // The first two queues pass work to each other, so the first is looked at again.
        return !starter.isAlive() && Stream
                .of(queue.metrics(), parts.failovers().queue().metrics(), queue.metrics(), parts.timelines().metrics(),
                        parts.runs().queue().metrics(),
                        parts.labels().queue().metrics())
                .allMatch(work -> work.ready() == 0 && work.inHand() == 0);
    }

    /** Empty until the caches have synced, and once a newer leader is known. */
    public Optional<Notifier> notifier() {
        return Optional.of(parts.notifier()).filter(_ -> context.informers.synced() && !superseded.get());
    }

    /** The error of one workload whose last reconciliation failed; a missing permission, if there is any. */
    public Optional<String> failure() {
        return failures.entrySet().stream()
                .min(Comparator.comparing(entry -> MissingPermission.in(entry.getValue()).isEmpty()))
                .map(entry -> entry.getKey() + ": " + entry.getValue());
    }

    @Override
    public void close() {
        starter.interrupt();
        context.leases.unsubscribe(leaseListener);
        queue.close();
        parts.failovers().close();
        markers.close();
        parts.timelines().close();
        parts.runs().close();
        parts.labels().close();
        oldLeases.close();
        events.close();
    }

    private void startWorkers() {
        try {
            while (!context.informers.awaitSync(SYNC_TIMEOUT)) {
                log.warn(
                        "the informer cache has not synced; are the CRDs installed, and may the controller list? epoch={}",
                        epoch);
            }
            context.renderings.detectVersion(context.client);
            context.predecessors.beginTerm().forEach(queue::enqueue);
            log.info("epoch={} leads tenant={}", epoch, context.settings.identity().tenant());
            queue.start();
            context.injected.keys().forEach(queue::enqueue);
            enqueueAll();
            parts.runs().queue().start();
            parts.timelines().start();
            parts.labels().queue().start();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the term ended before it began
        } catch (IllegalStateException e) {
            log.debug("the term ended before it began epoch={} error=\"{}\"", epoch, e.getMessage());
        }
    }

    /** Workloads that need more than the new epoch come first: what failed while nobody led must not wait behind thousands that run well. */
    private void enqueueAll() {
        long began = context.time.nanos();
        Set<WorkloadKey> all = new HashSet<>();
        List<WorkloadKey> deferred = new ArrayList<>();
        List<WorkloadKey> urgent = new ArrayList<>();
        context.allKeys().filter(all::add).forEach(key -> {
            boolean needsWork = needsWork(key);
            if (needsWork) {
                urgent.add(key);
            }
            if (needsWork || queue.metrics().ready() == 0) {
                queue.enqueue(key);
            } else {
                deferred.add(key);
            }
        });
        deferred.forEach(queue::enqueue);
        Duration took = context.time.since(began);
        log.info("planned every workload epoch={} workloads={} needWork={} millis={}", epoch, all.size(), urgent.size(),
                took.toMillis());
        context.listener.verified(all.size(), urgent.size(), took);
    }

    private boolean needsWork(WorkloadKey key) {
        try {
            Plan plan = Planner.plan(context.snapshots.read(key, OptionalLong.of(epoch)),
                    KindStrategies.of(key));
            return plan.changesObjects() || plan.gone();
        } catch (RuntimeException e) {
            log.debug("cannot plan; the reconciliation will report it workload=\"{}\" error=\"{}\"", key, e.toString());
            return true;
        }
    }

    private Outcome reconcile(WorkloadKey key) {
        try {
            Optional<Duration> again = superseded.get() ? Optional.empty() : reconcileBoth(key);
            CopyTurns.Due due = context.turns.after(key);
            due.copies().forEach(queue::enqueue);
            again = Stream.concat(again.stream(), due.next().stream()).min(Comparator.naturalOrder());
            conflicts.remove(key);
            context.metrics.succeeded(key);
            return again.map(Outcome::again).orElse(Outcome.done());
        } catch (OwnershipLostException e) {
            // The term is over, or the lease store does not respond and the lease may yet be renewed.
            log.debug("write withheld workload=\"{}\" error=\"{}\"", key, e.getMessage());
            return Outcome.again(OWNERSHIP_LOST_DELAY);
        } catch (StaleEpochException e) {
            return stale(key, e);
        } catch (RuntimeException e) {
            return failed(key, e);
        } finally {
            parts.timelines().enqueue(key);
            context.listener.changed();
        }
    }

    private void leaseChanged(String lease, boolean renewal) {
        if (renewal) {
            return;
        }
        ServerEpoch.nameIn(lease).ifPresent(parts.failovers()::enqueueServer);
        Optional<WorkloadKey> owner = context.holders.workloadOf(lease);
        if (owner.isPresent()) {
            enqueue(owner.get());
            enqueueGuard(owner.get());
        }
    }

    /** A key that is not declared may be that of an injected object, even if no cache shows one. */
    private Optional<Duration> reconcileBoth(WorkloadKey key) {
        if (!context.desired.suspensions().save()) {
            queue.enqueueAfter(key, Plan.RESYNC);
        }
        Optional<Duration> own = context.isOwn(key) || context.injected.get(key).isEmpty()
                ? parts.declared().reconcile(key)
                : Optional.empty();
        Optional<Duration> injected = context.desired.isDeclared(key) ? Optional.empty() : reconcileInjected(key);
        return Stream.concat(own.stream(), injected.stream()).min(Comparator.naturalOrder());
    }

    private Optional<Duration> reconcileInjected(WorkloadKey key) {
        if (!context.injected.synced()) {
            return Optional.of(SYNC_POLL);
        }
        parts.labels().queue().enqueue(key);
        if (context.injected.get(key).isEmpty()) {
            return parts.rollouts().reconcile(key, GuardReport.NONE);
        }
        EventSubject subject = new EventSubject(key, Optional.empty(),
                context.injected.get(key).flatMap(InjectedWorkload::object));
        parts.attempts().report(subject, context.podsOf(key).stream().map(context.cache::explain).toList(),
                List.of());
        parts.failovers().follow(key, new FailoverController.Handoff(subject, GuardStatus.NONE, _ -> true));
        return parts.rollouts().reconcile(key, parts.failovers().refresh(key));
    }

    private void reportError(WorkloadKey key, RuntimeException error) {
        if (context.isOwn(key) || context.injected.get(key).isEmpty()) {
            parts.declared().reportError(key, error);
        }
    }

    private Outcome failed(WorkloadKey key, RuntimeException e) {
        RuntimeException cause = WorkloadReconciler.StepException.causeOf(e);
        if (cause instanceof KubernetesClientException rejection && ApiErrors.isConflict(rejection)
                && conflicts.computeIfAbsent(key, _ -> new UnchangedTimer(context.time)).observe(key)
                        .compareTo(CONFLICT_TIMEOUT) < 0) {
            log.debug("conflict workload=\"{}\" error=\"{}\"", key, cause.getMessage());
            return Outcome.again(CONFLICT_DELAY);
        }
        if (Rejections.isNamespaceTerminating(cause)) {
            reportError(key, e);
            log.debug("namespace is being deleted workload=\"{}\"", key, e);
            return Outcome.again(Plan.RESYNC);
        }
        context.metrics.failed(key, cause);
        failures.put(key, ApiErrors.message(cause));
        reportError(key, e);
        throw e;
    }

    /** The tenant's fence ends the term, whatever the elector still believes. One object's epoch, which anybody might have written, does not. */
    private Outcome stale(WorkloadKey key, StaleEpochException e) {
        if (!e.tenantWide()) {
            log.info("left to a newer leader workload=\"{}\" epoch={} error=\"{}\"", key, epoch, e.getMessage());
            reportError(key, e);
            return Outcome.again(Plan.RESYNC);
        }
        // The write has shown another epoch than ours. The elector would keep the lease, so ending the term would leave nobody to do the work.
        if (e.fenced().stream().anyMatch(fence -> fence <= epoch)) {
            return failed(key, e);
        }
        if (superseded.compareAndSet(false, true)) {
            log.warn("superseded by a newer leader epoch={} error=\"{}\"", epoch, e.getMessage());
            parts.failovers().close();
            context.statuses.leading(false);
            context.listener.superseded(epoch, e.fenced(), String.valueOf(e.getMessage()));
        }
        return Outcome.done();
    }
}
