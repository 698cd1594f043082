package dev.highlander.sharding.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess.State;
import dev.highlander.resources.shard.ShardPhase;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HeartbeatsTest {
    private static final Duration LEASE = Duration.ofSeconds(30);

    private final Heartbeats heartbeats = new Heartbeats();
    private String appointed = "token";
    private Duration configured = LEASE;
    /** Close to overflow, so only differences may be compared. */
    private long now = Long.MAX_VALUE - 1;

    @Test
    void aWorkerIsSuspectedLongBeforeItIsDeadAndDeadOnlyAfterAWholeLease() {
        for (int beat = 1; beat <= 20; beat++) {
            assertThat(judge(beat)).isEqualTo(Health.ALIVE);
            pass(Duration.ofSeconds(10));
        }
        pass(Duration.ofSeconds(2));
        assertThat(judge(20)).as("two seconds late").isEqualTo(Health.ALIVE);
        pass(Duration.ofSeconds(17));
        assertThat(judge(20)).isEqualTo(Health.SUSPECT);
        pass(Duration.ofSeconds(1));
        assertThat(judge(20)).isEqualTo(Health.LAPSED);
        assertThat(judge(21)).as("it was only late").isEqualTo(Health.ALIVE);
        pass(Duration.ofSeconds(60));
        assertThat(judge(21)).isEqualTo(Health.GONE);
    }

    @Test
    void aNewWatcherWaitsAWholeLeaseBeforeDeclaringAWorkerDead() {
        assertThat(judge(500)).isEqualTo(Health.ALIVE);
        pass(Duration.ofMillis(29_999));
        assertThat(judge(500)).isNotEqualTo(Health.LAPSED);
        pass(Duration.ofMillis(1));
        assertThat(judge(500)).isEqualTo(Health.LAPSED);
    }

    @Test
    void aWorkerWithIrregularHeartbeatsIsSuspectedLater() {
        PhiAccrual steady = new PhiAccrual(100);
        PhiAccrual restless = new PhiAccrual(100);
        Random chance = new Random(1);
        long other = 0;
        for (int i = 0; i < 100; i++) {
            steady.heartbeat(i * 100L);
            restless.heartbeat(other += 20 + chance.nextInt(160));
        }
        assertThat(steady.suspicion(9900 + 250)).isGreaterThan(restless.suspicion(other + 250) * 2);
        assertThat(steady.suspicion(9900 + 90)).isLessThan(1);
        assertThat(steady.suspicion(9900 + 1_000_000)).isFinite();
    }

    @Test
    void aWorkerKeepsTheLeaseThatItReportedWhenTheConfigIsShortened() {
        configured = Duration.ofSeconds(5);
        assertThat(judge(1)).isEqualTo(Health.ALIVE);
        pass(LEASE.minusMillis(1));
        assertThat(judge(1)).isIn(Health.ALIVE, Health.SUSPECT);
    }

    @Test
    void aNewHolderInheritsNeitherTheSilenceNorTheLeaseOfItsPredecessor() {
        configured = LEASE.multipliedBy(2);
        for (String holder : List.of("second", "third")) {
            appointed = holder;
            assertThat(judge(1)).isEqualTo(Health.ALIVE);
            pass(LEASE);
            assertThat(judge(2)).isEqualTo(Health.ALIVE);
            pass(LEASE);
            assertThat(judge(2)).isEqualTo(Health.LAPSED);
        }
    }

    private void pass(Duration some) {
        now += some.toNanos();
    }

    private Health judge(long beat) {
        ShardInstanceSpec spec = new ShardInstanceSpec("s", "c", 1, appointed, null, List.of(), List.of(), List.of());
        WorkerProcess holder = new WorkerProcess("token", "", "", "", State.Acting);
        ShardInstanceStatus status = new ShardInstanceStatus(ShardPhase.Running, 1, holder, null, beat,
                LEASE.toMillis(),
                null, 0, 1, 0, 0, List.of(), 0, 0, List.of(), List.of());
        return heartbeats.judge("s", spec, status, configured, now);
    }
}
