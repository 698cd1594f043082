package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.format.Decoder;
import dev.highlander.controlplane.store.format.Encoder;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.controlplane.store.tree.EntryTree;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes snapshots, which spare startup a replay of the whole log. A snapshot holds all entries at one
 * revision, in parts of about 1 MiB.
 */
final class SnapshotTable {
    private static final int PART = 1 << 20;
    private static final int PARTS_AT_ONCE = 4;
    private static final int ROWS_AT_ONCE = 500;

    private final String first;
    private final String newest;
    private final String parts;
    private final String begin;
    private final String addPart;
    private final String finish;
    private final String forget;
    private final String housekeeping;

    SnapshotTable(LogDatabase database) {
        String snapshots = database.qualified("highlander_snapshots");
        String partTable = database.qualified("highlander_snapshot_parts");
        first = "select batch from " + database.qualified("highlander_log") + " where revision = 0";
        newest = "select revision, batch, format, entries from " + snapshots
                + " where finished is not null order by revision desc limit 1";
        parts = "select payload from " + partTable + " where revision = ? order by part";
        // A server may not have noticed yet that the database lost its newest changes. The log would not continue from
        // such a server's snapshot.
        String inLog = "exists (select from " + database.qualified("highlander_log")
                + " l where l.revision = s.revision and l.batch = s.batch)";
        begin = "select case when " + inLog + " then " + database.qualified("highlander_begin_snapshot_1")
                + "(s.revision, s.batch, s.format, s.least_bytes) else 0 end"
                + " from (values (?::bigint, ?::uuid, ?::smallint, ?::bigint)) s (revision, batch, format, least_bytes)";
        addPart = "insert into " + partTable + " (revision, part, payload) values (?, ?, ?)";
        finish = "update " + snapshots
                + " s set finished = clock_timestamp(), entries = ?, bytes = ? where revision = ? and finished is null and "
                + inLog;
        forget = "select " + database.qualified("highlander_forget_1") + "(?)";
        // Synchronous replication is unnecessary: a standby replays in order, so it never has a deletion without the
        // preceding snapshot.
        housekeeping = "select set_config('synchronous_commit', 'local', true), " + database.lockTimeout();
    }

    /** Runs a call in a transaction that has a lock timeout and does not wait for the standby. */
    <T> T housekeeping(LazyConnection line, LazyConnection.Call<T> call) throws SQLException {
        return line.call(connection -> {
            connection.setAutoCommit(false);
            try (Statement statement = connection.createStatement()) {
                statement.execute(housekeeping);
            }
            T result = call.on(connection);
            connection.commit();
            connection.setAutoCommit(true);
            return result;
        });
    }

    /** Runs a call in a transaction of the implementation's choice. */
    interface Calls {
        int make(LazyConnection.Call<Integer> call) throws SQLException;
    }

    private record Found(Revision revision, UUID batch, int format, long entries) {}

    /**
     * Loads the newest snapshot, or the empty state if there is none.
     *
     * @throws StoreException if the snapshot is incomplete or has a newer format
     */
    Replica.State load(LazyConnection line) throws SQLException {
        return line.call(connection -> {
            connection.setAutoCommit(false);
            try (Statement statement = connection.createStatement()) {
                // Keeps the rows readable even if another server deletes them concurrently.
                statement.execute("set transaction isolation level repeatable read, read only");
            }
            Replica.State state = read(connection);
            connection.commit();
            connection.setAutoCommit(true);
            return state;
        });
    }

