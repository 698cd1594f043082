package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.TestLeases.A;
import static dev.highlander.guard.internal.witness.TestLeases.B;
import static dev.highlander.guard.internal.witness.TestLeases.C;
import static dev.highlander.guard.internal.witness.TestLeases.free;
import static dev.highlander.guard.internal.witness.TestLeases.held;
import static dev.highlander.guard.internal.witness.TestLeases.restored;
import static dev.highlander.guard.internal.witness.World.LEASE;
import static dev.highlander.guard.internal.witness.World.TOLERANCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.witness.Request.Kind;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What a taker waits for. */
class TakeoverTest {
    private static final LeaseRecord HELD = held(5, 10, A);

    private final ManualTime time = new ManualTime();
    private final Takeover takeover = new Takeover(World.NAME, (asked, question, _) -> ask(asked, question), time);
    private Map<Witness, Boolean> clearances = Map.of();
    private boolean vetoed;
    private Optional<LeaseRecord> marker = Optional.empty();

    @Test
    void withoutAClearanceItWaitsForTheToleranceSinceTheLastRenewal() throws IOException {
        assertThat(mayTake(held(5, 9, A))).isFalse();
        time.pass(LEASE);

        assertWaitsForTheTolerance(HELD);
    }

    @Test
    void twoOfThreeWitnessesMustClearTheSameVersion() throws IOException {
        clearances = Map.of(A, true, C, false);
        assertThat(mayTake(held(5, 10, A, B, C))).isFalse();

        LeaseRecord renewed = held(5, 11, A, B, C);
        clearances = Map.of(B, true);
        assertThat(mayTake(renewed)).isFalse();
        time.pass(LEASE);
        assertThat(mayTake(renewed)).isFalse();

        time.pass(LEASE);
        clearances = Map.of(C, true);
        assertThat(mayTake(renewed)).isTrue();
    }

    @Test
    void aForcedFailoverWaitsOneLeaseFromWhenItWasSeen() throws IOException {
        LeaseRecord forced = HELD.with(Field.FORCE_FAILOVER, "5");
        assertThat(mayTake(HELD)).isFalse();
        time.pass(LEASE);
        assertThat(mayTake(forced)).isFalse();

        time.pass(LEASE);
        assertThat(mayTake(forced)).isTrue();
    }

    @Test
    void evidenceCountsOnlyForItsVersionAfterItsDelayAndUnlessAWitnessObjects() throws IOException {
        takeover.holderGone(held(5, 9, A), Duration.ZERO);
        assertThat(mayTake(HELD)).isFalse();
        takeover.holderGone(HELD, LEASE);
        assertThat(mayTake(HELD)).isFalse();

        time.pass(LEASE);
        clearances = Map.of(A, false);
        assertThat(mayTake(HELD)).isFalse();
        clearances = Map.of();
        assertThat(mayTake(HELD)).isTrue();
    }

    static Stream<LeaseRecord> forgetful() {
        return Stream.of(held(4, 10, B), held(4, 11, B), held(5, 9, B), free(held(4, 1)), restored(HELD),
                restored(free(HELD)),
                LeaseRecord.placeholder(9, LEASE, Instant.EPOCH));
    }

    @ParameterizedTest
    @MethodSource("forgetful")
    void noClearanceCountsOnceTheLeaseHasForgottenItsHolder(LeaseRecord record) throws IOException {
        assertThat(mayTake(HELD)).isFalse();
        clearances = Map.of(A, true, B, true);

        assertWaitsForTheTolerance(record);
    }

    @Test
    void aNewTakerLearnsOfAForgottenHolderFromTheMarker() throws IOException {
        marker = Optional.of(LeaseRecord.fresh().lasting(TOLERANCE));
        LeaseRecord placeholder = LeaseRecord.placeholder(9, LEASE, Instant.EPOCH);

        assertThat(takeover.placeholder(placeholder, marker()).duration()).as("for agents without witnesses")
                .isEqualTo(TOLERANCE);
        assertWaitsForTheTolerance(placeholder);
    }

    @Test
    void withoutAMarkerAPlaceholderStillLastsOneLease() throws IOException {
        LeaseRecord placeholder = LeaseRecord.placeholder(9, LEASE, Instant.EPOCH);

        assertThat(takeover.placeholder(placeholder, marker()).duration()).isEqualTo(LEASE);
    }

    @Test
    void aLeaseThatMayBeASnapshotIsNotTakenAgainstAVeto() throws IOException {
        vetoed = true;
        clearances = Map.of(A, true);
        assertThat(mayTake(HELD)).as("at first sight").isFalse();
        assertThat(mayTake(HELD)).isFalse();

        LeaseRecord renewed = held(5, 11, A);
        assertThat(mayTake(renewed)).as("followed since a renewal").isTrue();
        time.pass(LEASE);
        assertThat(mayTake(renewed)).as("after a gap").isFalse();

        vetoed = false;
        assertThat(mayTake(renewed)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"4, 12", "5, 9"})
    void aLeaseThatGoesBackWhileItIsFollowedIsNotTakenAgainstAVeto(long epoch, long second) throws IOException {
        assertThat(mayTake(held(5, 10))).isTrue();
        vetoed = true;

        assertThat(mayTake(held(epoch, second))).isFalse();
    }

    @Test
    void aReleaseOrARenewalWithoutWitnessesEndsTheWait() throws IOException {
        assertThat(mayTake(HELD)).isFalse();
        assertThat(mayTake(free(HELD))).isTrue();
        assertThat(mayTake(held(6, 11, A))).isFalse();
        assertThat(mayTake(held(6, 12))).isTrue();
    }

    @Test
    void aRestoredCopyDoesNotCountAsARenewalThatWasFollowed() throws IOException {
        vetoed = true;

        assertThat(mayTake(held(5, 10))).isFalse();
        assertThat(mayTake(restored(held(6, 11)))).isFalse();
    }

    private void assertWaitsForTheTolerance(LeaseRecord record) throws IOException {
        assertThat(mayTake(record)).isFalse();
        time.pass(TOLERANCE.minusMillis(1));
        assertThat(mayTake(record)).isFalse();
        time.pass(Duration.ofMillis(1));
        assertThat(mayTake(record)).isTrue();
    }

    private boolean mayTake(LeaseRecord record) throws IOException {
        LeaseRecord _ = takeover.observe(record);
        return takeover.remaining(record, marker(), LEASE).isZero();
    }

    private Map<Witness, Boolean> ask(List<Witness> asked, Network.Question question) {
        if (question.kind() == Kind.CHECK) {
            return Map.of(A, !vetoed);
        }
        Map<Witness, Boolean> responses = new HashMap<>(clearances);
        responses.keySet().retainAll(asked);
        return Collections.unmodifiableMap(responses);
    }

    private Marker marker() {
        return new Marker(new LeaseObject() {
            @Override
            public Optional<LeaseRecord> read() {
                return marker;
            }

            @Override
            public Optional<LeaseRecord> write(LeaseRecord record) {
                throw new AssertionError("only a holder writes the marker");
            }
        });
    }
}
