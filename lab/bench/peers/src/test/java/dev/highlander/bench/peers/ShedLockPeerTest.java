package dev.highlander.bench.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.bench.election.ContenderOptions;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.ownership.LeaseName;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testsupport.server.PostgresServer;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ShedLockPeerTest {
    private static final Duration TTL = Duration.ofMinutes(3);

    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.emptyDatabase();
    private final ManualTime time = new ManualTime();

    @Test
    void aFormerHolderCannotExtendTheLockOfItsSuccessorOnTheSameHost() throws Exception {
        try (ShedLockPeer former = contender("a"); ShedLockPeer successor = contender("b")) {
            former.connect();
            former.acquire();
            server.execute(database, "update shedlock set lock_until = '2000-01-01'");
            successor.acquire();

            time.advance(TTL.dividedBy(3));

            assertThat(former.leads()).isFalse();
            assertThat(successor.leads()).isTrue();
        }
    }

    private ShedLockPeer contender(String name) {
        return new ShedLockPeer(new StoreAddress.Postgres(server.jdbcUrl(database)),
                new ContenderOptions(LeaseName.of("speed"), name, TTL, 1, false, Duration.ofMillis(5), Duration.ZERO,
                        0),
                time, InstantSource.system());
    }
}
