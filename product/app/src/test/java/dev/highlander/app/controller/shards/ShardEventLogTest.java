package dev.highlander.app.controller.shards;

import static dev.highlander.app.controller.shards.Sample.config;
import static dev.highlander.app.controller.shards.Sample.shard;
import static dev.highlander.app.controller.shards.Sample.slots;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.console.model.EventView;
import dev.highlander.resources.shard.ShardConfigStatus;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.sharding.ring.SlotSet;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardEventLogTest {
    private Instant now = Instant.parse("2026-03-14T12:00:00Z");
    private final ShardEventLog eventLog = new ShardEventLog(() -> now);

    private EventView last() {
        return eventLog.newestFirst().getFirst();
    }

    private static ShardInstance leaving(SlotSet held) {
        return shard("demo-0", 1_000_003, "token-demo-0", held,
                List.of(new Leaving("demo-1", 1_000_003, "", slots(0, 1637).ranges())), List.of());
    }

    @Test
    void aHandOverIsRecordedWithItsDuration() {
        ShardInstance after = shard("demo-0", 1_000_004, slots(1638, 16383));
        eventLog.changed(shard("demo-0", 1_000_001, SlotSet.ALL), leaving(slots(1638, 16383)));
        now = now.plusMillis(12);
        eventLog.changed(leaving(slots(1638, 16383)), after);
        assertThat(last().reason()).isEqualTo("Moved");
        assertThat(last().subject()).isEqualTo("ShardConfig default/demo");
        assertThat(last().message()).isEqualTo("10 % of the ring from demo-0 to demo-1 in 12 ms");
    }

    @Test
    void slotsThatReturnToTheirShardAreNotRecordedAsAHandOver() {
        eventLog.changed(leaving(slots(1638, 16383)), shard("demo-0", 1_000_004, SlotSet.ALL));
        assertThat(last().reason()).isEqualTo("RolledBack");
        assertThat(last().warning()).isTrue();
    }

    @Test
    void aWorkerThatWasSilentIsAWarning() {
        ShardInstance there = shard("demo-0", 1_000_001, SlotSet.ALL);
        ShardInstance vacant = shard("demo-0", 1_000_002, "", SlotSet.ALL, List.of(), List.of());
        eventLog.changed(there, vacant);
        assertThat(last().warning()).isTrue();
        assertThat(last().message()).contains("silent");
        eventLog.changed(vacant, there);
        assertThat(last().reason()).isEqualTo("Joined");
    }

    @Test
    void aChangedWorkerCountIsRecorded() {
        eventLog.changed(config("{}").with(status(2, 0.91)), config("{}").with(status(5, 0.91)));
        assertThat(last().message()).isEqualTo("from 2 to 5 workers, whose mean load was 91 %");
    }

    private static ShardConfigStatus status(int wanted, double load) {
        return new ShardConfigStatus(1, 1, wanted, wanted, load, 0, null, List.of());
    }
}
