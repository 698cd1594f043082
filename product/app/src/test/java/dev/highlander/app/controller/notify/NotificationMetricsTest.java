package dev.highlander.app.controller.notify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.workloads.report.notify.Notifier;
import dev.highlander.workloads.report.notify.Outbox;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NotificationMetricsTest {
    @Test
    void theGaugesShowTheLeadersOutboxes() {
        PrometheusRegistry registry = new PrometheusRegistry();
        Outbox outbox = new Outbox(List.of(), 0, 0, 0, "", new Outbox.Dropped(2, 1, "HTTP 400"));
        new NotificationMetrics(registry, InstantSource.fixed(Instant.EPOCH))
                .update(new Notifier.Status(Map.of("ops", outbox), true));

        assertThat(registry.scrape().stream().map(GaugeSnapshot.class::cast))
                .map(gauge -> gauge.getMetadata().getName() + " " + gauge.getDataPoints().getFirst().getValue())
                .containsExactly("k8_highlander_notifications_dropped 2.0", "k8_highlander_notifications_overdue 0.0",
                        "k8_highlander_notifications_unsaved 1.0");
    }
}
