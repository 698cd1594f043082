package dev.highlander.guard.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.lease.GuardLease.Outcome;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.server.ServerGuard.Epoch;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With real threads and files, and no gate. */
class ServerGuardTest {
    private static final Duration LEASE = Duration.ofSeconds(6);

    private final FakeLeases api = new FakeLeases();
    private final List<String> killed = new CopyOnWriteArrayList<>();
    private final SystemTime time = new SystemTime("test");
    private final Path directory;
    private ServerGuard guard;

    ServerGuardTest(@TempDir Path folder) throws IOException {
        directory = folder.resolve("server");
        api.create("lock", LeaseRecord.fresh());
        guard = open();
    }

    @AfterEach
    void close() throws IOException {
        guard.close();
        time.close();
    }

    @Test
    void theNextProcessGoesOnWithTheEpochOfAServerThatHasALock() throws IOException {
        Epoch epoch = takeLock();
        guard.close();
        assertThat(epoch.name().isOver(leaseOf(epoch))).isFalse();

        guard = open();

        assertThat(awaitEpoch()).isEqualTo(epoch);
        assertThat(guard.pods()).containsExactly("pod");
    }

    @Test
    void aServerWithoutLocksReleasesItsLeaseAndNeverUsesItAgain() throws IOException {
        Epoch epoch = takeLock();
        guard.release("pod", Outcome.STOPPED);
        guard.close();
        assertThat(epoch.name().isOver(leaseOf(epoch))).isTrue();

        guard = open();

        assertThat(awaitEpoch().name().lease()).isNotEqualTo(epoch.name().lease());
    }

    @Test
    void anEpochThatAGateHasEndedIsFollowedByAHigherOne() throws IOException {
        Epoch ended = awaitEpoch();
        Files.createFile(ended.directory().resolve("ended"));

        Epoch next = awaitEpoch();

        assertThat(next.name().number()).isGreaterThan(ended.name().number());
        assertThat(next.directory()).isNotEqualTo(ended.directory());
    }

    @Test
    void aRestoredLeaseIsRenewedOnlyAfterTheLocksWereChecked() throws IOException {
        Epoch epoch = takeLock();
        api.create("lock", api.get("lock").with(Field.POD_UID, "earlier"));
        api.create(epoch.name().lease(), leaseOf(epoch));
        assertThat(leaseOf(epoch).isRestored()).isTrue();

        await().until(() -> !leaseOf(epoch).isRestored());

        assertThat(killed).contains("pod");
    }

    private ServerGuard open() throws IOException {
        return new ServerGuard(directory, () -> "a", api, killed::add, time, InstantSource.system(), _ -> {});
    }

    private Epoch takeLock() throws IOException {
        Epoch epoch = awaitEpoch();
        assertThat(guard.take(new LockRequest("default", "lock", "pod", "pod", "a", ""), epoch,
                ServerGuard.Start.BEFORE_CLAIM))
                .isInstanceOf(LockResult.Taken.class);
        return epoch;
    }

    private Epoch awaitEpoch() {
        return await().until(() -> guard.epoch(LEASE, Duration.ofMinutes(10)), Optional::isPresent).orElseThrow();
    }

    private LeaseRecord leaseOf(Epoch epoch) {
        return api.get(epoch.name().lease());
    }
}
