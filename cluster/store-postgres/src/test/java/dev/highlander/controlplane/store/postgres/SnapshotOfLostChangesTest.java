package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.timeline.Root;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a restore or a failover to a lagging standby, a server is ahead of the log until it notices. */
@Tag("integration")
class SnapshotOfLostChangesTest {
    private static final Revision LAST = new Revision(2);

    private final Server server = Server.shared();
    private final String database = server.database();
    private final SnapshotTable snapshots = new SnapshotTable(new LogDatabase(server.config(database).build()));

    @BeforeEach
    void write() throws Exception {
        try (Store store = server.open(database)) {
            add(store, key("default", "kept"));
            add(store, key("default", "lost"));
        }
    }

    @Test
    void snapshotOfLostChangesIsNotStarted() throws SQLException {
        Position ahead = lastPosition();
        loseTheLastChange();

        assertThat(begin(ahead)).isPresent();
        assertThat(server.query(database, "select count(*) from highlander_snapshots")).containsExactly("0");
    }

    @Test
    void snapshotIsAbandonedWhenChangesAreLost() throws SQLException {
        assertThat(begin(lastPosition())).isEmpty();
        loseTheLastChange();

        try (Connection connection = server.connect(database)) {
            assertThat(snapshots.write(call -> call.on(connection),
                    new Root(LAST, Root.EMPTY.tree(), 0), () -> false)).isEqualTo(-1);
        }
        try (Store store = server.open(database)) {
            assertThat(store.view().get(key("default", "kept"))).isNotNull();
        }
    }

    private Position lastPosition() {
        return new Position(LAST,
                UUID.fromString(
                        server.query(database, "select batch from highlander_log where revision = 2").getFirst()));
    }

    private void loseTheLastChange() {
        server.execute(database, "delete from highlander_log where revision = 2");
    }

    private OptionalLong begin(Position position) throws SQLException {
        try (Connection connection = server.connect(database)) {
            return snapshots.begin(connection, position, 0);
        }
    }
}
