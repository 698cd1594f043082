package dev.highlander.workloads.guard.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.host.HostProgram;
import dev.highlander.host.ProgramLock;
import dev.highlander.testkit.ManualTime;
import dev.highlander.workloads.guard.lease.LeaseView.State;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader follows one lock, and the Lease of the server that it names. There are no witnesses. */
class LockFollowerTest {
    private static final Duration LEASE = Duration.ofSeconds(15);
    private static final ServerEpoch EPOCH = new ServerEpoch("server.a.1f-15000-0", 3);
    private static final String LOCK = "default/web";
    private static final LeaseRecord SERVER = new LeaseRecord("", Map.of(Field.HOLDER, "a", Field.EPOCH, "3"))
            .lasting(LEASE);

    private final ManualTime time = new ManualTime();
    private final long termStart = time.nanos();
    private final Map<String, LeaseWatch.Seen> leases = new HashMap<>();
    private final WatchedLeases watch = new WatchedLeases(name -> Optional.ofNullable(leases.get(name)), time);
    private final ServerLeaseFollowers servers = new ServerLeaseFollowers(leases, () -> this.listed, watch,
            name -> new LeaseFollower(ServerEpoch.NAMESPACE, name,
                    each -> new Stored(ServerEpoch.NAMESPACE + "/" + each),
                    watch, (_, _, _) -> Map.of(), termStart, time),
            (name, record) -> !this.writesFail
                    && new Stored(ServerEpoch.NAMESPACE + "/" + name).write(record).isPresent(),
            time.clock());
    private final LockFollower follower = new LockFollower("default", "web", new Stored(LOCK), watch, servers, time);
    private final Pod pod = new PodBuilder().withNewMetadata().withName("web-1").withUid("uid").endMetadata()
            .withNewSpec()
            .withNodeSelector(Map.of(HostProgram.NODE_LABEL, "true", HostProgram.LEASE_NODE_LABEL, "true"))
            .addNewContainer().endContainer().endSpec().build();
    private boolean writesFail;
    private boolean listed = true;
    private int version;

    LockFollowerTest() {
        new ProgramLock("web", LEASE, Duration.ZERO, "").applyTo(pod.getSpec());
        store(EPOCH.qualifiedName(), SERVER);
        store(LOCK, LockRecords.taken(LeaseRecord.fresh(), new LeaseRecord.Candidate("web-1", "uid", "a", LEASE), EPOCH,
                Instant.EPOCH));
    }

    @Test
    void aLockThatNobodyRenewsIsHeldAsLongAsItsServersLeaseIsRenewed() {
        for (int i = 0; i < 100; i++) {
            store(EPOCH.qualifiedName(), SERVER.with(Field.RENEWED, time.clock().instant().toString()));
            assertThat(after(2)).isEqualTo(State.HELD);
        }
        assertThat(after(12)).isEqualTo(State.SILENT);
        assertThat(after(4)).isEqualTo(State.EXPIRED);
    }

    @Test
    void aLockExpiresOnlyOnceTheEndOfTheEpochIsStored() {
        writesFail = true;
        assertThat(after(60)).isEqualTo(State.SILENT);

        writesFail = false;
        assertThat(after(2)).isEqualTo(State.EXPIRED);
    }

    @Test
    void aLaterEpochOfTheServerEndsTheLocksOfTheEarlierOne() {
        store(EPOCH.qualifiedName(), SERVER.with(Field.EPOCH, "4"));

        assertThat(after(1)).isEqualTo(State.EXPIRED);
    }

    @Test
    void aDeletedLeaseOfAServerIsWaitedFor() {
        leases.remove(EPOCH.qualifiedName());

        assertThat(after(14)).isNotEqualTo(State.EXPIRED);
        assertThat(after(6)).isEqualTo(State.EXPIRED);
    }

    @Test
    void aDeletedLockWaitsUntilItsHolderMustHaveNoticed() {
        leases.remove(LOCK);
        LeaseView missing = read();
        assertThat(missing.state()).isEqualTo(State.MISSING);
        store(LOCK, missing.record());

        assertThat(after(LockRecords.CHECK_LIMIT.plus(LEASE).toSeconds())).isEqualTo(State.AWAITING_WITNESSES);
        assertThat(after(1)).isEqualTo(State.EXPIRED);
    }

    @Test
    void aLockThatWasRestoredAsFreeWaitsForALease() {
        store(LOCK, LeaseRecord.fresh().with(Field.RECORDED_UID, "another"));

        assertThat(after(LEASE.toSeconds())).isEqualTo(State.HELD);
        assertThat(after(1)).isEqualTo(State.EXPIRED);
    }

