package dev.highlander.ownership.raft.metrics;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.util.TimeDuration;

/**
 * A Ratis metrics provider with counters only, loaded through {@link java.util.ServiceLoader}.
 *
 * <p>Highlander exports its own metrics, so it needs none of Ratis' timers, gauges and JMX beans. They take several
 * megabytes, and Ratis recreates hundreds of them on each new leader, which delays its first entry.
 */
public final class CountsOnly extends MetricRegistries {
    private final Map<MetricRegistryInfo, RatisMetricRegistry> registries = new ConcurrentHashMap<>();

    @Override
    public RatisMetricRegistry create(MetricRegistryInfo info) {
        return registries.computeIfAbsent(info, Counters::new);
    }

    @Override
    public boolean remove(MetricRegistryInfo info) {
        return registries.remove(info) != null;
    }

    @Override
    public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
        return Optional.ofNullable(registries.get(info));
    }

    @Override
    public Set<MetricRegistryInfo> getMetricRegistryInfos() {
        return Set.copyOf(registries.keySet());
    }

    @Override
    public Collection<RatisMetricRegistry> getMetricRegistries() {
        return List.copyOf(registries.values());
    }

    @Override
    public void clear() {
        registries.clear();
    }

    @Override
    public void addReporterRegistration(Consumer<RatisMetricRegistry> begin, Consumer<RatisMetricRegistry> end) {
        throw notReported();
    }

    @Override
    public void enableJmxReporter() {
        throw notReported();
    }

    @Override
    public void enableConsoleReporter(TimeDuration rate) {
        throw notReported();
    }

    private static UnsupportedOperationException notReported() {
        return new UnsupportedOperationException(
                "Ratis' own metrics are not kept; for them put ratis-metrics-default before this module on the class path");
    }
}
