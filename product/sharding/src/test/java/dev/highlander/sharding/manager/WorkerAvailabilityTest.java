package dev.highlander.sharding.manager;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.sharding.scale.Demand;
import dev.highlander.sharding.scale.ScalingDecision;
import dev.highlander.sharding.scale.ScalingPolicy;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Scaling while some workers take no keys. Work is counted in fully loaded workers. */
class WorkerAvailabilityTest {
    private final WorkerAvailability availability = new WorkerAvailability();
    private final ScalingPolicy policy = new ScalingPolicy();
    private int desired = 2;
    private long now;

    @Test
    void aDrainedWorkerGetsAReplacementAndIsNeverTheOnlyOneLeft() {
        assertThat(afterAnHour(1, Set.of(0), _ -> true)).isEqualTo(3);
        assertThat(afterAnHour(0, Set.of(0), _ -> true)).isEqualTo(2);
    }

    @Test
    void aWorkerThatNeverStartsGetsAReplacement() {
        assertThat(afterAnHour(1, Set.of(), ordinal -> ordinal != 1)).isEqualTo(3);
    }

    @Test
    void aQuotaNeitherFreezesScalingNorDrivesItToTheMaximum() {
        assertThat(afterAnHour(9, Set.of(), ordinal -> ordinal < 2)).isEqualTo(5);
        assertThat(afterAnHour(0, Set.of(), ordinal -> ordinal < 2)).isOne();
    }

    @Test
    void withoutAnyWorkerTheShardCountIsUnchanged() {
        desired = 5;
        assertThat(afterAnHour(0, Set.of(), _ -> false)).isEqualTo(5);
    }

    private int afterAnHour(double work, Set<Integer> drained, IntPredicate starts) {
        ShardConfig config = new ShardConfig();
        ShardConfigSpec spec = config.read(new Problems()).orElseThrow();
        for (int second = 0; second < 3600; second++) {
            now += TimeUnit.SECONDS.toNanos(1);
            Set<Integer> ready = IntStream.range(0, desired).filter(starts).boxed()
                    .filter(ordinal -> !drained.contains(ordinal)).collect(Collectors.toSet());
            WorkerAvailability.Snapshot workers = availability.observe(desired, ready, drained,
                    spec.healthCheckInterval(), now);
            Demand demand = new Demand(desired, Math.min(1, work / Math.max(1, ready.size())), 0,
                    OptionalDouble.empty(), ready.size(), workers.unusable());
            if (policy.decide(spec, demand, workers.settled(), now) instanceof ScalingDecision.ScaleTo next) {
                desired = next.shards();
            }
        }
        return desired;
    }
}