    private Replica.State read(Connection connection) throws SQLException {
        Found found = newest(connection);
        if (found == null) {
            try (Statement statement = connection.createStatement(); ResultSet row = statement.executeQuery(first)) {
                if (!row.next()) {
                    throw new StoreException(
                            "the log has neither a beginning nor a snapshot; restore the database from a backup");
                }
                return new Replica.State(Root.EMPTY, new Position(Revision.ZERO, row.getObject(1, UUID.class)));
            }
        }
        String name = "the snapshot of revision " + found.revision();
        Decoder decoder = Decoder.of(found.format(), name);
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        try (PreparedStatement statement = connection.prepareStatement(parts)) {
            statement.setLong(1, found.revision().value());
            statement.setFetchSize(PARTS_AT_ONCE);
            try (ResultSet row = statement.executeQuery()) {
                while (row.next()) {
                    ByteBuffer part = ByteBuffer.wrap(row.getBytes(1));
                    while (part.hasRemaining()) {
                        Entry entry = decoder.entry(part);
                        entries.add(entry);
                        bytes += entry.document().size();
                    }
                }
            }
        }
        if (entries.size() != found.entries()) {
            throw new StoreException(name + " has " + entries.size() + " entries instead of " + found.entries()
                    + "; restore the database from a backup");
        }
        return new Replica.State(new Root(found.revision(), EntryTree.of(entries.iterator()), bytes),
                new Position(found.revision(), found.batch()));
    }

    private @Nullable Found newest(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet row = statement.executeQuery(newest)) {
            return row.next()
                    ? new Found(new Revision(row.getLong(1)), row.getObject(2, UUID.class), row.getInt(3),
                            row.getLong(4))
                    : null;
        }
    }

    /**
     * Starts a snapshot at the position if one is due.
     *
     * @param least the minimum log growth in bytes; the last snapshot's size applies if that is larger
     * @return empty if the caller should write the snapshot now; the log's growth if none is due or another server is
     *     writing one
     */
    OptionalLong begin(Connection connection, Position position, long least) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(begin)) {
            statement.setLong(1, position.revision().value());
            statement.setObject(2, position.batch());
            statement.setShort(3, (short) Encoder.VERSION);
            statement.setLong(4, least);
            try (ResultSet answer = statement.executeQuery()) {
                answer.next();
                long bytes = answer.getLong(1);
                return answer.wasNull() ? OptionalLong.empty() : OptionalLong.of(bytes);
            }
        }
    }

    /**
     * Writes a snapshot after {@link #begin}, with one call per part.
     *
     * @param stop checked between parts; true cancels the snapshot
     * @return its size in bytes; -1 if it was cancelled, another server removed it as abandoned, or the log has lost
     *     its revision
     */
    long write(Calls calls, Root root, BooleanSupplier stop) throws SQLException {
        Encoder encoder = new Encoder();
        encoder.reset(0);
        long written = 0;
        int part = 0;
        for (Entry entry : root.tree().slice(0, root.tree().size())) {
            encoder.entry(entry);
            if (encoder.size() >= PART) {
                written += add(calls, root.revision(), part++, encoder);
                if (stop.getAsBoolean()) {
                    return -1;
                }
            }
        }
        if (encoder.size() > 0) {
            written += add(calls, root.revision(), part, encoder);
        }
        long bytes = written;
        int finished = calls.make(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(finish)) {
                statement.setLong(1, root.tree().size());
                statement.setLong(2, bytes);
                statement.setLong(3, root.revision().value());
                return statement.executeUpdate();
            }
        });
        return finished == 1 ? written : -1;
    }

    private int add(Calls calls, Revision revision, int part, Encoder encoder) throws SQLException {
        byte[] payload = new byte[encoder.size()];
        encoder.written().get(payload);
        encoder.reset(0);
        return calls.make(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(addPart)) {
                statement.setLong(1, revision.value());
                statement.setInt(2, part);
                statement.setBytes(3, payload);
                statement.executeUpdate();
                return payload.length;
            }
        });
    }

    /** Deletes a limited number of obsolete rows. Returns their count, which is 0 when none are left. */
    int forget(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(forget)) {
            statement.setInt(1, ROWS_AT_ONCE);
            try (ResultSet answer = statement.executeQuery()) {
                answer.next();
                return answer.getInt(1);
            }
        }
    }
}
