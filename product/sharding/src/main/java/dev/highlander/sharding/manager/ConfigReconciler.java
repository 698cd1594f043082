package dev.highlander.sharding.manager;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Workers;
import dev.highlander.resources.shard.ShardConfigStatus;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.KubernetesShardStore;
import dev.highlander.sharding.manager.Conditions.State;
import dev.highlander.sharding.scale.Demand;
import dev.highlander.sharding.scale.ScalingDecision;
import dev.highlander.sharding.scale.ScalingPolicy;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles one ShardConfig: its workers, scaling, status and finalizer. Slot assignment is delegated to {@link Term}.
 * Not thread-safe.
 */
final class ConfigReconciler {
    private static final Logger log = LoggerFactory.getLogger(ConfigReconciler.class);
    private static final Duration REQUEUE_DELAY = Duration.ofSeconds(1);
    /**
     * How long other work is deferred while a handover pauses keys. A worker responds within this time, unless it is
     * processing one of them.
     */
    private static final Duration HANDING_OVER = Duration.ofMillis(50);
    /** The number of concurrent writes: enough to keep an API server busy without starving other clients. */
    private static final int CONCURRENCY = 32;
    /** A load that changes by less is not worth a write. */
    private static final double LOAD_STEP = 0.05;

    /** The dependencies that all configs share. */
    record Dependencies(KubernetesClient client, ManagerSettings settings, ManagerListener listener, Events events,
            AuthorPolicy policy, TimeSource time, InstantSource clock) {}

    /**
     * A config's state in the informer caches.
     *
     * @param shards its ShardInstances, at least as new as {@code revision}
     * @param workers its StatefulSet; null if there is none
     */
    record Seen(ShardConfig config, ShardConfigSpec spec, Collection<ShardInstance> shards, long revision,
            @Nullable StatefulSet workers) {}

    private final Dependencies tools;
    private final String namespace;
    private final String name;
    private final String uid;
    private final Term term;
    private final ScalingPolicy scaling = new ScalingPolicy();
    private final PrometheusMetric metric;
    private final WorkerSet workerSet;
    private final WorkerBudget budget;
    private final WorkerAvailability availability = new WorkerAvailability();
    private int desired;
    /** The config generation for which the workers' RBAC objects were applied. */
    private long authorized = -1;
    /** When something was last written to the shards. */
    private long decided;
    /** Whether the end of the term has been logged. */
    private boolean told;

    private ConfigReconciler(Dependencies tools, ShardConfig config, ShardConfigSpec spec) {
        this.workerSet = new WorkerSet(tools.client(), tools.settings(), tools.time());
        this.budget = new WorkerBudget(tools.client(), tools.time());
        this.tools = tools;
        this.namespace = config.getMetadata().getNamespace();
        this.name = config.getMetadata().getName();
        this.uid = config.getMetadata().getUid();
        this.metric = new PrometheusMetric(tools.time());
        this.decided = tools.time().nanos();
        this.desired = Math.clamp(config.statusOrUnknown().desiredShards(), spec.minShards(), spec.maxShards());
        KubernetesShardStore store = new KubernetesShardStore(tools.client(), namespace, name);
        this.term = new Term(store, CONCURRENCY, config.statusOrUnknown().term(), spec.healthCheckInterval(),
                tools.listener(), tools.time()::nanos, tools.clock());
        this.term.begin(store.list().stream().filter(this::isOurs).toList());
        log.info("config={}/{} term={} begins", namespace, name, term.number());
    }

    /**
     * Takes over a config: increments its term, and only then lists its shards.
     *
     * @throws io.fabric8.kubernetes.client.KubernetesClientException with code 409 if the config was modified
     *     concurrently
     */
    static ConfigReconciler begin(Dependencies tools, ShardConfig seen, ShardConfigSpec spec) {
        ShardConfig config = Objects.requireNonNullElse(tools.client().resource(seen).get(), seen);
        long lastTerm = lastTerm(tools.client(), config);
        if (config.getMetadata().getDeletionTimestamp() == null && config.addFinalizer(ShardNames.FINALIZER)) {
            config = tools.client().resource(config).update();
        }
        ShardConfigStatus old = config.statusOrUnknown();
        ShardConfig next = config
                .with(new ShardConfigStatus(Math.max(old.term(), lastTerm) + 1, old.observedGeneration(), old.shards(),
                        old.desiredShards(), old.load(), old.moving(), old.lastScaleTime(), old.conditions(),
                        old.deadLetterCount(), old.oldestWaiting()));
        return new ConfigReconciler(tools, tools.client().resource(next).updateStatus(), spec);
    }

