package dev.highlander.shedlock;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseTable;
import dev.highlander.ownership.time.ManualTime;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HighlanderLockProviderTest {
    private final ManualTime time = new ManualTime();
    private final LeaseTable table = new LeaseTable();
    private final InProcessLeaseStore store = new InProcessLeaseStore(time, table);
    private final HighlanderLockProvider ann = new HighlanderLockProvider(store, "ann");
    private final HighlanderLockProvider bob = new HighlanderLockProvider(store, "bob");

    @BeforeEach
    void stopTheClock() {
        ClockProvider.setClock(Clock.fixed(Instant.parse("2026-03-01T12:00:00Z"), ZoneOffset.UTC));
    }

    @AfterEach
    void restoreTheClock() {
        ClockProvider.setClock(Clock.systemUTC());
    }

    @Test
    void aLockExcludesEverybodyUntilItIsUnlockedAndTheNextHasAHigherEpoch() {
        SimpleLock lock = lock(ann, "job", 60, 0).orElseThrow();
        assertThat(ann.epoch("job")).isEqualTo(new Epoch(1));
        assertThat(lock(bob, "job", 60, 0)).isEmpty();
        assertThat(lock(ann, "job", 60, 0)).isEmpty();

        lock.unlock();

        assertThatThrownBy(() -> ann.epoch("job")).hasMessageContaining("lock 'job' is not held");
        assertThat(lock(bob, "job", 60, 0)).isPresent();
        assertThat(bob.epoch("job")).isEqualTo(new Epoch(2));
    }

    @Test
    void aLockEndsAfterLockAtMostForAndALateUnlockLeavesTheSuccessorAlone() {
        SimpleLock late = lock(ann, "job", 60, 0).orElseThrow();
        pass(59);
        assertThat(lock(bob, "job", 60, 0)).isEmpty();
        pass(1);
        assertThat(lock(bob, "job", 60, 0)).isPresent();

        late.unlock();

        assertThat(lock(ann, "job", 60, 0)).isEmpty();
    }

    @Test
    void lockAtLeastForCountsFromTheLockingAndAlsoExcludesTheLastHolder() {
        SimpleLock lock = lock(ann, "job", 60, 10).orElseThrow();
        pass(4);
        lock.unlock();

        pass(5);
        assertThat(lock(ann, "job", 60, 0)).isEmpty();
        assertThat(lock(bob, "job", 60, 0)).isEmpty();
        pass(1);
        assertThat(lock(bob, "job", 60, 0)).isPresent();
    }

    @Test
    void aLockCanBeExtendedUntilItExpires() {
        SimpleLock lock = lock(ann, "job", 10, 0).orElseThrow();
        pass(9);
        SimpleLock extended = lock.extend(ofSeconds(10), ofSeconds(0)).orElseThrow();
        pass(9);
        assertThat(lock(bob, "job", 60, 0)).isEmpty();
        assertThat(ann.epoch("job")).isEqualTo(new Epoch(1));

        pass(1);
        assertThat(extended.extend(ofSeconds(10), ofSeconds(0))).isEmpty();
    }

    @Test
    void anyNameIsALockOfItsOwn() {
        for (String name : new String[]{"send mail", "send:20mail", "send_mail", "Größe#1", " ", "鍵".repeat(64),
            "鍵".repeat(63) + "錠", "😀".repeat(64), "a".repeat(300)}) {
            assertThat(lock(ann, name, 60, 0)).as(name).isPresent();
            assertThat(lock(bob, name, 60, 0)).as(name).isEmpty();
        }
    }

    @Test
    void anInterruptedThreadUnlocksAndStaysInterrupted() {
        SimpleLock lock = lock(ann, "job", 60, 0).orElseThrow();
        Thread.currentThread().interrupt();

        lock.unlock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(lock(bob, "job", 60, 0)).isPresent();
    }

    @Test
    void aStoreThatFailsIsAnErrorAndNoSkip() {
        store.close();

        assertThatThrownBy(() -> lock(ann, "job", 60, 0)).isInstanceOf(LockException.class)
                .hasMessageContaining("shedlock/job").hasMessageContaining("closed");
    }

    @Test
    void afterTheStoreLosesItsDataAForgottenHolderIsWaitedOutAndTheEpochGrows() {
        lock(ann, "job", 60, 0).orElseThrow().unlock();
        assertThat(lock(ann, "job", 60, 0)).isPresent();
        assertThat(lock(bob, "job", 60, 0)).isEmpty();
        loseData();

        assertThat(lock(bob, "job", 60, 0)).isEmpty();
        pass(59);
        assertThat(lock(new HighlanderLockProvider(store, "new"), "job", 60, 0)).isEmpty();
        pass(1);
        assertThat(lock(bob, "job", 60, 0)).isPresent();
        assertThat(bob.epoch("job")).isGreaterThan(new Epoch(2));
    }

    @Test
    void aLockThatWasFreeWhenTheStoreLostItIsTakenAtOnceWithAHigherEpoch() {
        lock(ann, "job", 60, 0).orElseThrow().unlock();
        loseData();

        assertThat(lock(ann, "job", 60, 0)).isPresent();
        assertThat(ann.epoch("job")).isEqualTo(new Epoch(2));
    }

    private void loseData() {
        table.restore(new LeaseTable.Entry(LockNames.leaseOf("job"), Epoch.NONE, null, false, null, ofSeconds(0)),
                time.nanos());
    }

    private static Optional<SimpleLock> lock(HighlanderLockProvider provider, String name, int atMost, int atLeast) {
        return provider.lock(new LockConfiguration(ClockProvider.now(), name, ofSeconds(atMost), ofSeconds(atLeast)));
    }

    private void pass(int seconds) {
        time.pass(ofSeconds(seconds));
        ClockProvider.setClock(Clock.fixed(ClockProvider.now().plusSeconds(seconds), ZoneOffset.UTC));
    }
}
