package dev.highlander.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.time.SystemTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

class HighlanderTest {
    @Test
    void electionsLocksAndRunsNeedNoSettings() throws Exception {
        try (Highlander highlander = Highlander.connect("memory:")) {
            assertThat(highlander.isLeader("service")).isFalse();
            assertThat(highlander.awaitLeadership("service").holder().name())
                    .startsWith(ProcessHandle.current().pid() + "@");
            assertThat(highlander.isLeader("service")).isTrue();
            try (LeaseLock ignored = highlander.tryLock("lock").orElseThrow()) {
                assertThat(highlander.tryRun("lock", ownership -> {})).isFalse();
            }
            assertThat(highlander.tryRun("lock", ownership -> {})).isTrue();
            assertThat(highlander.runOnce("job", Instant.ofEpochSecond(1), ownership -> {})).isEqualTo(RunOutcome.RAN);
        }
    }

    @Test
    void closingReleasesAlsoOnAnInterruptedThread() throws Exception {
        try (SystemTime time = new SystemTime("test-time")) {
            LeaseStore store = new InProcessLeaseStore(time);
            Highlander highlander = Highlander.builder().holder("ann").open(own -> new Wire(store, own));
            highlander.awaitLeadership("service");
            Thread.currentThread().interrupt();

            highlander.close();

            assertThat(Thread.interrupted()).isTrue();
            assertThat(store.read(LeaseName.of("service")).toCompletableFuture().get().isFree()).isTrue();
        }
    }

    @Test
    void aPasswordAfterAWrongSeparatorIsRefusedAndNotShown() {
        for (String parameters : List.of(";password=secret", "&password=secret", "?user=app;password=secret",
                "?user=app?password=secret")) {
            assertThatThrownBy(() -> Highlander.connect("jdbc:postgresql://127.0.0.1/shop" + parameters))
                    .hasMessageContaining("wrong separator").hasMessageNotContaining("secret");
        }
    }

    @Test
    void aMissingModuleIsNamedAndThePasswordIsNot() {
        assertThatThrownBy(() -> Highlander.connect("redis://app:secret@127.0.0.1:1"))
                .hasMessageContaining("for 'redis://'").hasMessageContaining("highlander-ownership-redis")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> Highlander.connect("secret:x@127.0.0.1")).hasMessageContaining("no scheme")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> Highlander.connect(new PGSimpleDataSource()))
                .hasMessageContaining("no store on the class path for PostgreSQL");
        assertThatThrownBy(() -> Highlander.builder().ttl(Duration.ofMillis(100)).connect("memory:"))
                .hasMessageStartingWith("ttl: 100ms, expected 500ms");
    }
}
