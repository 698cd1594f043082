package dev.highlander.console.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The lease store's metrics. They have the prefix {@code db_}, and for Redis also {@code redis_}. */
public final class StoreMetrics {
    private final List<Family> families = new ArrayList<>();

    private record Family(Counter operations, Counter errors, Histogram latency, Gauge timeToLive) {}

    StoreMetrics(PrometheusRegistry registry, boolean redis) {
        families.add(family(registry, "db"));
        if (redis) {
            families.add(family(registry, "redis"));
        }
    }

    /** Records a completed request: {@code acquire}, {@code renew}, {@code release} or {@code read}. */
    public void answered(String operation, Duration latency) {
        for (Family family : families) {
            family.operations.labelValues(operation).inc();
            family.latency.labelValues(operation).observe(HighlanderMetrics.seconds(latency));
        }
    }

    /** Records a request that failed or timed out. */
    public void failed(String operation, String errorType) {
        for (Family family : families) {
            family.operations.labelValues(operation).inc();
            family.errors.labelValues(operation, errorType).inc();
        }
    }

    /** Sets the lease's remaining time to live. */
    public void lockLives(Duration remaining) {
        families.forEach(family -> family.timeToLive.set(HighlanderMetrics.seconds(remaining)));
    }

    private static Family family(PrometheusRegistry registry, String store) {
        String prefix = HighlanderMetrics.PREFIX + store + "_";
        return new Family(
                Counter.builder().name(prefix + "operations").help("Requests to the store.").labelNames("operation")
                        .register(registry),
                Counter.builder().name(prefix + "errors").help("Requests that failed.")
                        .labelNames("operation", "error_type")
                        .register(registry),
                Histogram.builder().name(prefix + "latency_seconds").help("Latency of requests to the lease store.")
                        .labelNames("operation")
                        .classicOnly()
                        .classicUpperBounds(0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5)
                        .register(registry),
                Gauge.builder().name(prefix + "lock_ttl_seconds")
                        .help("The granted TTL of the lease; 0 after a release or loss.")
                        .register(registry));
    }
}