    /**
     * A restore loses the status. Such a config still has its finalizer, or shards without an owner, and must not begin with term 1: only a later term
     * waits a lease for workers that nobody knows of.
     */
    private static long lastTerm(KubernetesClient client, ShardConfig config) {
        if (config.statusOrUnknown().term() > 0) {
            return config.statusOrUnknown().term();
        }
        return new KubernetesShardStore(client, config.getMetadata().getNamespace(), config.getMetadata().getName())
                .list().stream().filter(ConfigReconciler::isOrphan)
                .mapToLong(shard -> Math.max(1, Epochs.term(shard.getSpec().epoch()))).max()
                .orElse(config.hasFinalizer(ShardNames.FINALIZER) ? 1 : 0);
    }

    private static boolean isOrphan(ShardInstance shard) {
        return shard.getMetadata().getOwnerReferences().isEmpty();
    }

    /** Compares UIDs, to detect a recreated config. */
    boolean isOf(ShardConfig config) {
        return config.getMetadata().getUid().equals(uid);
    }

    private boolean isOurs(ShardInstance shard) {
        return shard.getMetadata().getOwnerReferences().stream().anyMatch(owner -> uid.equals(owner.getUid()));
    }

    /** Reconciles the config once. */
    Outcome turn(Seen seen) throws InterruptedException {
        ShardConfigSpec spec = seen.spec();
        term.see(seen.shards().stream().filter(this::isOurs).toList(), seen.revision(), spec.healthCheckInterval());
        if (seen.config().statusOrUnknown().term() > term.number()) {
            term.end();
        }
        boolean ending = seen.config().getMetadata().getDeletionTimestamp() != null;
        if (!ending) {
            seen.shards().stream().filter(ConfigReconciler::isOrphan)
                    .forEach(orphan -> term.discard(orphan, spec.healthCheckInterval()));
        }
        boolean managed = spec.workers().map(Workers::managed).orElse(true);
        Term.Done done = term.turn(new Term.Wanted(spec,
                shard -> ending || (managed && WorkerSet.ordinal(name, shard) >= desired), managed ? desired : 1,
                tools.settings().gathering(), ending));
        if (term.isOver()) {
            if (!told) {
                told = true;
                log.warn("config={}/{} term={} is over: another manager has taken over", namespace, name,
                        term.number());
            }
            return Outcome.done();
        }
        if (done.wrote()) {
            decided = tools.time().nanos();
            return Outcome.again(Duration.ZERO);
        }
        Duration sinceDecided = tools.time().since(decided);
        if (sinceDecided.compareTo(HANDING_OVER) < 0 && done.shards().stream().anyMatch(Shard::isLeaving)) {
            return Outcome.again(HANDING_OVER.minus(sinceDecided));
        }
        if (ending) {
            return end(seen.config(), done.shards());
        }
        removeEmptyShards(done.shards(), managed);
        scale(seen.config(), spec, done.shards(), managed);
        Optional<State> obstacle = managed ? deploy(seen, done.shards()) : Optional.empty();
        State progress = ConfigProgress.of(spec, done.shards(), desired, metric.isFailing());
        // A stalled worker is why a rollout does not end, so the rollout must not hide it.
        report(seen.config(), done.shards(),
                obstacle.filter(
                        state -> state.type() == Conditions.Type.Stalled || progress.type() != Conditions.Type.Stalled)
                        .orElse(progress));
        if (seen.workers() != null && seen.workers().hasOwnerReferenceFor(seen.config())) {
            budget.reconcile(seen.config(), seen.workers());
        }
        return Outcome.again(term.next(REQUEUE_DELAY));
    }

