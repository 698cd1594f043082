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
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.reflect.Field;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Lists the metrics that the parts register. A scrape would miss every labelled metric that has no sample yet. */
final class MetricInventory {
    private MetricInventory() {}

    static Inventory take() throws ReflectiveOperationException {
        Inventory inventory = new Inventory();
        for (boolean redis : List.of(true, false)) {
            HighlanderMetrics controller = new HighlanderMetrics(redis);
            var _ = controller.raft(() -> 0, () -> 0);
            StateMetrics.register(controller.registry(), Samples.of(StatusSource.class));
            ConfiguredCertificate.exportExpiry(List.of(), controller.registry());
            var _ = new NotificationMetrics(controller.registry(), InstantSource.system());
            add(inventory, controller.registry());
        }
        PrometheusRegistry others = new PrometheusRegistry();
        try (SystemTime time = new SystemTime("inventory")) {
            var _ = new ShardMetrics(others);
            var _ = new RequestMetrics(others, time);
            var _ = new FlowControl(FlowLimits.DEFAULT, time, others);
            var _ = new StoreMetrics(others);
            StoreMetrics.register(others, Samples.of(Store.class), Samples.of(Registry.class));
            new StorageQuota(Samples.of(Store.class), StorageQuota.NONE).register(others);
            CertificateMetrics.register(others, Map::of);
            add(inventory, others);
        }
        return inventory;
    }

    private static void add(Inventory inventory, PrometheusRegistry registry) throws ReflectiveOperationException {
        for (Collector collector : collectors(registry)) {
            var family = Objects.requireNonNull(collector.getMetricFamilyDescriptor());
            String name = family.getPrometheusName();
            inventory.add(name).put("metric", family.getType().name());
            family.getLabelNames().forEach(label -> inventory.add(name + "{" + label + "}"));
        }
    }

    /** The registry has no method that lists its collectors. */
    static List<Collector> collectors(PrometheusRegistry registry) throws ReflectiveOperationException {
        Field collectors = PrometheusRegistry.class.getDeclaredField("collectors");
        collectors.setAccessible(true);
        return ((Collection<?>) collectors.get(registry)).stream().map(Collector.class::cast).toList();
    }
}
