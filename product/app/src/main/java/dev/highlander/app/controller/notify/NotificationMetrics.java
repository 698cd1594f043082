package dev.highlander.app.controller.notify;

import dev.highlander.workloads.report.notify.Notifier;
import dev.highlander.workloads.report.notify.Outbox;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.InstantSource;
import java.util.function.Function;

/** The leader's undelivered notifications. They are gauges of stored state, so they outlast a change of leaders. */
public final class NotificationMetrics {
    private static final String PREFIX = "k8_highlander_notifications_";

    private volatile Notifier.Status status = Notifier.Status.STANDBY;

    public NotificationMetrics(PrometheusRegistry registry, InstantSource clock) {
        gauge(registry, "overdue", "Notifications that have waited for their receiver for over two minutes.",
                outbox -> outbox.overdue(clock.instant()));
        gauge(registry, "dropped", "Notifications that were given up; 0 again a day after the last one.",
                outbox -> outbox.dropped().count());
        GaugeWithCallback.builder().name(PREFIX + "unsaved")
                .help("1 while the leader cannot store which notifications it has sent.")
                .callback(gauge -> gauge.call(status.unsaved() ? 1 : 0)).register(registry);
    }

    void update(Notifier.Status latest) {
        status = latest;
    }

    private void gauge(PrometheusRegistry registry, String name, String help, Function<Outbox, Number> value) {
        GaugeWithCallback.builder().name(PREFIX + name).help(help).labelNames("receiver")
                .callback(gauge -> status.outboxes()
                        .forEach((receiver, outbox) -> gauge.call(value.apply(outbox).doubleValue(), receiver)))
                .register(registry);
    }
}