    @ParameterizedTest
    @CsvSource({"kube-system/witnessed.server.b.2f-15000-300000, true, 300", "default/witnessed.web, true, 300",
        "default/witnessed.other, false, 300", "default/witnessed.other-15000-300000, true, 15",
        "kube-system/witnessed.server.b.2f-15000-60000, true, 15"})
    void aRestoredLockWaitsForTheOutageToleranceIfWitnessesMayExtendItsHoldersLease(String marker, boolean listed,
            int seconds) {
        pod.getSpec().getContainers().getFirst().getEnv().clear();
        new ProgramLock("web", LEASE, Duration.ofMinutes(5), "").applyTo(pod.getSpec());
        this.listed = listed;
        store(marker, LeaseRecord.fresh());
        store(LOCK, LeaseRecord.fresh().with(Field.RECORDED_UID, "another"));

        assertThat(after(seconds)).isNotEqualTo(State.EXPIRED);
        assertThat(after(1)).isEqualTo(State.EXPIRED);
    }

    @Test
    void aDeletedLockThatAnOperatorForcesStillWaitsForALease() {
        leases.remove(LOCK);
        LeaseRecord placeholder = store(LOCK, read().record());
        assertThat(after(LEASE.toSeconds() + 1)).isEqualTo(State.AWAITING_WITNESSES);

        store(LOCK, placeholder.with(Field.FORCE_FAILOVER, Long.toString(placeholder.epoch())));

        assertThat(after(LEASE.toSeconds())).isEqualTo(State.AWAITING_WITNESSES);
        assertThat(after(1)).isEqualTo(State.EXPIRED);
    }

    @Test
    void theServerOfARunGetsTimeToReportItsResultAfterAnOutage() {
        pod.getSpec().getContainers().getFirst().getEnv()
                .add(new EnvVar("HIGHLANDER_HOST_MODE", HostProgram.Mode.EXCLUSIVE_RUN.name(), null));
        store(EPOCH.qualifiedName(), SERVER.with(Field.EPOCH, "4"));

        assertThat(after(Timings.RECOVERY.toSeconds() - 1)).isEqualTo(State.SILENT);
        assertThat(after(1)).isEqualTo(State.EXPIRED);
    }

    @Test
    void aLockIsReadAgainWhenItsServerFallsSilentButNotAtEachRenewal() {
        List<String> changed = new ArrayList<>();
        after(1);
        servers.feed(_ -> {}, changed::add);

        store(EPOCH.qualifiedName(), SERVER.with(Field.RENEWED, time.clock().instant().toString()));
        assertThat(after(2)).isEqualTo(State.HELD);
        assertThat(changed).isEmpty();

        assertThat(after(12)).isEqualTo(State.SILENT);
        assertThat(changed).containsOnly(LOCK);
    }

    @ParameterizedTest
    @CsvSource({"3, '', true", "4, '', false", "3, maintenance, false"})
    void aServerIsAskedToHandOverOnlyTheLocksEpochAndNoPausedProgram(String epoch, String pause, boolean asked) {
        LeaseRecord lock = read().record();
        store("default/neighbour", lock.with(Field.PAUSED, pause));
        store(EPOCH.qualifiedName(), SERVER.with(Field.EPOCH, epoch));

        servers.askToHandOver(lock);

        assertThat(new Stored(EPOCH.qualifiedName()).read().orElseThrow().get(Field.SWITCHOVER))
                .isEqualTo(asked ? LeaseRecord.ANYBODY : "");
    }

    /** Reads both Leases once a second, and returns the lock's last state. */
    private State after(long seconds) {
        State state = State.HELD;
        for (int i = 0; i < seconds; i++) {
            time.advance(Duration.ofSeconds(1));
            servers.reconcile(EPOCH.lease());
            state = read().state();
        }
        return state;
    }

    private LeaseView read() {
        return follower.read(List.of(pod), time.clock().instant()).orElseThrow().view();
    }

    private LeaseRecord store(String name, LeaseRecord record) {
        LeaseRecord stored = new LeaseRecord(Integer.toString(++version), record.fields());
        leases.put(name, new LeaseWatch.Seen(stored, time.nanos()));
        return stored;
    }

    private final class Stored implements LeaseObject {
        private final String name;

        Stored(String name) {
            this.name = name;
        }

        @Override
        public Optional<LeaseRecord> read() {
            return watch.latest(name).map(LeaseWatch.Seen::record);
        }

        @Override
        public Optional<LeaseRecord> write(LeaseRecord record) {
            return Optional.of(store(name, record));
        }
    }
}
