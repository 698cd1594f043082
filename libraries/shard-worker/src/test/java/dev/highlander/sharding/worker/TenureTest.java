package dev.highlander.sharding.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.Epoch;
import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.sharding.ring.SlotSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TenureTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final HashRange LOW = new HashRange(0, (1L << 31) - 1);
    private static final HashRange HIGH = new HashRange(1L << 31, HashRange.LAST);
    private static final int LOW_SLOT = 0;
    private static final int HIGH_SLOT = SlotSet.SLOTS - 1;

    /** A monotonic clock may be negative. */
    private long now = -Duration.ofDays(1).toNanos();
    private final Queue<Runnable> atNextClockRead = new ArrayDeque<>();
    private final Tenure tenure = new Tenure("me", this::readClock, () -> {});

    @Test
    void noTaskStartsBeforeAHeartbeatIsAccepted() {
        assign(1, "me", LOW);
        long sent = tenure.promise(LEASE);
        assertThat(tenure.enter(LOW_SLOT)).isEmpty();

        tenure.promised(sent, LEASE);
        assertThat(tenure.enter(LOW_SLOT)).isPresent();
        assertThat(tenure.enter(HIGH_SLOT)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void theLeaseEndsBeforeAManagerWithAFasterClockSeesItEndHoweverSlowTheResponse(int seconds) {
        assign(1, "me", LOW);
        long received = now;
        long sent = tenure.promise(LEASE);
        pass(Duration.ofSeconds(seconds));
        tenure.promised(sent, LEASE);
        assertThat(tenure.owns(LOW_SLOT)).isTrue();

        now = received + LEASE.toNanos() * 99 / 100;
        assertThat(tenure.enter(LOW_SLOT)).isEmpty();
    }

    @Test
    void aHeartbeatWithoutAResponseShortensTheLeaseButNeverExtendsIt() {
        own(LOW);
        long _ = tenure.promise(Duration.ofSeconds(5));
        long _ = tenure.promise(LEASE);
        assertThat(tenure.owns(LOW_SLOT)).isTrue();

        pass(Duration.ofSeconds(5));
        assertThat(tenure.enter(LOW_SLOT)).isEmpty();
    }

    @Test
    void aTaskIsInterruptedOnlyWhenTheLeaseHasEnded() {
        own(LOW);
        try (Permit _ = tenure.enter(LOW_SLOT).orElseThrow()) {
            tenure.expire();
            assertThat(Thread.interrupted()).isFalse();

            pass(tenure.remaining());
            tenure.expire();
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void aLostShardInterruptsItsTasksAndIsJoinedAgainOnlyAfterThem() {
        own(LOW);
        try (Permit _ = tenure.enter(LOW_SLOT).orElseThrow()) {
            tenure.lose();
            assertThat(Thread.interrupted()).isTrue();
            assertThat(tenure.enter(LOW_SLOT)).isEmpty();
            assertThatThrownBy(() -> tenure.restart("again")).isInstanceOf(IllegalStateException.class);
        }
        tenure.restart("again");
        assign(2, "again", LOW);
        assertThat(tenure.enter(LOW_SLOT)).as("without a new lease").isEmpty();
    }

    @Test
    void anOlderSpecDoesNotReturnAShardThatAnotherHolds() {
        own(LOW);
        assign(2, "other", LOW);
        assign(1, "me", LOW);

        assertThat(tenure.enter(LOW_SLOT)).isEmpty();
        assertThat(tenure.isOver()).isTrue();
    }

    @Test
    void aProcessWithoutATokenDoesNotHoldAVacantShard() {
        tenure.restart("");
        assign(1, "", LOW);

        assertThat(tenure.owned()).isEqualTo(SlotSet.NONE);
    }

    @Test
    void aPermitHasTheEpochAtWhichItsSlotLastArrived() {
        own(LOW, HIGH);
        assign(2, "me", LOW);
        assign(5, "me", LOW, HIGH);

        assertThat(tenure.enter(LOW_SLOT)).map(Permit::epoch).contains(new Epoch(1));
        assertThat(tenure.enter(HIGH_SLOT)).map(Permit::epoch).contains(new Epoch(5));
    }

    /** The release sees no task, because it comes after the first check and before the permit is registered. */
    @Test
    void aSlotThatLeavesWhileATaskEntersGivesNoPermit() {
        own(LOW, HIGH);
        tenure.beforeRegistration = () -> assign(2, "me", LOW);

        assertThat(tenure.enter(HIGH_SLOT)).isEmpty();
        assertThat(tenure.inWork()).isZero();
    }

    @Test
    void aSlotThatLeavesAndReturnsWhileATaskEntersGivesItsNewEpoch() {
        own(LOW, HIGH);
        tenure.beforeRegistration = () -> {
            assign(2, "me", LOW);
            assign(3, "me", LOW, HIGH);
        };

        assertThat(tenure.enter(HIGH_SLOT)).map(Permit::epoch).contains(new Epoch(3));
    }

    @Test
    void aLeaseThatEndsWhileATaskEntersGivesNoPermit() {
        own(LOW);
        tenure.beforeRegistration = () -> pass(LEASE);

        assertThat(tenure.enter(LOW_SLOT)).isEmpty();
    }

    @Test
    void aWorkerThatStopsWhileATaskEntersGivesNoPermit() {
        own(LOW);
        atNextClockRead.add(tenure::stopAdmitting);

        assertThat(tenure.enter(LOW_SLOT)).isEmpty();
        assertThat(tenure.inWork()).isZero();
    }

    @Test
    void aMoveIsAcknowledgedOnlyAfterItsLastTask() {
        own(LOW, HIGH);
        try (Permit _ = tenure.enter(HIGH_SLOT).orElseThrow()) {
            tenure.see(new ShardInstanceSpec("a", "keys", 2, "me", null, List.of(LOW),
                    List.of(new Leaving("b", 2, "", List.of(HIGH))), List.of()));
            assertThat(tenure.conformsTo()).isEqualTo(1);
        }
        assertThat(tenure.conformsTo()).isEqualTo(2);
    }

    private void own(HashRange... ranges) {
        assign(1, "me", ranges);
        tenure.promised(tenure.promise(LEASE), LEASE);
    }

    private void assign(long epoch, String holder, HashRange... ranges) {
        tenure.see(new ShardInstanceSpec("a", "keys", epoch, holder, null, List.of(ranges), List.of(), List.of()));
    }

    private void pass(Duration duration) {
        now += duration.toNanos();
    }

    private long readClock() {
        if (!atNextClockRead.isEmpty()) {
            atNextClockRead.remove().run();
        }
        return now;
    }
}
