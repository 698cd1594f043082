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

/** Sees to it that the tables and functions of the log are there. */
final class Schema {
    private static final Logger LOG = LoggerFactory.getLogger(Schema.class);
    private static final Duration LONGEST_MIGRATION = Duration.ofMinutes(2);
    static final String HISTORY = "highlander_store_history";
    private static final Migrations MIGRATIONS = new Migrations(Schema.class, HISTORY, "V1__log.sql");

    /** What this version calls. A newer one may have added its own, which does no harm. */
    private static final List<String> FUNCTIONS = List.of(
            "highlander_append_1(bigint, uuid, uuid, smallint, bigint[], integer[], bytea, text, text, bigint, uuid, bigint[])",
            "highlander_tail_1(bigint, bigint)", "highlander_leap_1(bigint, text, boolean)", "highlander_place_1()",
            "highlander_begin_snapshot_1(bigint, uuid, smallint, bigint)", "highlander_forget_1(integer)");

    private Schema() {}

    /**
     * Looks whether everything is there, and runs the migrations if not: of many servers that start at once, one does. Who finds everything
     * needs no right to make it.
     */
    static void ensure(Database database) throws SQLException {
        try (Connection connection = database.connect()) {
            if (exists(database, connection)) {
                return;
            }
            // A migration commits, and would wait with all others that try.
            SynchronousStandby.requireNoneWaiting(connection, database.config().answerTimeout());
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(LONGEST_MIGRATION.toMillis()));
            // The lock is the transaction's, not the session's, which a pooler might keep for others.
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
    static boolean exists(Database database, Connection connection) throws SQLException {
        database.chooseSchema(connection);
        return isComplete(database, connection);
    }

    private static boolean isComplete(Database database, Connection connection) throws SQLException {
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
