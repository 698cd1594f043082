package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.TestLeases.A;
import static dev.highlander.guard.internal.witness.TestLeases.B;
import static dev.highlander.guard.internal.witness.TestLeases.free;
import static dev.highlander.guard.internal.witness.TestLeases.held;
import static dev.highlander.guard.internal.witness.TestLeases.restored;
import static dev.highlander.guard.internal.witness.TestLeases.version;
import static dev.highlander.guard.internal.witness.World.LEASE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.witness.Request.Kind;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One witness, which has seen the holder of epoch 5 renew at second 10. */
class PromisesTest {
    private static final LeaseRecord SEEN = held(5, 10, A);

    private final ManualTime time = new ManualTime();
    private final Promises promises = new Promises(A, time);
    private long requests;

    PromisesTest() {
        observe(SEEN);
    }

    @Test
    void refusesClearanceForOneLeaseAfterVouchThenVouchesOnlyForLaterVersion() {
        for (int i = 0; i < 2; i++) {
            assertThat(ask(Kind.VOUCH, 10)).contains(true);
            time.pass(LEASE.minusNanos(1));
            assertThat(ask(Kind.CLEAR, 10)).contains(false);
        }
        time.pass(Duration.ofNanos(1));
        assertThat(ask(Kind.CLEAR, 11)).contains(true);
        assertThat(ask(Kind.CLEAR, 10)).contains(true);

        assertThat(ask(Kind.VOUCH, 11)).contains(false);
        assertThat(ask(Kind.VOUCH, 12)).contains(true);
    }

    @Test
    void neitherARenewalNorAnEarlierHolderMakesItForgetAPromise() {
        assertThat(ask(Kind.VOUCH, 10)).contains(true);
        observe(held(5, 11, A));
        observe(held(4, 12, A));
        observe(new LeaseRecord("1", held(4, 9, A).fields(), "recreated"));

        assertThat(ask(Kind.CLEAR, 11)).contains(false);
    }

    @Test
    void afterARestartItKeepsThePromisesThatItMayHaveMade() {
        assertThat(ask(Kind.VOUCH, "key-5", A.place(), "earlier", 10)).contains(false);
        assertThat(ask(Kind.CLEAR, "key-5", A.place(), "earlier", 10)).contains(false);

        time.pass(LEASE);
        assertThat(ask(Kind.CLEAR, "key-5", A.place(), "earlier", 10)).contains(true);
    }

    @Test
    void refusesClearanceForOtherClaimRestoredVersionOrOtherWitness() {
        assertThat(ask(Kind.CLEAR, "key-4", A.place(), A.id(), 10)).isEmpty();
        assertThat(ask(Kind.CLEAR, 9)).isEmpty();
        assertThat(ask(Kind.CLEAR, "key-5", B.place(), A.id(), 10)).isEmpty();
        assertThat(ask(Kind.CLEAR, 10)).contains(true);
    }

    @Test
    void refusesClearanceForAnEarlierVersionEvenAfterSeeingItRestored() {
        observe(held(5, 9, A));

        assertThat(ask(Kind.CLEAR, 9)).isEmpty();
    }

    static Stream<LeaseRecord> deposing() {
        return Stream.of(restored(SEEN), free(SEEN), held(5, 9, A), held(6, 9, A), held(4, 11, A),
                SEEN.with(Field.FORCE_FAILOVER, "5"), SEEN.with(Field.SWITCHOVER, "*"), SEEN.with(Field.HOLDER, ""));
    }

    @ParameterizedTest
    @MethodSource("deposing")
    void doesNotVouchForHolderThatLostItsLease(LeaseRecord next) {
        observe(next);

        assertThat(ask(Kind.VOUCH, 10).orElse(false)).isFalse();
    }

    @Test
    void aDeletionEndsTheVouchingButNotThePromise() {
        assertThat(ask(Kind.VOUCH, 10)).contains(true);
        promises.observe(World.NAME, Optional.empty());

        assertThat(ask(Kind.VOUCH, 10)).contains(false);
        assertThat(ask(Kind.CLEAR, 10)).contains(false);
    }

    @Test
    void vouchesForSuccessorWhoseClockIsBehind() {
        observe(held(6, 9, A));

        assertThat(ask(Kind.VOUCH, "key-6", A.place(), A.id(), 9)).contains(true);
    }

    @Test
    void vetoesSnapshotUntilLaterHolderIsSilentForOneLease() {
        assertThat(check(5, 10)).contains(true);
        assertThat(check(5, 9)).contains(false);
        assertThat(check(4, 11)).contains(false);

        time.pass(LEASE);
        assertThat(ask(Kind.VOUCH, 11)).contains(true);
        assertThat(check(5, 10)).as("it has heard of a later version").contains(false);

        time.pass(LEASE);
        assertThat(check(5, 10)).contains(true);
        assertThat(ask(Kind.VOUCH, 11)).contains(false);
    }

    @Test
    void onlyTheHoldersProofReleasesItsLeaseAndThatEndsTheVouching() {
        ReleaseSecret secret = new ReleaseSecret("gate-5", "secret");
        LeaseRecord record = SEEN.with(Field.RELEASE_HASHES, secret.hashes(""));
        observe(record);
        assertThat(release("guessed")).contains(false);
        assertThat(ask(Kind.VOUCH, 10)).contains(true);

        assertThat(release(secret.proof(GuardLease.Outcome.STOPPED).orElseThrow())).contains(true);
        assertThat(ask(Kind.VOUCH, 10)).contains(false);
        assertThat(promises.released(World.NAME, record, Instant.EPOCH)).get().matches(LeaseRecord::isFree);
        assertThat(promises.released(World.NAME, restored(record), Instant.EPOCH)).isEmpty();
    }

    private void observe(LeaseRecord record) {
        promises.observe(World.NAME, Optional.of(record));
    }

    private Optional<Boolean> ask(Kind kind, long second) {
        return ask(kind, "key-5", A.place(), A.id(), second);
    }

    private Optional<Boolean> ask(Kind kind, String key, String place, String id, long second) {
        return promises.respond(new Request(kind, World.NAME, key, place, id, version(second), requests++));
    }

    private Optional<Boolean> check(long epoch, long second) {
        return promises.respond(Network.Question.check(World.NAME, "uid", version(second), epoch).to(A));
    }

    private Optional<Boolean> release(String proof) {
        return promises
                .respond(new Request(Kind.RELEASE, World.NAME, "key-5", A.place(), "", version(10), 0, 0, proof));
    }
}
