package dev.highlander.guard.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.GuardLease.Result;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.StoreGuardLease;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LockLeaseTest {
    private static final Duration TTL = Duration.ofSeconds(15);

    private final ManualTime time = new ManualTime();
    private final InstantSource clock = () -> Instant.parse("2026-01-01T00:00:00Z").plusNanos(time.nanos());
    private final InProcessLeaseStore store = new InProcessLeaseStore(time);
    private final LeaseObject object = new MemoryObject();

    enum Kind {
        STORE, KUBERNETES
    }

    @ParameterizedTest
    @EnumSource
    void onlyANameWithoutARecordIsInitialized(Kind kind) throws IOException {
        assertThat(lease(kind, "admin").initialize()).isTrue();
        assertThat(lease(kind, "a").hold("a", true)).isInstanceOf(Result.Held.class);

        assertThat(lease(kind, "admin").initialize()).isFalse();
        assertThat(lease(kind, "b").hold("b", true)).isInstanceOf(Result.Denied.class);
    }

    @ParameterizedTest
    @EnumSource
    void initializingDoesNotCutAFirstWaitShort(Kind kind) throws IOException {
        assertThat(lease(kind, "a").hold("a", true)).isInstanceOf(Result.Denied.class);

        assertThat(lease(kind, "admin").initialize()).isFalse();
        assertThat(lease(kind, "b").hold("b", true)).isInstanceOf(Result.Denied.class);
    }

    @ParameterizedTest
    @EnumSource
    void anExtendedLeaseOutlastsItsHoldersSilenceUntilItIsReleased(Kind kind) throws IOException {
        LockLease holder = extendedHolder(kind);
        GuardLease waiter = lease(kind, "b");

        assertThat(waiter.hold("b", true)).isInstanceOf(Result.Denied.class);
        time.pass(Duration.ofHours(23));
        assertThat(waiter.hold("b", true)).isInstanceOf(Result.Denied.class);
        assertThat(holder.blocksOthers()).isTrue();

        holder.release("a", false, Duration.ZERO);
        assertThat(holder.blocksOthers()).isFalse();
        assertThat(waiter.hold("b", true)).isInstanceOf(Result.Held.class);
    }

    @ParameterizedTest
    @EnumSource
    void theUsualTtlReturnsWithTheNextRenewal(Kind kind) throws IOException {
        LockLease holder = extendedHolder(kind);
        Result before = holder.hold("a", false);
        holder.extend(false);
        assertThat(holder.hold("a", false)).as("the same epoch").isEqualTo(before);
        assertThat(holder.hold("a", false)).isEqualTo(before);
        assertThat(holder.blocksOthers()).isFalse();

        assertThat(lease(kind, "admin").releaseIfLongerThan(Duration.ofHours(1))).isFalse();

        GuardLease waiter = lease(kind, "b");
        assertThat(waiter.hold("b", true)).isInstanceOf(Result.Denied.class);
        time.pass(TTL.plusSeconds(1));
        assertThat(waiter.hold("b", true)).isInstanceOf(Result.Held.class);
    }

    @ParameterizedTest
    @EnumSource
    void anExtendedLeaseOfADeadHolderCanBeFreed(Kind kind) throws IOException {
        LockLease _ = extendedHolder(kind);
        GuardLease waiter = lease(kind, "b");
        assertThat(waiter.hold("b", true)).isInstanceOf(Result.Denied.class);

        assertThat(lease(kind, "admin").releaseIfLongerThan(Duration.ofHours(1))).isTrue();
        assertThat(waiter.hold("b", true)).isInstanceOf(Result.Held.class);
    }

    @ParameterizedTest
    @EnumSource
    void aSuspendedLockDoesNotAcquire(Kind kind) throws IOException {
        assertThat(lease(kind, "admin").initialize()).isTrue();

        assertThat(new LockLease(lease(kind, "a"), TTL, () -> true).hold("a", true)).isInstanceOf(Result.Denied.class);
        assertThat(lease(kind, "b").hold("b", true)).isInstanceOf(Result.Held.class);
    }

    private LockLease extendedHolder(Kind kind) throws IOException {
        assertThat(lease(kind, "admin").initialize()).isTrue();
        LockLease holder = new LockLease(lease(kind, "a"), TTL, () -> false);
        assertThat(holder.hold("a", true)).isInstanceOf(Result.Held.class);
        holder.extend(true);
        assertThat(holder.changed()).isTrue();
        assertThat(holder.hold("a", false)).isInstanceOf(Result.Held.class);
        return holder;
    }

    private GuardLease lease(Kind kind, String holder) {
        return switch (kind) {
            case STORE -> new StoreGuardLease(store, LeaseName.of("job"), holder, TTL, time, clock);
            case KUBERNETES ->
                new KubernetesGuardLease(object, new LeaseRecord.Candidate(holder, "", "", TTL), "", time, clock);
        };
    }

    private static final class MemoryObject implements LeaseObject {
        private Optional<LeaseRecord> stored = Optional.empty();
        private int version;

        @Override
        public Optional<LeaseRecord> read() {
            return stored;
        }

        @Override
        public Optional<LeaseRecord> write(LeaseRecord record) {
            if (!record.version().equals(stored.map(LeaseRecord::version).orElse(""))) {
                return Optional.empty();
            }
            stored = Optional.of(new LeaseRecord(Integer.toString(++version), record.fields()));
            return stored;
        }

        @Override
        public Optional<String> announcedVersion() {
            return Optional.empty();
        }
    }
}
