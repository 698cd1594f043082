package dev.highlander.sharding.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.LoadBalanceStrategy;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the guarantees under seeded faults. {@code -Dshards.seed=N} replays a seed, {@code -Dshards.runs=N} sets the
 * number of runs, and {@code -Dshards.minutes=N} their simulated length.
 */
class ShardSimulationTest {
    @ParameterizedTest
    @EnumSource
    void underRandomFaultsNoSlotHasTwoOwnersEachSoonHasOneAndFewMove(LoadBalanceStrategy strategy) throws IOException {
        List<String> violations = new ArrayList<>();
        long effects = 0;
        long refused = 0;
        Duration slowest = Duration.ZERO;
        Duration trouble = Duration.ofMinutes(Integer.getInteger("shards.minutes", 1));
        long first = Long.getLong("shards.seed", 1 + 1000L * List.of(LoadBalanceStrategy.values()).indexOf(strategy));
        int runs = Integer.getInteger("shards.runs",
                Long.getLong("shards.seed") == null && Boolean.getBoolean("highlander.long") ? 3 : 1);
        for (long seed : LongStream.range(first, first + runs).toArray()) {
            ShardSimulation.Result result = ShardSimulation.run(seed, config(strategy), trouble);
            result.violations().forEach(violation -> violations.add("-Dshards.seed=" + seed + " " + violation));
            effects += result.effects();
            refused += result.refused();
            slowest = result.recovered().compareTo(slowest) > 0 ? result.recovered() : slowest;
        }
        assertThat(violations.stream().limit(20)).isEmpty();
        assertThat(refused).as("late effects, which only the fence can stop, of " + effects).isPositive();
        assertThat(slowest).as("two leases, one that ends and one in which nobody is sure")
                .isLessThan(Duration.ofSeconds(20));
    }

    @ParameterizedTest
    @CsvSource({"LEASE_FROM_THE_RESPONSE, owns what another owns", "NO_INTERRUPT, works still",
        "RELEASES_A_BUSY_SLOT, works still"})
    void theSimulationDetectsAnInjectedBug(Mistake mistake, String violation) throws IOException {
        ShardSimulation.Result result = ShardSimulation.run(1, config(LoadBalanceStrategy.CONSISTENT_HASH),
                Duration.ZERO, mistake);

        assertThat(result.violations()).anyMatch(found -> found.contains(violation));
    }

    private static ShardConfigSpec config(LoadBalanceStrategy strategy) throws IOException {
        ShardConfig config = new ShardConfig();
        config.setSpec((ObjectNode) new ObjectMapper()
                .readTree("{\"healthCheckInterval\":\"6s\",\"loadBalanceStrategy\":\"" + strategy + "\"}"));
        return config.read(new Problems()).orElseThrow();
    }
}
