package dev.highlander.ownership.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Highlander;
import dev.highlander.ownership.LeaseLock;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class EphemeralRowsTest {
    private final Server server = Server.shared();
    private final String database = server.database();

    @Test
    void anUnusedRecordIsDeletedAndItsEpochStillGrows() throws Exception {
        Epoch first = lock("order/1.ephemeral");
        assertThat(lock("order/1.ephemeral")).isEqualTo(first.next());
        lock("plain");
        server.execute(database, "update leader_locks set expires_at = expires_at - interval '11 minutes'");

        lock("order/2.ephemeral");

        for (String table : List.of("leader_locks", "leader_epochs")) {
            assertThat(server.query(database, "select key from " + table))
                    .containsExactlyInAnyOrder("shop:highlander-probe", "shop:plain", "shop:order/2.ephemeral");
        }
        assertThat(lock("order/1.ephemeral")).isGreaterThan(first.next());
    }

    private Epoch lock(String name) throws InterruptedException {
        try (Highlander highlander = Highlander.connect(server.url(database), "shop:");
                LeaseLock lock = highlander.tryLock(name).orElseThrow()) {
            return lock.ownership().epoch();
        }
    }
}
