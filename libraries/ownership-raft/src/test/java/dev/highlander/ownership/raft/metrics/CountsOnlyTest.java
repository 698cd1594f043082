package dev.highlander.ownership.raft.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.junit.jupiter.api.Test;

class CountsOnlyTest {
    private final MetricRegistryInfo info = new MetricRegistryInfo("n0", "ratis", "part", "a part of it");

    @Test
    void ratisFindsIt() {
        assertThat(MetricRegistries.global()).isInstanceOf(CountsOnly.class);
    }

    @Test
    void countersOfAPartAreKeptUntilItIsRemoved() {
        CountsOnly metrics = new CountsOnly();
        LongCounter counter = metrics.create(info).counter("elections");
        counter.inc();
        counter.inc(3);
        counter.dec();

        assertThat(metrics.get(info)).map(part -> part.counter("elections").getCount()).contains(3L);
        assertThat(metrics.remove(info)).isTrue();
        assertThat(metrics.get(info)).isEmpty();
    }

    @Test
    void timesAreNotTaken() {
        RatisMetricRegistry part = new CountsOnly().create(info);

        assertThat(part.timer("append").time().stop()).isZero();
    }
}
