package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.controller.LeadershipHistory.Predecessor;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.LeadershipChange;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.Loss;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeadershipHistoryTest {
    private final ManualTime time = new ManualTime();
    private final HighlanderMetrics metrics = new HighlanderMetrics(false);
    private final LeadershipHistory history = new LeadershipHistory("node-a", time.clock(), time, metrics);

    @Test
    void leadershipThatWasLostAndTakenAgainIsAFailoverAndItsGapIsTimed() throws IOException {
        history.gained(1);
        time.advance(Duration.ofSeconds(30));
        time.stepWallClock(Duration.ofHours(-2)); // must not count
        history.lost(1, Loss.EXPIRED);
        time.advance(Duration.ofMillis(400));
        history.gained(2);

        assertThat(history.failovers()).isEqualTo(1);
        assertThat(history.count()).isEqualTo(3);
        assertThat(history.newestFirst()).extracting(LeadershipChange::reason)
                .containsExactly("acquired", "expired", "acquired");
        Exposition seen = Exposition.of(metrics.registry());
        assertThat(seen.value("leadership_acquisitions_total")).isEqualTo(2);
        assertThat(seen.value("leadership_losses_total")).isEqualTo(1);
        assertThat(seen.value("leadership_transitions_total")).isEqualTo(3);
        assertThat(seen.value("leadership_duration_seconds_sum")).isEqualTo(30);
        assertThat(seen.value("failover_total")).isEqualTo(1);
        assertThat(seen.value("failover_duration_seconds_bucket{le=\"0.25\"}")).isZero();
        assertThat(seen.value("failover_duration_seconds_bucket{le=\"0.5\"}")).isEqualTo(1);
    }

    @Test
    void aHandOverIsNotCountedAsAFailover() throws IOException {
        history.gained(1);
        history.lost(1, Loss.HANDED_OVER);
        history.gained(2);
        assertThat(history.failovers()).isZero();
        assertThat(Exposition.of(metrics.registry()).value("failover_total")).isZero();
    }

    @Test
    void aTakeoverFromALostLeaderIsAFailoverTimedFromItsLastRenewal() throws IOException {
        history.seen(held("node-b", 4, 12), Duration.ofSeconds(15));
        time.advance(Duration.ofSeconds(12));
        Predecessor before = history.gained(5).orElseThrow();
        assertThat(before).isEqualTo(new Predecessor("node-b", 4, Duration.ofSeconds(15)));
        assertThat(history.failovers()).as("not yet known").isZero();
        history.followed(before, false);

        assertThat(history.failovers()).isEqualTo(1);
        assertThat(history.newestFirst())
                .extracting(change -> change.from() + ">" + change.to() + " " + change.reason())
                .containsExactly("node-b>node-a leader lost");
        Exposition seen = Exposition.of(metrics.registry());
        assertThat(seen.value("failover_duration_seconds_sum")).isEqualTo(15);
        assertThat(seen.value("leadership_transitions_total")).as("that it took part in").isEqualTo(1);
    }

    @Test
    void aTakeoverAfterAStepDownIsNotCountedAsAFailover() {
        history.seen(held("node-b", 4, 12), Duration.ofSeconds(15));
        history.followed(history.gained(5).orElseThrow(), true);
        assertThat(history.failovers()).isZero();
        assertThat(history.newestFirst().getFirst().reason()).isEqualTo("handed over");
    }

    @Test
    void aStandbyRecordsEachLeaderOnce() {
        for (int i = 0; i < 3; i++) {
            history.seen(held("node-b", 4, 12), Duration.ofSeconds(15));
        }
        history.seen(Lease.untouched(LeaseName.of("tenant")), Duration.ofSeconds(15));
        history.seen(held("node-c", 5, 15), Duration.ofSeconds(15));
        assertThat(history.newestFirst()).singleElement().satisfies(change -> {
            assertThat(change.from()).isEqualTo("node-b");
            assertThat(change.to()).isEqualTo("node-c");
        });
    }

    private static Lease held(String holder, long epoch, int seconds) {
        return new Lease(LeaseName.of("tenant"), new Epoch(epoch), HolderId.of(holder, "1"), null,
                Duration.ofSeconds(seconds));
    }

    @Test
    void aTakeOverThatTheFenceRefusesIsAnError() throws IOException {
        history.refused();
        assertThat(Exposition.of(metrics.registry()).value("failover_errors_total")).isEqualTo(1);
    }
}
