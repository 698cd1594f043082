package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.manifest.StaticPod;
import dev.highlander.controlplane.node.network.HostPorts;
import dev.highlander.controlplane.node.network.PodNetwork;
import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.controlplane.node.probe.Hooks;
import dev.highlander.controlplane.node.probe.Prober;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Backoff;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the parts of one agent together, starts them in order, and closes them in reverse. */
final class AgentParts implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AgentParts.class);
    private static final String BY_UID = "uid";
    private static final int WORKERS = 32;
    /** A failed heartbeat must be retried well within the lease's 40 s. */
    private static final Backoff HEARTBEAT = new Backoff(Duration.ofMillis(100), 2, Duration.ofSeconds(5), 0.1);
    private static final Duration SYNC = Duration.ofSeconds(1);
    private static final Duration REPORT_POLL = Duration.ofMillis(20);

    private final ContainerRuntime runtime;
    private final Informers informers = new Informers();
    private final Events events;
    private final PodReports reports;
    private final Prober prober;
    private final HostPorts hostPorts;
    private final ContainerTerminator terminator;
    private final ClientReferences references;
    private final PodLocks locks;
    private final PodReconciler reconciler;
    private final Controller<PodUid> controller;
    private final Controller<NodeTask> heartbeat;
    private final AttemptList drained;
    private final NodeStatusReporter self;
    private final StaticPods statics;
    private final TimeSource time;
    private final Informer<Pod> pods;
    private final AgentLogs logs;
    private final AgentStreams streams;
    private final NodeUsage usage;
    private final Thread beginning;

    /** The node's periodic tasks. */
    private enum NodeTask {
        STATUS,
        LEASE,
        PRESSURE,
        MANIFESTS
    }

    private AgentParts(KubernetesClient client, ContainerRuntime runtime, NodeOptions options, Predicate<Pod> held,
            InstantSource clock, TimeSource time) throws IOException {
        this.runtime = runtime;
        this.time = time;
        this.events = new Events(client, "kubelet", options.name(), clock, time);
        this.reports = new PodReports(client, events);
        List<String> addresses = options.addresses(runtime);
        options.network().openNodePortsAt(addresses);
        this.hostPorts = new HostPorts(addresses, time);
        this.prober = new Prober(runtime, options.address(), options.version());
        Hooks hooks = new Hooks(prober);
        this.terminator = new ContainerTerminator(runtime, hooks, this::changed);
        this.references = new ClientReferences(client, this::stale);
        MachineFacts facts = new MachineFacts(options.directory());
        EvictionManager pressure = new EvictionManager(runtime, facts, options.eviction(), clock, this::known,
                this::byUid,
                this::evict);
        StartHealth health = new StartHealth(options.directory(), runtime::hostProgramProblem, clock,
                this::reportStatusSoon);
        this.self = new NodeStatusReporter(client, options, runtime, facts, pressure, health, events, clock);
        this.statics = new StaticPods(client, options.name(), options.manifests(), runtime, this::known, this::wake);
        PodVolumes volumes = new PodVolumes(runtime, references, new ClientTokens(client, clock), reports, health,
                clock,
                addresses.getFirst(), self.capacity());
        EpochFence epochs = new EpochFence(options.directory().resolve("epochs"));
        epochs.prune();
        this.drained = new AttemptList(options.directory().resolve("drained"));
        this.locks = new PodLocks(options.locks(), runtime, clock);
        ContainerStarter starter = new ContainerStarter(runtime, references, options.network(), volumes, locks, reports,
                health, hooks,
                clock,
                home(), this::changed);
        RunningContainers keeper = new RunningContainers(runtime, prober, terminator, reports, time, clock,
                this::changed);
        this.reconciler = new PodReconciler(runtime, addresses.getFirst(), hostPorts, clock, time, epochs, starter,
                keeper, reports, volumes, locks,
                this::byUid, pressure::objection, held, drained.read(),
                Reboots.attemptsBefore(MachineFacts.bootId(), options.directory().resolve("boot"), runtime));
        this.controller = Controller.named("node-pods").reconciler(reconciler).workers(WORKERS).time(time).build();
        this.heartbeat = Controller.named("node-heartbeat").<NodeTask>reconciler(task -> switch (task) {
            case STATUS -> self.reportStatus();
            case LEASE -> self.renewLease();
            case PRESSURE -> pressure.look();
            case MANIFESTS -> statics.keep();
        }).workers(NodeTask.values().length).backoff(HEARTBEAT).time(time).build();
        this.pods = informers.watch(client, Pod.class).withField("spec.nodeName", options.name())
                .index(BY_UID, pod -> List.of(StaticPods.uid(pod).value())).handler(new PodHandler(options.network()))
                .feed(StaticPods::uid, this::wake)
                .start();
        this.logs = new AgentLogs(runtime, this::byName);
        this.streams = new AgentStreams(runtime, this::byName);
        this.usage = new NodeUsage(runtime, clock);
        this.beginning = Thread.ofVirtual().name("node-begin").unstarted(this::begin);
    }

    public static AgentParts start(KubernetesClient client, ContainerRuntime runtime, NodeOptions options,
            Predicate<Pod> held, InstantSource clock, TimeSource time) throws IOException {
        AgentParts parts = new AgentParts(client, runtime, options, held, clock, time);
        parts.heartbeat.start();
        parts.heartbeat.enqueue(NodeTask.STATUS);
        parts.heartbeat.enqueue(NodeTask.LEASE);
        parts.beginning.start();
        return parts;
    }

    public PodLogs logs() {
        return logs;
    }

    public NodeUsage usage() {
        return usage;
    }

    public PodStreams streams() {
        return streams;
    }

    boolean awaitReportedEnds(Duration timeout, BooleanSupplier hopeless) throws InterruptedException {
        long began = time.nanos();
        if (!informers.awaitSync(timeout)) {
            return false;
        }
        for (Pod listed : pods.list()) {
            while (hasUnreportedEnd(StaticPods.uid(listed))) {
                if (time.since(began).compareTo(timeout) > 0 || hopeless.getAsBoolean()) {
                    return false;
                }
                Thread.sleep(REPORT_POLL);
            }
        }
        return true;
    }

    private boolean hasUnreportedEnd(PodUid uid) {
        Optional<Pod> pod = byUid(uid);
        try {
            return pod.isPresent() && StaleStatuses.hidesAnEnd(pod.get(),
                    runtime.observe(uid).map(ObservedPod::containers).orElse(Map.of()));
        } catch (IOException e) {
            // One unreadable pod must not keep the server from starting.
            log.warn("cannot tell whether pod {} still runs: {}", uid, e.toString());
            return false;
        }
    }

    Set<PodUid> podsWithLocks() {
        return locks.pods();
    }

    boolean mayRunAny(Predicate<ObservedPod> selected) {
        try {
            return runtime.list().stream().filter(ObservedPod::lives).anyMatch(selected);
        } catch (IOException e) {
            log.warn("cannot list the runtime's pods: {}", e.toString());
            return true;
        }
    }

    void announceShutdown() {
        stopDeciding();
        self.leave();
        heartbeat.enqueue(NodeTask.STATUS);
    }

    /** Stops the selected pods' containers and reports their status. No container starts afterwards. */
    public void drain(Predicate<ObservedPod> selected, ShutdownGrace grace, Consumer<String> progress,
            CompletionStage<?> forced)
            throws InterruptedException {
        stopDeciding();
        new Drain(runtime, prober, drained, this::byUid, reconciler, time, progress, forced).run(selected, grace);
        releaseIdleLocks();
        self.awaitShutdownReport();
    }

    /** A pod in its back-off has a lock too, although the drain has found nothing to stop in it. */
    private void releaseIdleLocks() {
        try {
            for (PodUid uid : locks.pods()) {
                reconciler.reportOnly(uid);
            }
        } catch (IOException | KubernetesClientException e) {
            log.warn("cannot release all locks, so their programs move when this server's lease has expired: {}",
                    e.toString());
        }
    }

    @Override
    public void close() {
        stopDeciding();
        terminator.close();
        reconciler.close();
        hostPorts.close();
        heartbeat.close();
        references.close();
        informers.close();
        events.close();
        prober.close();
    }

    void stopDeciding() {
        beginning.interrupt();
        controller.close();
    }

    /**
     * Starts reconciling once the pod cache has synced; before that, every pod in the runtime would look deleted. It
     * also enqueues the runtime's pods, because those deleted while the agent was down cause no event.
     */
    private void begin() {
        try {
            while (!informers.awaitSync(SYNC)) {
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
            }
            showStaticPods();
            runtime.onChange(this::wake);
            for (ObservedPod pod : runtime.list()) {
                PodUid uid = pod.record().uid();
                if (!pod.containers().isEmpty()) {
                    // Started pods reserve their host ports before pods that arrived meanwhile.
                    byUid(uid).filter(known -> pod.lives() || !PodReconciler.ended(known))
                            .flatMap(known -> hostPorts.reserve(uid, known))
                            .ifPresent(conflict -> log.warn("pod {} runs without its host ports: {}", uid, conflict));
                }
                controller.enqueue(uid);
            }
            locks.killOnLoss();
            locks.pods().forEach(controller::enqueue);
            controller.start();
            heartbeat.enqueue(NodeTask.PRESSURE);
            log.info("node agent started: pods={}", pods.list().size());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                log.debug("closed while it read the runtime's pods: {}", e.toString());
            } else {
                log.error("cannot list the runtime's pods; this node will not run or stop any pod", e);
            }
        } catch (IllegalStateException e) {
            log.debug("closed during startup: {}", e.getMessage());
        }
    }

    /** Loads the static pods before reconciliation begins; otherwise running ones would be stopped. */
    private void showStaticPods() throws InterruptedException, IOException {
        while (true) {
            try {
                statics.keep();
                heartbeat.enqueue(NodeTask.MANIFESTS);
                return;
            } catch (KubernetesClientException e) {
                if (Thread.interrupted()) {
                    throw new InterruptedException("closed while starting: " + e);
                }
                log.warn("cannot create the mirror pods of static pods yet; retrying: {}", e.getMessage());
                Thread.sleep(SYNC);
            }
        }
    }

    private static String home() {
        String home = System.getenv().getOrDefault("HOME", "");
        return home.startsWith("/") ? home : System.getProperty("user.home", "/");
    }

    private Collection<Pod> known() {
        return pods.list();
    }

    private void evict(PodUid uid, Pod pod, Refusal why) {
        PodState work = reconciler.work(uid);
        if (work.eviction.isEmpty()) {
            work.eviction = Optional.of(why);
            reports.warn(pod, null, why.reason(), why.message());
            // Report the pressure condition before the scheduler places another pod here.
            heartbeat.enqueue(NodeTask.STATUS);
        }
        wake(uid);
    }

    private void reportStatusSoon() {
        heartbeat.enqueue(NodeTask.STATUS);
    }

    private void wake(PodUid uid) {
        controller.enqueue(uid);
    }

    private void changed(Attempt attempt) {
        controller.enqueue(attempt.pod());
    }

    private void stale(PodUid uid) {
        reconciler.work(uid).stale = true;
        controller.enqueue(uid);
    }

    private Optional<Pod> byUid(PodUid uid) {
        return statics.pod(uid, pods.byIndex(BY_UID, uid.value()).stream().findFirst());
    }

    private Optional<Pod> byName(NamespacedName name) {
        @Nullable
        Pod pod = pods.get(name.namespace() + "/" + name.name());
        return Optional.ofNullable(pod).map(StaticPod::behind);
    }

    /** Tells the network of pods, also adopted ones. Remembers a deleted pod's grace period, so that a force deletion is honoured. */
    private final class PodHandler implements ResourceEventHandler<Pod> {
        private final PodNetwork network;

        PodHandler(PodNetwork network) {
            this.network = network;
        }

        @Override
        public void onAdd(Pod pod) {
            if (!PodReconciler.ended(pod)) {
                network.expect(pod);
            }
        }

        @Override
        public void onUpdate(Pod before, Pod after) {
            // Its key is enqueued; that is enough.
        }

        @Override
        public void onDelete(Pod last, boolean finalStateUnknown) {
            if (StaticPod.mirrored(last).isPresent()) {
                heartbeat.enqueue(NodeTask.MANIFESTS); // recreate the mirror pod
                return;
            }
            Long seconds = last.getMetadata().getDeletionGracePeriodSeconds();
            if (seconds != null && !finalStateUnknown) {
                reconciler.work(StaticPods.uid(last)).lastGrace = Duration.ofSeconds(Math.max(0, seconds));
            }
        }
    }
}
