package dev.highlander.release;

import dev.highlander.app.controller.ConfiguredCertificate;
import dev.highlander.app.controller.notify.NotificationMetrics;
import dev.highlander.app.shards.ShardMetrics;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.metrics.StateMetrics;
import dev.highlander.console.model.StatusSource;
import dev.highlander.controlplane.apiserver.fairness.FlowControl;
import dev.highlander.controlplane.apiserver.fairness.FlowLimits;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.metrics.RequestMetrics;
import dev.highlander.controlplane.apiserver.metrics.StoreMetrics;
import dev.highlander.controlplane.apiserver.objects.StorageQuota;
import dev.highlander.controlplane.store.Store;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.server.up.CertificateMetrics;
import io.prometheus.metrics.model.registry.MetricType;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/** The reference of metrics, from what the components register. */
final class MetricReference {
    private MetricReference() {}

    static Markdown page() throws ReflectiveOperationException {
        HighlanderMetrics controller = new HighlanderMetrics(true);
        var _ = controller.raft(() -> 0, () -> 0);
        StateMetrics.register(controller.registry(), Samples.of(StatusSource.class));
        ConfiguredCertificate.exportExpiry(List.of(), controller.registry());
        var _ = new NotificationMetrics(controller.registry(), InstantSource.system());

        PrometheusRegistry shards = new PrometheusRegistry();
        var _ = new ShardMetrics(shards);

        PrometheusRegistry server = new PrometheusRegistry();
        try (SystemTime time = new SystemTime("reference")) {
            var _ = new RequestMetrics(server, time);
            var _ = new FlowControl(FlowLimits.DEFAULT, time, server);
        }
        var _ = new StoreMetrics(server);
        StoreMetrics.register(server, Samples.of(Store.class), Samples.of(Registry.class));
        new StorageQuota(Samples.of(Store.class), StorageQuota.NONE).register(server);
        CertificateMetrics.register(server, Map::of);

        Markdown page = new Markdown();
        add(page, "Controller", controller.registry());
        add(page, "Shard manager", shards);
        add(page, "API server", server);
        return page;
    }

    private static void add(Markdown page, String title, PrometheusRegistry registry)
            throws ReflectiveOperationException {
        page.block("## " + title).table(List.of("metric", "type", "labels", "meaning"),
                MetricInventory.collectors(registry).stream()
                        .map(collector -> Objects.requireNonNull(collector.getMetricFamilyDescriptor()))
                        .map(family -> List.of(
                                Markdown.code(family.getPrometheusName()
                                        + (family.getType() == MetricType.COUNTER ? "_total" : "")),
                                family.getType().name().toLowerCase(Locale.ROOT),
                                Markdown.codes(new TreeSet<>(family.getLabelNames())),
                                Markdown.prose(Objects.requireNonNull(family.getMetadata().getHelp()))))
                        .sorted(Comparator.comparing(List::getFirst)).toList());
    }
}
