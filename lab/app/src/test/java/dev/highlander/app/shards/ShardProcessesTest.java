package dev.highlander.app.shards;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.bench.shards.faults.ShardFault;
import dev.highlander.bench.shards.faults.ShardFaultOptions;
import dev.highlander.bench.shards.faults.ShardFaultReport;
import dev.highlander.bench.shards.faults.ShardFaultSuite;
import dev.highlander.ownership.time.SystemTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@code highlander bench shard-faults}. */
@Timeout(400)
@Tag("long")
class ShardProcessesTest {
    @Test
    void noKeyHasTwoWorkersAndNoneIsForgottenWhenWorkersAndManagersDie(@TempDir Path folder) throws Exception {
        ShardFaultOptions options = new ShardFaultOptions(List.of(ShardFault.KILL, ShardFault.MANAGER_TRANSFER), 4,
                Duration.ofSeconds(4), 100, 20);
        try (SystemTime time = new SystemTime("test-time")) {
            ShardFaultReport report = new ShardFaultSuite(options, folder, time, _ -> {}).run();
            assertThat(report.isClean()).as(report.table()).isTrue();
            assertThat(report.rows()).allMatch(row -> row.effects() > 0);
        }
    }
}
