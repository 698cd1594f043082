package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.GuardLease.Outcome;
import dev.highlander.guard.lease.GuardLease.Result;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a pod's fate changes about its Lease. */
class PodLeaseTest implements LeaseObject, PodLease.Pod, TimeSource {
    private LeaseRecord stored = new LeaseRecord("1", LeaseRecord.fresh().fields());
    private boolean deleted;
    private boolean otherHook;
    private long nanos;
    private final GuardLease lease = lease("first", "job-1");

    @Test
    void aPodThatIsBeingDeletedDoesNotTakeTheLease() throws IOException {
        deleted = true;
        assertThat(lease.hold("gate", true)).isInstanceOf(Result.Denied.class);
        assertThat(stored.isFree()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void inASwitchoverTheGateStopsTheProgramOnlyIfTheKubeletWillNot(boolean podIsDeleted) throws IOException {
        assertThat(lease.hold("gate", true)).isEqualTo(new Result.Held(1, false));
        assertThat(write(stored.with(Field.SWITCHOVER, LeaseRecord.ANYBODY))).isPresent();
        assertThat(lease.hold("gate", false)).isEqualTo(new Result.Held(1, false));

        deleted = podIsDeleted;
        nanos += Duration.ofSeconds(2).toNanos();
        assertThat(lease.changed()).isTrue();
        assertThat(lease.hold("gate", false)).isEqualTo(new Result.Held(1, !podIsDeleted));
        assertThat(lease.changed()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false, false, job-1", "true, false, job-1", "false, true, job-1", "true, true, ''"})
    void anExitThatAnotherHookMayHaveCausedIsNoCompletion(boolean podIsDeleted, boolean hasOtherHook, String completed)
            throws IOException {
        assertThat(lease.hold("gate", true)).isInstanceOf(Result.Held.class);
        deleted = podIsDeleted;
        otherHook = hasOtherHook;
        lease.release("gate", Outcome.COMPLETED, Duration.ZERO);
        assertThat(stored.get(Field.COMPLETED)).isEqualTo(completed);
    }

    @Test
    void aCompletionCountsAfterTheLeaseHasExpiredAndOnlyForItsJob() throws IOException {
        assertThat(lease.hold("gate", true)).isInstanceOf(Result.Held.class);
        assertThat(write(stored.expired(Instant.EPOCH))).isPresent();
        lease.release("gate", Outcome.COMPLETED, Duration.ZERO);

        assertThat(stored.get(Field.LOST_POD_UID)).isEmpty();
        assertThat(lease("replacement", "job-1").hold("other", true)).isInstanceOfSatisfying(Result.Denied.class,
                denial -> assertThat(denial.completed()).isTrue());
        assertThat(lease("next", "job-2").hold("another", true)).isEqualTo(new Result.Held(2, false));
    }

    private GuardLease lease(String pod, String job) {
        return new PodLease(new KubernetesGuardLease(this,
                new LeaseRecord.Candidate(pod, pod + "-uid", "node", Duration.ofSeconds(15)), job, () -> !deleted, this,
                () -> Instant.EPOCH), this, this);
    }

    @Override
    public Optional<LeaseRecord> read() {
        return Optional.of(stored);
    }

    @Override
    public Optional<LeaseRecord> write(LeaseRecord next) {
        if (!next.version().equals(stored.version())) {
            return Optional.empty();
        }
        stored = new LeaseRecord(stored.version() + "+", next.fields());
        return read();
    }

    @Override
    public boolean isDeleted() {
        return deleted;
    }

    @Override
    public boolean hasOtherPreStopHook() {
        return otherHook;
    }

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        throw new AssertionError("a lease sets no timer");
    }
}
