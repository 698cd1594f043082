package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.postgres.SynchronousStandby;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/** Calls the SQL functions that read and append to the log. The migration scripts document each function. */
final class LogTable {
    /** The payload limit for one read of the log. A read may exceed it by one batch. */
    private static final long TAIL_BYTES = 8 << 20;

    private final String append;
    private final String tail;
    private final String confirm;
    private final String holds;
    private final String leap;
    private final String lost;
    private final String logIdentity;

    LogTable(LogDatabase database) {
        // A procedure that commits must be the only statement in its round trip, and a pooled session's settings must
        // not change. So the transaction's settings are applied as a side effect of an argument.
        String bounded = "case when " + database.lockTimeout() + " || " + SynchronousStandby.SHOW_WARNINGS
                + " is not null then ?::bigint end";
        append = "call " + database.qualified("highlander_append_1") + "(" + bounded
                + ", ?, ?, ?, ?, ?, ?, ?, null, null, null, null)";
        leap = "call " + database.qualified("highlander_leap_1") + "(" + bounded + ", ?, null)";
        String log = database.qualified("highlander_log");
        // The function counts the batch at the start position against the limit without returning its payload, so add
        // that size.
        tail = "select * from " + database.qualified("highlander_tail_1") + "(" + bounded
                + ", ? + coalesce((select octet_length(payload) from " + log + " where revision = ?), 0))";
        String parts = database.qualified("highlander_snapshot_parts");
        // Make a dummy write, because only a writing transaction waits for the standby. Take the log's lock, so that at
        // most one backend waits.
        confirm = "select " + database.lockTimeout() + ", " + SynchronousStandby.SHOW_WARNINGS
                + ", case when current_setting('synchronous_commit') = 'off' then set_config('synchronous_commit', 'on', true) end;"
                + "select pg_advisory_xact_lock(hashtext('highlander_log'), hashtext('" + database.schema() + "'));"
                + "insert into " + parts + " (revision, part, payload) values (-1, 0, '');"
                + "delete from " + parts + " where revision = -1";
        holds = "select from " + log + " where revision = ? and batch = ?";
        lost = "select (select max(revision) from " + log + ") where not exists (select from " + log
                + " where revision = ? and batch = ?) and exists (select from " + log + " where revision <= ?)";
        // A physical copy has the original's system identifier, but its server has another start time.
        logIdentity = "select " + database.qualified("highlander_place_1")
                + "() || '-' || extract(epoch from pg_postmaster_start_time())";
    }

    /** The result of appending a batch. */
    sealed interface AppendResult {
        /**
         * Some or all of the changes were committed.
         *
         * @param row the batch's row without its payload; its keys are null if all changes were committed
         */
        record Committed(LogRow row) implements AppendResult {}

        /** Nothing was committed, because other servers have changed all of the batch's keys. */
        record Conflict() implements AppendResult {}

        /**
         * The log does not continue from the batch's base position. The batch was not committed, or has been compacted
         * away.
         */
        record UnknownBase() implements AppendResult {}
    }

    /**
     * The result of reading the log from a position.
     *
     * @param newest the log's newest revision
     * @param rows the batches from that position on, inclusive unless compacted, up to the size limit
     */
    record Tail(long newest, List<LogRow> rows) {}