    /**
     * Finalizes a deleted config. The finalizer stays until all workers have stopped, so that a recreated config cannot
     * overlap with them.
     */
    private Outcome end(ShardConfig config, List<Shard> shards) {
        KubernetesClient client = tools.client();
        // With --cascade=orphan, the garbage collector first removes the owner references and then this finalizer.
        if (!config.hasFinalizer("orphan")) {
            readWorkers().filter(set -> WorkerAccount.isOwnedBy(config, set))
                    .ifPresent(set -> client.resource(set).delete());
        }
        if (!shards.stream().allMatch(Shard::isVacant)) {
            report(config, shards, State.reconciling("Deleting", "waiting for all workers to stop"));
            return Outcome.again(REQUEUE_DELAY);
        }
        ShardConfig last = client.resource(config).get();
        WorkerAccount.removeClusterWide(client, config);
        tools.listener().seen(namespace, name, List.of());
        if (last != null && last.removeFinalizer(ShardNames.FINALIZER)) {
            client.resource(last).update();
            log.info("config={}/{} is deleted: all of its workers have stopped", namespace, name);
        }
        return Outcome.done();
    }

    private void removeEmptyShards(List<Shard> shards, boolean managed) {
        for (Shard shard : shards) {
            boolean expected = managed && WorkerSet.ordinal(name, shard.name()) >= 0 && !shard.unwanted();
            if (!expected && !shard.isJoining() && shard.isVacant() && shard.isEmpty()
                    && shard.status().candidate() == null) {
                term.remove(shard.name());
            }
        }
    }

    private void scale(ShardConfig config, ShardConfigSpec spec, List<Shard> shards, boolean managed) {
        List<Shard> ready = shards.stream().filter(Shard::isReady).toList();
        int count = managed ? desired : Math.max(1, ready.size());
        WorkerAvailability.Snapshot workers = managed
                ? availability.observe(desired, ordinals(shards, Shard::isReady), ordinals(shards, Shard::unwanted),
                        spec.healthCheckInterval(), tools.time().nanos())
                : new WorkerAvailability.Snapshot(Set.of(), !ready.isEmpty());
        boolean calm = workers.settled() && !Shard.areRebalancing(shards);
        Demand demand = new Demand(count, load(ready), ready.stream().mapToLong(s -> s.status().queueDepth()).sum(),
                metric.read(spec.metric()), ready.size(), workers.unusable());
        ScalingDecision decision = scaling.decide(spec, demand, calm, tools.time().nanos());
        if (!managed && decision instanceof ScalingDecision.Hold
                && scaling.confirms(count, spec, tools.time().nanos())) {
            // Withdraws advice that nobody has followed, and that is no longer needed.
            decision = new ScalingDecision.ScaleTo(count, "Load");
        }
        if (decision instanceof ScalingDecision.ScaleTo(int next, String reason) && next != desired) {
            log.info("config={}/{} workers={} wanted={} reason={}", namespace, name, desired, next, reason);
            tools.listener().scaled(namespace, name, desired, next, reason);
            tools.events().normal(config, "Scaled", scaledMessage(desired, next, reason));
            desired = next;
        }
    }

    private Set<Integer> ordinals(List<Shard> shards, Predicate<Shard> which) {
        return shards.stream().filter(which).map(shard -> WorkerSet.ordinal(name, shard.name()))
                .filter(ordinal -> ordinal >= 0 && ordinal < desired).collect(Collectors.toSet());
    }

    /** The message of the event {@code Scaled}. It ends with the reason as logs and metrics have it. */
    static String scaledMessage(int from, int to, String reason) {
        String explanation = switch (reason) {
            case "Bounds" -> ", to stay between minShards and maxShards";
            case "Cost" -> ", because fewer are enough for costPolicy.targetLoad";
            case "Load" -> ", because of their mean load";
            case "Metric" -> ", because of the configured metric";
            case "QueueDepth" -> ", because of the length of their queues";
            default -> "";
        };
        return "from " + from + " to " + to + " workers" + explanation + " (" + reason + ")";
    }

