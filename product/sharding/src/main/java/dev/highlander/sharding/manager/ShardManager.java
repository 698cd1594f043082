package dev.highlander.sharding.manager;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigStatus;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.ShardStore;
import dev.highlander.sharding.manager.Conditions.State;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller for all ShardConfigs in a cluster: deploys their workers and assigns slots to them.
 *
 * <p>Run one instance, under leader election. A second instance is safe, but the two take configs over from each other.
 * A manager stops acting on a config once it sees a newer term there.
 */
public final class ShardManager implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ShardManager.class);
    private static final String CONFIG = "config";
    private static final int CONCURRENCY = 4;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    /** The liveness threshold. It exceeds the request timeouts of one reconciliation. */
    private static final Duration LONGEST_TURN = Duration.ofMinutes(10);
    private static final Set<Integer> REJECTED = Set.of(400, 403, 422);

    private final Events events;
    private final ConfigReconciler.Dependencies tools;
    private final Informers informers = new Informers();
    private final Informer<ShardConfig> configs;
    private final Informer<ShardInstance> instances;
    private final Informer<StatefulSet> workers;
    private final Controller<NamespacedName> controller;
    private final Map<NamespacedName, ConfigReconciler> works = new ConcurrentHashMap<>();
    /** The start time of each running reconciliation. */
    private final Map<NamespacedName, Long> turns = new ConcurrentHashMap<>();
    private final Thread starter;
    private volatile boolean closed;

    private ShardManager(KubernetesClient client, ManagerSettings settings, ManagerListener listener, TimeSource time,
            InstantSource clock) {
        this.events = new Events(client, "shard-manager", null, clock, time);
        this.tools = new ConfigReconciler.Dependencies(client, settings, listener, events, new AuthorPolicy(client),
                time, clock);
        this.controller = Controller.named("shards").<NamespacedName>reconciler(this::turn).workers(CONCURRENCY)
                .time(time).build();
        this.configs = informers.watch(client, ShardConfig.class).feed(NamespacedName::of, controller::enqueue).start();
        this.instances = informers.watch(client, ShardInstance.class)
                .index(CONFIG, shard -> List.of(config(shard).toString()))
                .feed(ShardManager::config, controller::enqueue).start();
        this.workers = informers.watch(client, StatefulSet.class).withLabel(ShardNames.CONFIG)
                .feed(NamespacedName::of, controller::enqueue).start();
        this.starter = Thread.ofVirtual().name("shards-start").unstarted(this::begin);
    }

    /**
     * Starts a manager in the background. It begins reconciling once its caches have synced.
     *
     * @param client the caller closes it
     */
    public static ShardManager start(KubernetesClient client, ManagerSettings settings, ManagerListener listener,
            TimeSource time, InstantSource clock) {
        ShardManager manager = new ShardManager(client, settings, listener, time, clock);
        manager.starter.start();
        return manager;
    }

    private static NamespacedName config(ShardInstance shard) {
        String config = shard.getSpec().config();
        return NamespacedName.of(shard.getMetadata().getNamespace(), config.isEmpty() ? "-" : config);
    }

    private void begin() {
        installPolicy();
        try {
            while (!informers.awaitSync(Duration.ofSeconds(10))) {
                log.warn(
                        "waiting for the first lists of shards; are the CRDs installed, and may this account list them?");
            }
            controller.start();
        } catch (InterruptedException | IllegalStateException ignored) {
            Thread.currentThread().interrupt(); // closed during startup
        }
    }

    /** A manager that may not install the policy warns, and goes on. */
    private void installPolicy() {
        try {
            tools.policy().install();
        } catch (KubernetesClientException e) {
            if (closed) {
                log.debug("closed while installing the admission policy error=\"{}\"", e.getMessage());
            } else {
                log.warn(
                        "cannot find or apply the current admission policy authors.shard.io; without it, whoever may write a ShardConfig gets this manager's "
                                + "rights. Apply deploy/shards/manager.yaml error=\"{}\"",
                        e.getMessage());
            }
        }
    }

    /** The liveness check: false if a reconciliation hangs, which requires a restart. */
    public boolean isLive() {
        return turns.values().stream().allMatch(began -> tools.time().since(began).compareTo(LONGEST_TURN) < 0);
    }

    private Outcome turn(NamespacedName key) throws InterruptedException {
        turns.put(key, tools.time().nanos());
        try {
            return reconcile(key);
        } finally {
            turns.remove(key);
        }
    }

    private Outcome reconcile(NamespacedName key) throws InterruptedException {
        ShardConfig config = configs.get(key.toString());
        if (config == null) {
            works.remove(key);
            for (ShardInstance stray : instances.byIndex(CONFIG, key.toString())) {
                StrayInstances.explained(stray, tools.clock().instant().toString())
                        .ifPresent(explained -> tools.client().resource(explained).updateStatus());
            }
            return Outcome.done();
        }
        Problems problems = new Problems();
        Optional<ShardConfigSpec> spec = config.read(problems);
        if (spec.isEmpty()) {
            // Leave running workers untouched.
            report(config, State.stalled(Conditions.INVALID,
                    problems.list().stream().map(Problem::toString).collect(Collectors.joining("; "))));
            return Outcome.done();
        }
        try {
            return reconcile(key, config, spec.get());
        } catch (RuntimeException e) {
            reportFailure(config, e);
            throw e;
        }
    }

    private Outcome reconcile(NamespacedName key, ShardConfig config, ShardConfigSpec spec)
            throws InterruptedException {
        ConfigReconciler work = works.get(key);
        if (work == null || !work.isOf(config)) {
            work = ConfigReconciler.begin(tools, config, spec);
            works.put(key, work);
            // The informer has not seen the new term yet.
            return Outcome.again(Duration.ofMillis(1));
        }
        // Read the resourceVersion first, so that an older shard that is missing from the cache was certainly deleted.
        String seen = instances.revision();
        List<ShardInstance> shards = instances.byIndex(CONFIG, key.toString());
        return work.turn(new ConfigReconciler.Seen(config, spec, shards, seen == null ? 0 : Long.parseLong(seen),
                workers.get(key.toString())));
    }

    /** A conflict is part of normal work, and is retried at once. A request that was rejected will be rejected again. */
    private void reportFailure(ShardConfig config, RuntimeException failure) {
        int code = failure instanceof KubernetesClientException request ? request.getCode() : 0;
        if (code == ShardStore.CONFLICT || code == ShardStore.GONE) {
            return;
        }
        String message = failure instanceof KubernetesClientException request && request.getStatus() != null
                ? request.getStatus().getMessage()
                : failure.toString();
        try {
            report(config, REJECTED.contains(code)
                    ? State.stalled("RequestRejected", message)
                    : State.reconciling("ReconcileError", message));
        } catch (KubernetesClientException e) {
            failure.addSuppressed(e);
        }
    }

    private void report(ShardConfig config, State state) {
        ShardConfigStatus old = config.statusOrUnknown();
        long generation = Objects.requireNonNullElse(config.getMetadata().getGeneration(), 0L);
        ShardConfigStatus next = new ShardConfigStatus(old.term(), generation, old.shards(), old.desiredShards(),
                old.load(), old.moving(), old.lastScaleTime(),
                Conditions.of(state, old.conditions(), tools.clock().instant().toString(), generation),
                old.deadLetterCount(), old.oldestWaiting());
        if (!next.equals(old)) {
            tools.client().resource(config.with(next)).updateStatus();
        }
    }

    /** Stops the manager. The workers keep processing their slots. */
    @Override
    public void close() {
        closed = true;
        starter.interrupt();
        controller.close();
        informers.close();
        events.close();
        try {
            // The caller may close the client next.
            if (!starter.join(STOP_TIMEOUT)) {
                log.warn("the shard manager's start did not end within {} of being interrupted", STOP_TIMEOUT);
            }
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt();
        }
    }
}
