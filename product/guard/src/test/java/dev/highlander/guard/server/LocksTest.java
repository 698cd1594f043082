package dev.highlander.guard.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.highlander.guard.lease.GuardLease.Outcome;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.guard.server.FakeLeases.Fault;
import dev.highlander.guard.server.ServerGuard.Start;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocksTest {
    private static final String LOCK = "report";
    private static final ServerEpoch EPOCH = new ServerEpoch("server.a.1f-10000-0", 1);

    private final FakeLeases api = new FakeLeases();
    private final List<String> killed = new ArrayList<>();
    private final Locks locks;
    private boolean epochIsLive = true;
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");

    LocksTest(@TempDir Path folder) throws IOException {
        locks = new Locks(folder, api, epoch -> epoch.equals(EPOCH) && epochIsLive, killed::add, () -> now);
        api.create(LOCK, LeaseRecord.fresh());
    }

    @Test
    void aRestartGetsAHigherNumberAndKeepsItsOwnWhileTheDatabaseIsAway() throws IOException {
        long first = ((LockResult.Taken) take("one", Start.BEFORE_CLAIM)).number();
        assertThat(take("one", Start.RESTART)).isEqualTo(new LockResult.Taken(first + 1));

        api.faults = _ -> Fault.REQUEST_LOST;
        assertThat(take("one", Start.RESTART)).isEqualTo(new LockResult.Taken(first + 1));
        assertThatIOException().isThrownBy(() -> locks.release("one", Outcome.STOPPED));
        assertThat(take("one", Start.RESTART)).as("after a release was sent").isInstanceOf(LockResult.Waiting.class);
    }

    @Test
    void withoutTheDatabaseNothingRestartsUnderAnotherEpochOrAnEndedOne() throws IOException {
        take("one", Start.BEFORE_CLAIM);
        api.faults = _ -> Fault.REQUEST_LOST;

        assertThat(locks.take(request("one"), new ServerEpoch(EPOCH.lease(), 2), Start.RESTART))
                .isInstanceOf(LockResult.Waiting.class);
        epochIsLive = false;
        assertThat(take("one", Start.RESTART)).isInstanceOf(LockResult.Waiting.class);
    }

    @Test
    void aPodWhoseEpochHasEndedNeitherTakesNorClearsARestoredLockThatNamesIt() throws IOException {
        take("one", Start.BEFORE_CLAIM);
        api.create(LOCK, api.get(LOCK));
        epochIsLive = false;

        locks.check();
        assertThat(take("one", Start.RESTART)).isInstanceOf(LockResult.Waiting.class);
        locks.release("one", Outcome.STOPPED);

        assertThat(take("two", Start.BEFORE_CLAIM)).isInstanceOf(LockResult.Waiting.class);
    }

    @Test
    void aHolderWithoutABreakClearsItsRestoredLockWithTheRelease() throws IOException {
        take("one", Start.BEFORE_CLAIM);
        api.create(LOCK, api.get(LOCK));

        locks.release("one", Outcome.STOPPED);

        assertThat(take("two", Start.BEFORE_CLAIM)).isInstanceOf(LockResult.Taken.class);
    }

    @Test
    void workThatIsDoneDoesNotStartAgain() throws IOException {
        take("one", Start.BEFORE_CLAIM);
        locks.release("one", Outcome.COMPLETED);

        assertThat(take("two", Start.BEFORE_CLAIM)).isEqualTo(new LockResult.Completed("one"));
    }

    @Test
    void aSuccessIsRecordedAlthoughTheLeaderHasFreedTheLock() throws IOException {
        take("one", Start.BEFORE_CLAIM);
        expire();
        locks.release("one", Outcome.COMPLETED);

        assertThat(take("two", Start.BEFORE_CLAIM)).isInstanceOf(LockResult.Completed.class);
    }

    @Test
    void aClaimedPodThatWasDeletedDoesNotStartOnAFreeLock() throws IOException {
        api.deletedPods.add("one");

        assertThat(take("one", Start.RESTART)).isEqualTo(new LockResult.Waiting("its pod has been deleted"));
    }

    @Test
    void nobodyTakesALockThatWasRestoredAsFree() throws IOException {
        take("one", Start.BEFORE_CLAIM);
        locks.release("one", Outcome.STOPPED);
        api.create(LOCK, api.get(LOCK));

        assertThat(take("two", Start.BEFORE_CLAIM)).isInstanceOf(LockResult.Waiting.class);
    }

    @Test
    void theCheckKillsAProgramWhoseLockNamesAnotherPod() throws IOException {
        take("one", Start.BEFORE_CLAIM);
        locks.check();
        assertThat(killed).isEmpty();

        api.create(LOCK, api.get(LOCK).with(Field.POD_UID, "earlier"));
        locks.check();

        assertThat(killed).containsExactly("one");
    }

    @Test
    void aRunningHolderTakesBackALockThatWasDeletedOrRestored() throws IOException {
        take("one", Start.BEFORE_CLAIM);
        for (LeaseRecord lost : List.of(api.get(LOCK), LeaseRecord.placeholder(0, Duration.ofSeconds(10), now))) {
            api.create(LOCK, lost);
            locks.check();

            assertThat(LockRecords.names(api.get(LOCK), "one", EPOCH.lease())).isTrue();
            assertThat(api.get(LOCK).isRestored()).isFalse();
        }
        assertThat(killed).isEmpty();
    }

    @Test
    void aLockIsRewrittenLongBeforeAnOlderLeaderWouldLetItExpire() throws IOException {
        take("one", Start.BEFORE_CLAIM);
        LeaseRecord taken = api.get(LOCK);
        now = now.plusSeconds(3600);
        locks.check();
        assertThat(api.get(LOCK)).isEqualTo(taken);

        now = now.plus(taken.duration().dividedBy(2));
        locks.check();

        assertThat(api.get(LOCK).time(Field.RENEWED)).isEqualTo(now);
        assertThat(api.get(LOCK).epoch()).isEqualTo(taken.epoch());
    }

    @Test
    void aPlaceholderOrARestoredCopyOfAServersLeaseEndsNoEpoch() {
        LeaseRecord freed = LeaseRecord.fresh().with(Field.EPOCH, "1").with(Field.RELEASED, "1");

        assertThat(EPOCH.isOver(freed)).isTrue();
        assertThat(EPOCH.isOver(freed.with(Field.RECORDED_UID, "another"))).isFalse();
        assertThat(EPOCH.isOver(LeaseRecord.placeholder(7, Duration.ofSeconds(10), now))).isFalse();
    }

    private LockResult take(String pod, Start start) throws IOException {
        return locks.take(request(pod), EPOCH, start);
    }

    private static LockRequest request(String pod) {
        return new LockRequest("default", LOCK, pod, pod, "a", "run-1");
    }

    private void expire() {
        assertThat(api.write(LOCK, LockRecords.expired(api.get(LOCK), LeaseRecord.fresh(), now))).isTrue();
    }
}
