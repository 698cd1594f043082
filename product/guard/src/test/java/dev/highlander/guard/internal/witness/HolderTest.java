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

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a holder may run on its witnesses. */
class HolderTest {
    private static final String GATE = "gate-5";

    private final ManualTime time = new ManualTime();
    private String saved = "";
    private Set<Witness> vouching = Set.of(A, B, C);
    private Duration responseTime = Duration.ZERO;
    private Duration tolerance = TOLERANCE;
    private long writes;
    private Holder holder = start();

    HolderTest() throws IOException {}

    @Test
    void needsBothOfTwoWitnessesAndTwoOfThree() throws IOException {
        write(A, B);
        assertThat(extendsWith(A)).isFalse();
        assertThat(extendsWith(A, B)).isTrue();

        write(A, B, C);
        assertThat(extendsWith(C)).isFalse();
        assertThat(extendsWith(A, C)).isTrue();
    }

    @Test
    void whileAWriteMayHaveLandedItNeedsBothListsAlsoAfterARestart() throws IOException {
        write(A);
        propose(B);
        holder = start();

        assertThat(extendsWith(A)).isFalse();
        assertThat(extendsWith(B)).isFalse();
        assertThat(extendsWith(A, B)).isTrue();
    }

    @Test
    void witnessesCannotExtendWhileLeaseMayListNone() throws IOException {
        write();
        propose(A);
        assertThat(extendsWith(A)).isFalse();

        write(A);
        propose();
        assertThat(extendsWith(A)).isFalse();
    }

    @Test
    void noVouchLastsAsLongAsTheWrittenLease() throws IOException {
        LeaseRecord written = write(A);
        Duration elapsed = TOLERANCE.multipliedBy(94).dividedBy(100);
        time.pass(elapsed);
        assertThat(elapsed.plus(holder.extend(GATE).duration()))
                .isLessThan(written.duration().multipliedBy(98).dividedBy(100));

        time.pass(TOLERANCE.minus(elapsed));
        assertThat(extendsWith(A)).isFalse();
    }

    @Test
    void aHeartbeatReplacesARenewalOnlyIfTheLastWriteIsKnownRecentAndVouchedFor() throws IOException {
        WitnessedLease earlier = new WitnessedLease(write(A));
        WitnessedLease written = new WitnessedLease(write(A));
        assertThat(holder.heartbeat(written)).isTrue();
        assertThat(holder.heartbeat(earlier)).isFalse();

        vouching = Set.of();
        assertThat(holder.heartbeat(written)).isFalse();

        vouching = Set.of(A);
        time.pass(written.record().writeInterval());
        assertThat(holder.heartbeat(written)).isFalse();

        written = new WitnessedLease(write(A));
        propose(A);
        assertThat(holder.heartbeat(written)).isFalse();
    }

    @Test
    void aHolderThatWasAskedToHandOverAsksNoWitness() throws IOException {
        LeaseRecord written = propose(A).with(Field.SWITCHOVER, "*");
        holder.confirm(written, time.nanos());

        assertThat(extendsWith(A)).isFalse();
        assertThat(holder.heartbeat(new WitnessedLease(written))).isFalse();
    }

    @Test
    void aReleasedLeaseIsNeitherReclaimedNorExtendedByTheNextAgent() throws IOException {
        write(A);
        holder.release();
        assertThat(holder.isForgottenBy(held(4, 1), GATE)).isFalse();

        holder = start();
        assertThat(extendsWith(A)).isFalse();
    }

    @Test
    void reclaimsOlderOrLostRecordButNeverASuccessors() throws IOException {
        write(A);

        assertThat(List.of(held(4, 1), restored(held(5, 1)), LeaseRecord.placeholder(9, LEASE, Instant.EPOCH)))
                .allMatch(record -> holder.isForgottenBy(record, GATE));
        assertThat(List.of(held(6, 1), free(held(6, 1)).with(Field.CLAIM, "")))
                .noneMatch(record -> holder.isForgottenBy(record, GATE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countsAsRunningForOneLeaseFromBeforeLastSuccessfulRequest(boolean vouched) throws IOException {
        time.pass(LEASE);
        write(A);
        Duration half = LEASE.dividedBy(2);
        time.pass(half);
        if (vouched) {
            responseTime = half;
            assertThat(extendsWith(A)).isTrue();
        } else {
            assertThat(extendsWith()).isFalse();
        }
        time.pass(half.minusMillis(1));
        assertThat(holder.isSilent()).as("its program may not have been killed yet").isFalse();
        assertThat(holder.isForgottenBy(held(4, 1), GATE)).as("a successor may start now").isFalse();

        time.pass(Duration.ofMillis(1));
        assertThat(holder.isSilent()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aShortToleranceNeitherShortensTheLeaseNorAllowsHeartbeats(int leases) throws IOException {
        tolerance = LEASE.multipliedBy(leases);
        holder = start();
        LeaseRecord written = write(A);

        assertThat(written.duration()).isEqualTo(LEASE);
        assertThat(holder.heartbeat(new WitnessedLease(written))).isFalse();
    }

    private LeaseRecord propose(Witness... witnesses) throws IOException {
        return holder.propose(held(5, ++writes), Optional.of(List.of(witnesses)));
    }

    private LeaseRecord write(Witness... witnesses) throws IOException {
        LeaseRecord record = propose(witnesses);
        holder.confirm(record, time.nanos());
        return record;
    }

    private boolean extendsWith(Witness... witnesses) {
        vouching = Set.of(witnesses);
        try {
            assertThat(holder.extend(GATE).epoch()).isEqualTo(5);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private Holder start() throws IOException {
        Network network = (asked, _, _) -> {
            time.pass(responseTime);
            return asked.stream().collect(Collectors.toMap(witness -> witness, vouching::contains));
        };
        Holder.Memory memory = new Holder.Memory() {
            @Override
            public String load() {
                return saved;
            }

            @Override
            public void save(String text) {
                saved = text;
            }
        };
        return new Holder(new WitnessSettings("default", "lease", "pod", LEASE, tolerance), network, memory,
                () -> "key", time);
    }
}
