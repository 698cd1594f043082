package dev.highlander.controlplane.store.postgres;

import dev.highlander.postgres.Migrations;
import dev.highlander.postgres.SynchronousStandby;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the store's tables and functions if they are missing. */
final class Schema {
    private static final Logger LOG = LoggerFactory.getLogger(Schema.class);
    private static final Duration MIGRATION_TIMEOUT = Duration.ofMinutes(2);
    static final String HISTORY = "highlander_store_history";
    private static final Migrations MIGRATIONS = new Migrations(Schema.class, HISTORY, "V1__log.sql");

    /** The functions that this version calls. Those added by newer versions are ignored. */
    private static final List<String> FUNCTIONS = List.of(
            "highlander_append_1(bigint, uuid, uuid, smallint, bigint[], integer[], bytea, text, text, bigint, uuid, bigint[])",
            "highlander_tail_1(bigint, bigint)", "highlander_leap_1(bigint, text, boolean)", "highlander_place_1()",
            "highlander_begin_snapshot_1(bigint, uuid, smallint, bigint)", "highlander_forget_1(integer)");

    private Schema() {}

    /**
     * Runs the migrations if the schema is incomplete. If several servers start at once, only one migrates. A complete
     * schema needs no DDL privileges.
     */
    static void ensure(LogDatabase database) throws SQLException {
        try (Connection connection = database.connect()) {
            if (exists(database, connection)) {
                return;
            }
            // If the synchronous standby is down, the migration's commit would add one more blocked backend.
            SynchronousStandby.requireNoneWaiting(connection, database.config().answerTimeout());
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(MIGRATION_TIMEOUT.toMillis()));
            // Use a transaction-level lock: a pooler could pass a session-level one on to another client.
            connection.setAutoCommit(false);
            try (PreparedStatement statement = connection
                    .prepareStatement(
                            "select pg_advisory_xact_lock(hashtext('highlander_store_migration'), hashtext(?))")) {
                statement.setString(1, database.schema());
                statement.execute();
            }
            int count = isComplete(database, connection) ? 0 : MIGRATIONS.apply(connection, database.schema());
            connection.commit();
            if (count > 0) {
                LOG.info("store=postgres database={} schema={} event=migrated migrations={}", database.config(),
                        database.schema(), count);
            }
        }
    }

    /** Chooses the schema, and tells whether the store has been set up there. Changes nothing. */
    static boolean exists(LogDatabase database, Connection connection) throws SQLException {
        database.chooseSchema(connection);
        return isComplete(database, connection);
    }

    private static boolean isComplete(LogDatabase database, Connection connection) throws SQLException {
        try (PreparedStatement statement = connection
                .prepareStatement("select bool_and(to_regprocedure(f) is not null) from unnest(?) as f")) {
            statement.setArray(1,
                    connection.createArrayOf("text", FUNCTIONS.stream().map(database::qualified).toArray()));
            try (ResultSet result = statement.executeQuery()) {
                return result.next() && result.getBoolean(1);
            }
        }
    }
}
