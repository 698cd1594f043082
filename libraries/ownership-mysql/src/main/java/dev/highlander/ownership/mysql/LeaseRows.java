package dev.highlander.ownership.mysql;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseTable;
import dev.highlander.ownership.internal.EphemeralLeases;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The SQL of the table {@code highlander_leases}. Each statement commits by itself, so a paused client holds no lock.
 */
final class LeaseRows {
    /** The second key lets a transaction lock an epoch without locking the row, which renewals write. */
    static final String DEFINITION = """
            create table if not exists highlander_leases (
                name varchar(253) character set ascii collate ascii_bin not null primary key,
                epoch bigint not null,
                holder varchar(320) character set utf8mb4 collate utf8mb4_bin,
                released boolean not null,
                successor varchar(253) character set utf8mb4 collate utf8mb4_bin,
                until_micros bigint not null,
                version bigint not null,
                unique key by_epoch (name, epoch)
            ) engine = InnoDB""";

    static final int NO_SUCH_TABLE = 1146;
    private static final int DUPLICATE_KEY = 1062;
    /** Below the network timeout, which would cost the connection. */
    private static final int STATEMENT_TIMEOUT_SECONDS = 2;

    /**
     * A row as it was read.
     *
     * @param entry its remaining time counts from the snapshot's {@code nowMicros}
     * @param version grows with each write
     */
    record Row(LeaseTable.Entry entry, long version) {}

    /**
     * The result of one read.
     *
     * @param nowMicros the server's clock when the statement began, since 1970
     * @param serverId differs between a primary and its replicas
     */
    record Snapshot(long nowMicros, long serverId, Map<LeaseName, Row> rows) {}

    private LeaseRows() {}

    /** Looks first, so that a user without the CREATE privilege can use an existing table. */
    static void ensureTable(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            try {
                statement.execute("select 1 from highlander_leases limit 0");
            } catch (SQLException e) {
                if (e.getErrorCode() != NO_SUCH_TABLE) {
                    throw e;
                }
                statement.execute(DEFINITION);
            }
        }
    }

    static Snapshot read(Connection connection, Collection<LeaseName> leases) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(
                "select timestampdiff(microsecond, '1970-01-01 00:00:00', utc_timestamp(6)) as now_micros,"
                        + " @@global.server_id as server_id, l.*"
                        + " from (select 1) as always left join highlander_leases l on l.name in ("
                        + String.join(", ", Collections.nCopies(leases.size(), "?")) + ")")) {
            statement.setQueryTimeout(STATEMENT_TIMEOUT_SECONDS);
            int index = 1;
            for (LeaseName lease : leases) {
                statement.setString(index++, lease.value());
            }
            Map<LeaseName, Row> rows = new HashMap<>();
            long now = 0;
            long server = 0;
            try (ResultSet result = statement.executeQuery()) {
                while (result.next()) {
                    now = result.getLong("now_micros");
                    server = result.getLong("server_id");
                    String name = result.getString("name");
                    if (name != null) {
                        rows.put(LeaseName.of(name), row(LeaseName.of(name), result, now));
                    }
                }
            }
            return new Snapshot(now, server, rows);
        }
    }

    /**
     * Writes a row unless somebody else has since the snapshot.
     *
     * @return whether it was written
     */
    static boolean compareAndSet(Connection connection, Snapshot snapshot, LeaseTable.Entry entry) throws SQLException {
        Row before = snapshot.rows().get(entry.name());
        try (PreparedStatement statement = connection.prepareStatement(before == null
                ? "insert into highlander_leases (epoch, holder, released, successor, until_micros, name, version)"
                        + " values (?, ?, ?, ?, ?, ?, ?)"
                : "update highlander_leases set epoch = ?, holder = ?, released = ?, successor = ?, until_micros = ?,"
                        + " version = version + 1 where name = ? and version = ?")) {
            statement.setQueryTimeout(STATEMENT_TIMEOUT_SECONDS);
            HolderId holder = entry.holder();
            statement.setLong(1, entry.epoch().value());
            statement.setString(2, holder == null ? null : holder.toString());
            statement.setBoolean(3, entry.released());
            statement.setString(4, entry.successor());
            // Rounded up: the store must never count less than the holder.
            statement.setLong(5, snapshot.nowMicros() + Math.ceilDiv(entry.remaining().toNanos(), 1000L));
            statement.setString(6, entry.name().value());
            // A row that was deleted and made again must not repeat a version.
            statement.setLong(7, before == null ? snapshot.nowMicros() : before.version());
            return statement.executeUpdate() == 1;
        } catch (SQLException e) {
            if (e.getErrorCode() != DUPLICATE_KEY) {
                throw e;
            }
            return false;
        }
    }

    /** Deletes old rows of {@link EphemeralLeases}, and returns how many it found. A delete that searched would lock every row. */
    static int sweep(Connection connection) throws SQLException {
        List<String> names = new ArrayList<>();
        long before = read(connection, List.of(PrimaryRecord.NAME)).nowMicros()
                - EphemeralLeases.RETENTION.toNanos() / 1000;
        try (Statement statement = connection.createStatement();
                ResultSet old = statement.executeQuery("select name from highlander_leases where name like '%"
                        + EphemeralLeases.SUFFIX + "' and until_micros < " + before + " limit "
                        + EphemeralLeases.SWEEP_SIZE)) {
            while (old.next()) {
                names.add(old.getString(1));
            }
        }
        if (!names.isEmpty()) {
            try (PreparedStatement statement = connection
                    .prepareStatement("delete from highlander_leases where until_micros < " + before + " and name in ("
                            + String.join(", ", Collections.nCopies(names.size(), "?")) + ")")) {
                for (int i = 0; i < names.size(); i++) {
                    statement.setString(i + 1, names.get(i));
                }
                statement.execute();
            }
        }
        return names.size();
    }

    /** A locking read sees the latest commit at every isolation level; the index covers it, so only the index entry is locked. */
    static boolean lockEpoch(Connection transaction, String database, LeaseName lease, Epoch epoch)
            throws SQLException {
        try (PreparedStatement statement = transaction.prepareStatement("select 1 from `" + database.replace("`", "``")
                + "`.highlander_leases force index (by_epoch) where name = ? and epoch = ? lock in share mode")) {
            statement.setString(1, lease.value());
            statement.setLong(2, epoch.value());
            try (ResultSet result = statement.executeQuery()) {
                return result.next();
            }
        }
    }

    private static Row row(LeaseName name, ResultSet result, long now) throws SQLException {
        String holder = result.getString("holder");
        return new Row(new LeaseTable.Entry(name, new Epoch(result.getLong("epoch")),
                holder == null ? null : HolderId.parse(holder), result.getBoolean("released"),
                result.getString("successor"), Duration.ofNanos(1000 * (result.getLong("until_micros") - now))),
                result.getLong("version"));
    }
}