    private static double load(List<Shard> ready) {
        return ready.stream().mapToDouble(shard -> shard.status().load()).average().orElse(0);
    }

    /**
     * Applies the workers' RBAC objects, once per config generation. Returns a foreign object whose name clashes, if
     * any.
     */
    private Optional<HasMetadata> authorize(Seen seen) {
        long generation = Objects.requireNonNullElse(seen.config().getMetadata().getGeneration(), 0L);
        Optional<HasMetadata> clash = Optional.<HasMetadata>ofNullable(seen.workers()).or(this::readWorkers)
                .filter(set -> !WorkerAccount.isOf(seen.config(), set));
        if (clash.isEmpty() && authorized != generation) {
            clash = WorkerAccount.provide(tools.client(), seen.config(), seen.spec());
            authorized = clash.isEmpty() ? generation : -1;
        }
        return clash;
    }

    /** Reads from the API server, because the informer has only StatefulSets with our label. */
    private Optional<StatefulSet> readWorkers() {
        return Optional.ofNullable(tools.client().apps().statefulSets().inNamespace(namespace).withName(name).get());
    }

    /**
     * Sizes the StatefulSet for the desired workers and any that still have slots to hand over. Returns what blocks it,
     * if anything.
     */
    private Optional<State> deploy(Seen seen, List<Shard> shards) {
        if (seen.spec().workers().flatMap(Workers::template).isPresent() && !tools.policy().coversTemplates()) {
            return Optional.of(State.stalled("PolicyOutdated", "spec.workers.template: the admission policy "
                    + "authors.shard.io does not check it yet; apply deploy/shards/manager.yaml"));
        }
        Optional<HasMetadata> clash = authorize(seen);
        if (clash.isPresent()) {
            return Optional.of(State.stalled(Conditions.NAME_CLASH, clash.get().getKind() + " " + name
                    + " exists and does not belong to this ShardConfig; rename either"
                    + (clash.get() instanceof StatefulSet
                            ? ""
                            : ", or name an account in spec.workers.serviceAccountName")));
        }
        int last = shards.stream().filter(shard -> !shard.isEmpty())
                .mapToInt(shard -> WorkerSet.ordinal(name, shard.name())).max().orElse(-1);
        return workerSet.reconcile(seen.config(), seen.spec(), seen.workers(), Math.max(desired, last + 1),
                shards.stream().filter(Shard::isReady).count() >= desired);
    }

    private void report(ShardConfig config, List<Shard> shards, State state) {
        List<Shard> ready = shards.stream().filter(Shard::isReady).toList();
        int moving = (int) shards.stream().filter(Shard::isMoving).count();
        double load = load(ready);
        tools.listener().seen(namespace, name, shards);
        ShardConfigStatus old = config.statusOrUnknown();
        String now = tools.clock().instant().toString();
        long generation = Objects.requireNonNullElse(config.getMetadata().getGeneration(), 0L);
        boolean scaled = old.desiredShards() != 0 && old.desiredShards() != desired;
        ShardConfigStatus next = new ShardConfigStatus(term.number(), generation, ready.size(), desired,
                Math.abs(load - old.load()) < LOAD_STEP ? old.load() : Math.round(load * 100) / 100.0, moving,
                scaled ? now : old.lastScaleTime(),
                Conditions.of(state, old.conditions(), now, generation), ConfigProgress.deadLetterCount(shards),
                ConfigProgress.oldestWaiting(shards).orElse(null));
        if (!next.equals(old)) {
            tools.client().resource(config.with(next)).updateStatus();
            if (old.deadLetterCount() == 0 && next.deadLetterCount() > 0) {
                tools.events().warning(config, ConfigProgress.DEAD_LETTERS,
                        ConfigProgress.deadLetterMessage(next.deadLetterCount()));
            }
            if (state.type() == Conditions.Type.Stalled
                    && old.conditions().stream().noneMatch(condition -> condition.reason().equals(state.reason()))) {
                tools.events().warning(config, state.reason(), state.message());
            }
        }
    }
}
