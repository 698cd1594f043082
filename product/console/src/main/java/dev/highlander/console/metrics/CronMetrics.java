package dev.highlander.console.metrics;

import dev.highlander.console.model.WorkloadStatusView;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The timestamp gauges of cron jobs. They come from stored state, so every controller has them, also after a restart.
 */
record CronMetrics(PrometheusRegistry registry, Supplier<List<WorkloadStatusView>> workloads) {
    void register() {
        gauge("last_success_timestamp_seconds", "lastSuccessTime",
                "When a run last succeeded; absent before the first success.");
        gauge("last_success_duration_seconds", "lastSuccessSeconds",
                "How long the last successful run took, while its Job is kept.");
        gauge("next_run_timestamp_seconds", "nextScheduleTime",
                "The next scheduled time; absent while the cron job is suspended.");
        gauge("success_due_timestamp_seconds", "successDueTime",
                "The first scheduled time after the last success, or after the cron job's creation, even if it is suspended.");
    }

    private void gauge(String name, String detail, String help) {
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "cronjob_" + name).help(help)
                .labelNames("name", "namespace")
                .callback(gauge -> workloads.get()
                        .forEach(workload -> Optional.ofNullable(workload.details().get(detail))
                                .ifPresent(value -> gauge.call(seconds(value), workload.name(), workload.namespace()))))
                .register(registry);
    }

    private static double seconds(Object value) {
        return value instanceof Number number
                ? number.doubleValue()
                : Instant.parse(value.toString()).toEpochMilli() / 1e3;
    }
}
