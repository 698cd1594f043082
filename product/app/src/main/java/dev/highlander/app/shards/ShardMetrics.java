package dev.highlander.app.shards;

import dev.highlander.reconcile.NamespacedName;
import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.Shard;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

/** The shard manager's metrics. Thread-safe. */
public final class ShardMetrics implements ManagerListener {
    private static final String PREFIX = "shard_controller_";
    private static final String[] CONFIG = {"namespace", "config"};
    private static final String[] SHARD = {"namespace", "config", "shard"};

    private final Map<NamespacedName, List<Shard>> configs = new ConcurrentHashMap<>();
    private final Counter scalings;
    private final Histogram moves;

    /** Registers the metrics. */
    public ShardMetrics(PrometheusRegistry registry) {
        this(registry, InstantSource.system());
    }

    ShardMetrics(PrometheusRegistry registry, InstantSource clock) {
        registerUndoneWork(registry, clock);
        scalings = Counter.builder().name(PREFIX + "scaling_operations").help("Changes of the number of workers.")
                .labelNames("direction", "reason").register(registry);
        moves = Histogram.builder().name(PREFIX + "migration_duration_seconds")
                .help("Duration of each phase of a move; keys are paused during the transfer phase.")
                .labelNames("phase")
                .classicOnly().classicExponentialUpperBounds(0.002, 2, 15).register(registry);
        // The published name makes this a counter, although its value can decrease.
        CounterWithCallback.builder().name(PREFIX + "shards").help("Ready workers. It can decrease, despite its type.")
                .labelNames(CONFIG).callback(to -> configs.forEach((config, shards) -> to
                        .call((double) shards.stream().filter(Shard::isReady).count(), config.namespace(),
                                config.name())))
                .register(registry);
        GaugeWithCallback.builder().name(PREFIX + "load_average").help("The mean load of the ready workers, 0 to 1.")
                .labelNames(CONFIG)
                .callback(to -> configs.forEach((config, shards) -> to.call(
                        shards.stream().filter(Shard::isReady).mapToDouble(shard -> shard.status().load()).average()
                                .orElse(0),
                        config.namespace(), config.name())))
                .register(registry);
        GaugeWithCallback.builder().name(PREFIX + "moves_in_flight").help("Shards that are giving or receiving keys.")
                .labelNames(CONFIG).callback(to -> configs.forEach((config, shards) -> to
                        .call((double) shards.stream().filter(Shard::isMoving).count(), config.namespace(),
                                config.name())))
                .register(registry);
        GaugeWithCallback.builder().name(PREFIX + "queue_depth").help("Keys in the shard's work queue.")
                .labelNames(SHARD)
                .callback(to -> each(shard -> shard.status().queueDepth(), to::call)).register(registry);
        CounterWithCallback.builder().name(PREFIX + "keys")
                .help("Keys that the shard owns. It can decrease, despite its type.").labelNames(SHARD)
                .callback(to -> each(shard -> shard.status().keys(), to::call)).register(registry);
        CounterWithCallback.builder().name(PREFIX + "processed").help("Keys processed, by result: done or failed.")
                .labelNames("namespace", "config", "shard", "result").callback(to -> {
                    each(shard -> shard.status().processed(), (value, names) -> to.call(value, with(names, "done")));
                    each(shard -> shard.status().failed(), (value, names) -> to.call(value, with(names, "failed")));
                }).register(registry);
    }

    private void registerUndoneWork(PrometheusRegistry registry, InstantSource clock) {
        GaugeWithCallback.builder().name(PREFIX + "dead_letters").help("Objects that have used up their attempts.")
                .labelNames(SHARD).callback(to -> each(Shard::deadLetterCount, to::call)).register(registry);
        GaugeWithCallback.builder().name(PREFIX + "oldest_waiting_seconds")
                .help("How long the oldest object has been queued, in flight or between attempts; 0 if none is.")
                .labelNames(SHARD)
                .callback(to -> each(shard -> shard.oldestWaiting().flatMap(WaitingObject::queuedAt)
                        .map(since -> Math.max(0, Duration.between(since, clock.instant()).toSeconds())).orElse(0L),
                        to::call))
                .register(registry);
        GaugeWithCallback.builder().name(PREFIX + "worker_cannot_read")
                .help("1 while the shard's worker cannot read its objects.").labelNames(SHARD)
                .callback(to -> each(shard -> shard.cannotRead() ? 1 : 0, to::call)).register(registry);
    }

    /** Takes a value with its labels. */
    private interface Values {
        void call(double value, String... labels);
    }

    private void each(ToDoubleFunction<Shard> value, Values to) {
        configs.forEach((config, shards) -> shards.forEach(
                shard -> to.call(value.applyAsDouble(shard), config.namespace(), config.name(), shard.name())));
    }

    private static String[] with(String[] names, String result) {
        return new String[]{names[0], names[1], names[2], result};
    }

    @Override
    public void seen(String namespace, String config, List<Shard> shards) {
        NamespacedName name = NamespacedName.of(namespace, config);
        if (shards.isEmpty()) {
            configs.remove(name);
        } else {
            configs.put(name, shards);
        }
    }

    @Override
    public void scaled(String namespace, String config, int before, int now, String reason) {
        scalings.labelValues(now > before ? "up" : "down", reason.toLowerCase(Locale.ROOT)).inc();
    }

    @Override
    public void moved(Step step, Duration length) {
        moves.labelValues(step.name().toLowerCase(Locale.ROOT)).observe(length.toNanos() / 1e9);
    }
}