    /**
     * Appends a batch. Idempotent: repeating the call does not append it twice.
     *
     * @param notice the {@code NOTIFY} payload, or null to send none
     */
    AppendResult append(Connection connection, Batch batch, @Nullable String notice) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(append)) {
            statement.setLong(1, batch.base().revision().value());
            statement.setObject(2, batch.base().batch());
            statement.setObject(3, batch.id());
            statement.setShort(4, (short) batch.format());
            PGConnection driver = connection.unwrap(PGConnection.class);
            statement.setArray(5, driver.createArrayOf("int8", batch.keys()));
            statement.setArray(6, driver.createArrayOf("int4", batch.ends()));
            statement.setBytes(7, batch.payload());
            statement.setString(8, notice);
            try (ResultSet answer = statement.executeQuery()) {
                SynchronousStandby.requireConfirmed(statement);
                answer.next();
                String state = answer.getString(1);
                return switch (state) {
                    case "kept" -> kept(batch, answer);
                    case "disputed" -> new AppendResult.Conflict();
                    case "elsewhere" -> new AppendResult.UnknownBase();
                    default -> throw new SQLException("highlander_append_1 answered '" + state + "'");
                };
            }
        }
    }

    private static AppendResult kept(Batch batch, ResultSet answer) throws SQLException {
        long[] keys = longs(answer.getArray(4));
        return new AppendResult.Committed(
                new LogRow(answer.getLong(2), keys == null ? batch.keys().length : keys.length,
                        batch.id(), uuid(answer, 3), batch.format(), keys, null));
    }

    /**
     * Waits until the whole visible log has reached the synchronous standby, if there is one. A batch whose commit was
     * interrupted is visible without being replicated; a later commit waits for everything before it.
     */
    void confirm(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(confirm)) {
            statement.execute();
            SynchronousStandby.requireConfirmed(statement);
        }
    }

    /** Whether a batch is in the log. */
    boolean holds(Connection connection, LogRow row) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(holds)) {
            statement.setLong(1, row.revision());
            statement.setObject(2, row.batch());
            try (ResultSet found = statement.executeQuery()) {
                return found.next();
            }
        }
    }

    /** Reads the log from a revision on. */
    Tail tail(Connection connection, Revision from) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(tail)) {
            statement.setLong(1, from.value());
            statement.setLong(2, TAIL_BYTES);
            statement.setLong(3, from.value());
            try (ResultSet found = statement.executeQuery()) {
                long newest = 0;
                List<LogRow> rows = new ArrayList<>();
                while (found.next()) {
                    newest = found.getLong(1);
                    rows.add(new LogRow(found.getLong(2), found.getInt(3), uuid(found, 4), uuid(found, 5),
                            found.getInt(6), longs(found.getArray(7)), found.getBytes(8)));
                }
                return new Tail(newest, rows);
            }
        }
    }

    /**
     * Replays the log on top of a state and returns the newest state, without publishing it to readers.
     *
     * @throws IllegalStateException if the log does not continue from that state
     */
    Replica.State replay(LazyConnection line, Replica replica, Replica.State from) throws SQLException {
        Replica.State state = from;
        Tail read;
        do {
            Position reached = state.position();
            read = line.call(connection -> tail(connection, reached.revision()));
            for (LogRow row : read.rows()) {
                if (row.revision() > state.position().revision().value()) {
                    state = replica.after(state, row);
                }
            }
            if (state.position().equals(reached) && reached.revision().value() != read.newest()) {
                throw new IllegalStateException("the log has nothing after revision " + reached);
            }
        } while (state.position().revision().value() < read.newest());
        return state;
    }

    /**
     * Advances the log's revision far past {@code seen} if the database has lost changes up to that revision.
     *
     * @return false if nothing was lost and the log was merely compacted past it
     */
    boolean leap(Connection connection, Revision seen, @Nullable String notice) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(leap)) {
            statement.setLong(1, seen.value());
            if (notice == null) {
                statement.setNull(2, Types.VARCHAR);
            } else {
                statement.setString(2, notice);
            }
            try (ResultSet answer = statement.executeQuery()) {
                return answer.next() && answer.getBoolean(1);
            }
        }
    }

    /**
     * Returns the log's newest revision if the log has lost the given position. Returns empty if it still has the
     * position, or has been compacted past it so that a loss cannot be detected.
     */
    OptionalLong lost(Connection connection, Position seen) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(lost)) {
            statement.setLong(1, seen.revision().value());
            statement.setObject(2, seen.batch());
            statement.setLong(3, seen.revision().value());
            try (ResultSet answer = statement.executeQuery()) {
                return answer.next() ? OptionalLong.of(answer.getLong(1)) : OptionalLong.empty();
            }
        }
    }

    /** Returns an identity that distinguishes this log from its copies on other servers. */
    String logIdentity(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(logIdentity);
                ResultSet answer = statement.executeQuery()) {
            answer.next();
            return answer.getString(1);
        }
    }

    private static UUID uuid(ResultSet row, int column) throws SQLException {
        return row.getObject(column, UUID.class);
    }

    private static long @Nullable [] longs(@Nullable Array array) throws SQLException {
        if (array == null) {
            return null;
        }
        Long[] boxed = (Long[]) array.getArray();
        long[] values = new long[boxed.length];
        for (int i = 0; i < boxed.length; i++) {
            values[i] = boxed[i];
        }
        return values;
    }
}
