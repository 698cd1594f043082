package dev.highlander.workloads;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.guard.LeaseWatch;
import dev.highlander.workloads.history.HolderHistory;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The singleton controller. It looks on from its start, so that its view is warm, and acts from {@link #lead} to {@link #standDown}.
 *
 * <p>Thread-safe. Closing stops acting and looking on; pods keep running.
 */
public final class WorkloadController implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(WorkloadController.class);

    private static final Duration FIRST_SYNC = Duration.ofSeconds(1);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);

    private final KubernetesClient client;
    private final WorkloadSettings settings;
    private final InstantSource clock;
    private final TimeSource time;
    private final WorkloadListener listener;
    private final Stopwatch stopwatch;
    private final HolderHistory holders;
    private final WorkloadView view;
    private final DesiredStates desiredStates;
    private final Ledger ledger;
    private final ObjectLedger objectLedger;
    private final PendingWrites pending;
    private final Predecessors predecessors;
    private final WorkloadObserver observer;
    private final WorkloadOrders orders;
    private final Renderings renderings;
    private final Records records;
    private final GuardStates guards;
    private final LeaseWatch leases;
    private final ProcessPlanner processPlanner;
    private final ObjectPlanner objectPlanner;
    private final Thread onlooker = Thread.ofVirtual().name("workloads-onlooker").unstarted(this::lookOn);
    /** Set while this controller acts. */
    private final AtomicReference<@Nullable Acting> acting = new AtomicReference<>();

    private WorkloadController(KubernetesClient client, WorkloadSettings settings, InstantSource clock, TimeSource time,
            WorkloadListener listener) {
        this.client = client;
        this.settings = settings;
        this.clock = clock;
        this.time = time;
        this.listener = listener;
        this.stopwatch = new Stopwatch(time, listener);
        this.ledger = new Ledger(time);
        this.objectLedger = new ObjectLedger(time);
        this.guards = new GuardStates(new SuspectNodes(clock));
        this.leases = new LeaseWatch(client, time);
        this.holders = new HolderHistory(leases, settings.identity().tenant(), clock);
        this.view = new WorkloadView(client, settings, holders, this::concern);
        this.desiredStates = new DesiredStates(view);
        this.pending = new PendingWrites(view);
        this.renderings = new Renderings(settings.identity(), settings.guardImage());
        this.predecessors = new Predecessors(view, desiredStates, renderings);
        this.records = new Records(view, settings.identity().tenant(), listener::recorded);
        this.objectPlanner = new ObjectPlanner(view, objectLedger, pending, predecessors, renderings,
                settings.identity(), records);
        this.processPlanner = new ProcessPlanner(view, ledger, pending, predecessors, renderings, settings.identity(),
                records, guards);
        this.observer = new WorkloadObserver(desiredStates, processPlanner, objectPlanner, predecessors, renderings,
                clock);
        this.orders = new WorkloadOrders(client, desiredStates, view, clock);
    }

    /**
     * Starts looking on.
     *
     * @param client reaches the API server; stays the caller's
     * @param configured the workloads of the config file
     * @param clock the time of day that stands in statuses and events
     * @param time the clock for delays
     * @param listener told what this controller does and sees
     */
    public static WorkloadController start(KubernetesClient client, WorkloadSettings settings,
            List<Workload> configured,
            InstantSource clock, TimeSource time, WorkloadListener listener) {
        WorkloadController controller = new WorkloadController(client, settings, clock, time, listener);
        controller.configure(configured);
        controller.onlooker.start();
        return controller;
    }

    /** Looks at everything once before it matters: who takes over then finds most of the work done, and the code for it loaded. */
    private void lookOn() {
        try {
            if (!view.awaitSync(FIRST_SYNC)) {
                Records.installDefinition(client);
            }
            while (!view.awaitSync(SYNC_TIMEOUT)) {
                log.debug("looks on when the first lists are here");
            }
            holders.synced(desiredStates::mentions);
            renderings.detectVersion(client);
            Set<WorkloadKind> rehearsed = EnumSet.noneOf(WorkloadKind.class);
            for (WorkloadKey key : desiredStates.keys()) {
                if (acting.get() != null || Thread.interrupted()) {
                    return;
                }
                observer.report(key);
                if (rehearsed.add(key.kind())) {
                    Stream.concat(view.mainOf(key), view.resource(key).stream())
                            .forEach(object -> Applier.rehearse(client, object));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    /** Whether the view holds everything; until then nothing is done. */
    public boolean synced() {
        return view.synced();
    }

    /** Takes a new set of configured workloads in place of the last: new ones are started, changed ones replaced, others stopped. */
    public void configure(List<Workload> configured) {
        predecessors.configure(configured).forEach(this::concern);
        listener.changed();
    }

    /** Whether what an entry of a config file once made is removed if no entry here wants it, as it is by default. If not, it is left as it is. */
    public void pruneFileWorkloads(boolean prune) {
        desiredStates.pruneFileWorkloads(prune);
        view.present().forEach(predecessors::note);
        recheck(_ -> true);
    }

    /** Which processes have completed and how far cron jobs have come, as short opaque texts by workload, for {@link #importRunRecords} in another cluster. */
    public Map<String, String> runRecords() {
        return records.export();
    }

    /** Takes the {@link #runRecords} of another cluster, before {@link #lead}. For each workload the newer record counts. */
    public void importRunRecords(Map<String, String> exported) {
        records.importFrom(exported);
    }

    /** Whether any custom resource is this tenant's. */
    public boolean hasResources() {
        return view.resources().anyMatch(view::isOurs);
    }

    /** While no controller of the tenant leads, {@link #reports} show every status as unknown. */
    public void leaderless(boolean nobodyLeads) {
        observer.leaderless(nobodyLeads);
        listener.changed();
    }

    /**
     * Marks the status of the tenant's custom resources as unknown; the next leader overwrites that. Waits for the API server.
     *
     * @param stillLeaderless asked before each write
     */
    public void markStatusUnknown(BooleanSupplier stillLeaderless) {
        view.resources().filter(view::isOurs).takeWhile(_ -> acting.get() == null && stillLeaderless.getAsBoolean())
                .forEach(resource -> UnknownStatus.write(client, resource, clock.instant()));
    }

    /**
     * Begins to act, as the owner. Returns at once; work begins when the view is complete.
     *
     * @throws IllegalStateException it acts already
     */
    public synchronized void lead(Authority authority) {
        if (acting.get() != null) {
            throw new IllegalStateException("leads already; stand down before leading with epoch " + authority.epoch());
        }
        Acting next = new Acting(authority);
        observer.leading(true);
        acting.set(next);
        next.begin();
    }

    /**
     * Begins to end every workload of the tenant in this cluster, because they are to run in another. What is configured stays so, and is wanted
     * again by the next to {@link #lead}. Claims of persistent sets stay.
     *
     * @throws IllegalStateException it acts already
     */
    public synchronized void evacuate(Authority authority) {
        desiredStates.evacuate(true);
        lead(authority);
    }

    /** Looks anew at some workloads, because they have just come to this owner. Without effect while this controller does not act. */
    public void recheck(Predicate<WorkloadKey> some) {
        Acting now = acting.get();
        if (now != null) {
            Stream.of(desiredStates.keys().stream(), view.present(), view.recorded()).flatMap(keys -> keys).filter(some)
                    .distinct()
                    .forEach(now.controller::enqueue);
        }
    }

    /** Every workload that is wanted, whoever looks after it. */
    public Set<WorkloadKey> workloads() {
        return desiredStates.keys();
    }

    /** How many workloads wait for a turn; zero while this controller only looks on. */
    public int waiting() {
        Acting now = acting.get();
        return now == null ? 0 : now.controller.metrics().ready();
    }

    /** Whether there is anything of the tenant's workloads in this cluster, as far as the view shows. */
    public boolean occupied() {
        return !view.synced() || view.present().findAny().isPresent();
    }

    /** Whether there is no pod of the tenant's workloads in this cluster, by the API server's own word. */
    public boolean vacant() {
        return !occupied() && client.pods().inAnyNamespace().withLabel(Marks.MANAGED_BY, Marks.MANAGER)
                .withLabel(Marks.TENANT, settings.identity().tenant()).list().getItems().isEmpty();
    }

    /** Stops acting and waits for what is being written. Pods keep running. Idempotent. */
    public synchronized void standDown() {
        Acting ending = acting.getAndSet(null);
        if (ending != null) {
            ending.close();
            guards.clear();
            observer.leading(false);

            desiredStates.evacuate(false);
            listener.changed();
        }
    }

    /** How every workload stands, in the order of their keys; complete only once {@link #synced}. */
    public List<WorkloadReport> reports() {
        return desiredStates.keys().stream().map(observer::report).toList();
    }

    /** The same of the workloads with one name, in any namespace. */
    public List<WorkloadReport> reports(String name) {
        return desiredStates.unsortedKeys().filter(key -> key.name().equals(name)).distinct().sorted()
                .map(observer::report).toList();
    }

    /** Everything that is known of one workload, from memory. */
    public WorkloadInspection inspect(WorkloadKey key) {
        return new WorkloadInspection(observer.report(key),
                desiredStates.of(key) instanceof DesiredState.Run(Workload workload)
                        ? workload.spec()
                        : Optional.empty(),
                view.podsOf(key),
                observer.look(key, Long.MAX_VALUE).plan() instanceof Plan.OfObjects plan
                        ? plan.cron()
                        : Optional.empty(),
                records.history(key).lastExit(), holders.of(key));
    }

    /**
     * Whether an object is this tenant's, or was made for a workload of it; complete only once {@link #synced}. What is gone, or of a kind that is not
     * looked at, is told by its name.
     */
    public boolean concerns(ObjectReference about) {
        return view.tenantOf(about).map(settings.identity().tenant()::equals)
                .orElseGet(() -> desiredStates.isNamedAfterOne(about));
    }

    /** The custom resources that this tenant neither serves nor takes a spec from. */
    public List<WorkloadResource> foreignResources() {
        return view.resources()
                .filter(resource -> !view.isOurs(resource) && desiredStates.referrers(resource.key()).isEmpty())
                .toList();
    }

    /** Every pod that this tenant's controllers made. */
    public List<Pod> pods() {
        return view.pods().toList();
    }

    /** What operators may ask of single workloads, whether this controller acts or only looks on. */
    public WorkloadOrders orders() {
        return orders;
    }

    /** What the pods of workloads have written. */
    public WorkloadLogs logs() {
        return new WorkloadLogs(client, view, records);
    }

    /** How many workloads failed at their last turn; zero while this controller only looks on. */
    public int failing() {
        Acting now = acting.get();
        return now == null ? 0 : now.controller.failing();
    }

    /** Why one of the {@link #failing} workloads fails; empty if none does. */
    public Optional<String> failure() {
        Acting now = acting.get();
        return now == null
                ? Optional.empty()
                : now.failures.entrySet().stream().findFirst().map(entry -> entry.getKey() + ": " + entry.getValue());
    }

    @Override
    public void close() {
        onlooker.interrupt();
        standDown();
        view.close();
        leases.close();
    }

    /** Something about a key has changed. The view calls this while it is still being built: nobody acts then. */
    private void concern(WorkloadKey key) {
        Acting now = acting.get();
        if (now != null) {
            predecessors.note(key);
            now.controller.enqueue(key);
            desiredStates.referrers(key).forEach(now.controller::enqueue);

        }
        listener.changed();
    }

    /** One term of office. */
    private final class Acting implements AutoCloseable {
        private final Events events;
        private final Controller<WorkloadKey> controller;
        private final GuardSupervisor guardSupervisor;
        private final Thread starter;
        private final long epoch;
        private final Map<WorkloadKey, String> failures = new ConcurrentSkipListMap<>();

        Acting(Authority authority) {
            epoch = authority.epoch();
            events = new Events(client, "k8-highlander", null, clock, time);
            Applier applier = new Applier(client, authority, settings);
            Reporter reporter = new Reporter(observer, applier, events, stopwatch, guards, clock);
            PodSupervisor supervisor = new PodSupervisor(client, applier, reporter,
                    new CronExecutor(applier, objectPlanner, records, reporter, stopwatch, clock), guards, clock);
            guardSupervisor = new GuardSupervisor(view, leases, applier, reporter, guards, listener,
                    WorkloadController.this::concern, time, clock);
            WorkloadReconciler reconciler = new WorkloadReconciler(observer, applier, reporter,
                    new ProcessExecutor(applier, processPlanner, ledger, pending, reporter, stopwatch, records),
                    new ObjectExecutor(applier, objectLedger, pending, reporter, stopwatch, supervisor),
                    new HistoryKeeper(applier, records, new ExitRecorder(client, view), desiredStates),
                    new GuardProvisioner(view, desiredStates, renderings, records, applier, guards, time),
                    guardSupervisor, predecessors,
                    stopwatch, this::superseded);
            controller = Controller.named("workloads").<WorkloadKey>reconciler(key -> {
                try {
                    Outcome outcome = authority.turn(key, () -> reconciler.reconcile(key));
                    failures.remove(key);
                    return outcome;
                } catch (RuntimeException e) {
                    failures.put(key,
                            e instanceof KubernetesClientException refusal
                                    ? WorkloadReconciler.words(refusal)
                                    : e.toString());
                    throw e;
                } finally {
                    listener.changed();
                }
            }).workers(settings.workers()).time(time).build();
            starter = Thread.ofVirtual().name("workloads-start").unstarted(this::start);
        }

        void begin() {
            leases.subscribe(guardSupervisor);
            starter.start();
        }

        private void start() {
            try {
                while (!view.awaitSync(SYNC_TIMEOUT)) {
                    log.warn(
                            "epoch={} waits for the first lists of custom resources, pods, what makes them, and what operators have told; are the definitions installed, and may it list?",
                            epoch);
                }
                renderings.detectVersion(client);
                predecessors.beginTerm().forEach(controller::enqueue);
                log.info("epoch={} leads tenant={}", epoch, settings.identity().tenant());
                controller.start();
                verify();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // the term ended before it began
            } catch (IllegalStateException e) {
                log.debug("epoch={} ended before it began: {}", epoch, e.getMessage());
            }
        }

        /**
         * Gives everybody a turn, and first those who need more than the new epoch: what has failed while nobody led must not wait behind thousands that run
         * well. Nothing that grows with their number comes before the first turn.
         */
        private void verify() {
            long began = time.nanos();
            Set<WorkloadKey> all = new HashSet<>();
            List<WorkloadKey> calm = new ArrayList<>();
            List<WorkloadKey> troubled = new ArrayList<>();
            Consumer<WorkloadKey> look = key -> {
                if (!isCalm(key)) {
                    troubled.add(key);
                    controller.enqueue(key);
                } else if (controller.metrics().ready() > 0) {
                    calm.add(key);
                } else {
                    controller.enqueue(key);
                }
            };
            desiredStates.unsortedKeys().filter(all::add).forEach(look);
            Stream.concat(view.present(), view.recorded()).filter(all::add).forEach(look);
            calm.forEach(controller::enqueue);
            Duration took = time.since(began);
            log.info("epoch={} has looked at workloads={} in {} ms, not as wanted={}", epoch, all.size(),
                    took.toMillis(), troubled.size());
            listener.verified(all.size(), troubled.size(), took);
        }

        private boolean isCalm(WorkloadKey key) {
            try {
                return observer.look(key, epoch).plan().calm();
            } catch (RuntimeException e) {
                log.debug("workload=\"{}\" can't be looked at, as its turn will tell: {}", key, e.toString());
                return false;
            }
        }

        /** The tenant's fence has refused this term: from now on it only looks on, until it is told that the term is over. */
        private void superseded(StaleEpochException refusal) {
            observer.leading(false);
            listener.superseded(epoch, refusal.fenced(), String.valueOf(refusal.getMessage()));
        }

        @Override
        public void close() {
            starter.interrupt();
            leases.unsubscribe(guardSupervisor);
            controller.close();
            events.close();
        }
    }
}
