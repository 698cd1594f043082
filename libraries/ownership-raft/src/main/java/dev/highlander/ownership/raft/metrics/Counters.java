package dev.highlander.ownership.raft.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;

/** A Ratis metric registry that keeps counters, and ignores timers and gauges. */
final class Counters implements RatisMetricRegistry {
    private static final Timekeeper.Context NOT_TAKEN = () -> 0;
    private static final Timekeeper NO_TIMES = () -> NOT_TAKEN;

    private final MetricRegistryInfo info;
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();

    Counters(MetricRegistryInfo info) {
        this.info = info;
    }

    private static final class Counter implements LongCounter {
        private final LongAdder sum = new LongAdder();

        @Override
        public void inc(long more) {
            sum.add(more);
        }

        @Override
        public void dec(long less) {
            sum.add(-less);
        }

        @Override
        public long getCount() {
            return sum.sum();
        }
    }

    @Override
    public LongCounter counter(String name) {
        return counters.computeIfAbsent(name, ignored -> new Counter());
    }

    @Override
    public Timekeeper timer(String name) {
        return NO_TIMES;
    }

    @Override
    public <T> void gauge(String name, Supplier<Supplier<T>> value) {
        // Gauges are never read.
    }

    @Override
    public boolean remove(String name) {
        return counters.remove(name) != null;
    }

    @Override
    public MetricRegistryInfo getMetricRegistryInfo() {
        return info;
    }
}
