package dev.highlander.server.up;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Instant;
import java.util.Map;
import java.util.function.Supplier;

/** Exports when the embedded cluster's certificates expire. */
public final class CertificateMetrics {
    private CertificateMetrics() {}

    /** Registers the gauge, which reads the expiries, by certificate name, at each scrape. */
    public static void register(PrometheusRegistry registry, Supplier<Map<String, Instant>> expiries) {
        GaugeWithCallback.builder().name("highlander_certificate_expiry_timestamp_seconds")
                .help("When a certificate of the cluster expires, in seconds since 1970.").labelNames("name")
                .callback(gauge -> expiries.get()
                        .forEach((name, end) -> gauge.call((double) end.getEpochSecond(), name)))
                .register(registry);
    }
}
