package dev.highlander.ownership.postgres;

import dev.highlander.ownership.internal.FailoverWait;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;

/**
 * The row {@code #timeline-N} of {@code leader_epochs}, from whose time all processes count their {@link Timeline}'s wait.
 *
 * @param id a hash of the random {@code claim}, which tells the row from one that has replaced it
 * @param recordsLoss whether it was written by a process that had known an earlier row
 * @param age when it was read
 */
record TimelineRow(long timeline, long id, boolean recordsLoss, Duration age) {
    /** Versions before 0.9.0 write no claim. */
    private static final String ID = "hashtextextended(coalesce(e.claim, ''), 0)";
    private static final String LOSS = "lost:";
    private static final String RECORDS_LOSS = "starts_with(coalesce(e.claim, ''), '" + LOSS + "')";

    /** If there is no row yet, the SQL expression {@code began} becomes its time. */
    static TimelineRow readOrCreate(Connection connection, LeaseDatabase database, long timeline, String began)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(insert(database, timeline, "", began) + " do nothing");
            try (ResultSet row = statement.executeQuery("select " + ID + ", " + RECORDS_LOSS
                    + ", greatest(0, floor(1000 * date_part('epoch', clock_timestamp() - updated_at)))::bigint"
                    + from(database, timeline))) {
                if (!row.next()) {
                    throw new SQLException("the row " + key(timeline) + " was deleted between two statements", "40001");
                }
                return new TimelineRow(timeline, row.getLong(1), row.getBoolean(2), Duration.ofMillis(row.getLong(3)));
            }
        }
    }

    /** Replaces the row of a process that started after the loss, and took the tables for a first installation. */
    static void recordLoss(Connection connection, LeaseDatabase database, long timeline) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(insert(database, timeline, LOSS, "clock_timestamp()")
                    + " do update set claim = excluded.claim, updated_at = excluded.updated_at where not "
                    + RECORDS_LOSS);
        }
    }

    /** Call it before the tables are created, so that the loss of {@code leader_locks} alone is noticed too. */
    static void deleteIfLeasesAreDropped(Connection connection, LeaseDatabase database) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("""
                    do $$ begin
                        if to_regclass('%1$s') is null and to_regclass('%2$s') is not null then
                            delete from %2$s where key like '#timeline-%%';
                        end if;
                    end $$""".formatted(database.qualified("leader_locks"), database.qualified("leader_epochs")));
        }
    }

    /** An SQL condition that holds once this row is deleted or replaced. */
    String isGone(LeaseDatabase database) {
        return "(not exists (select" + from(database, timeline) + " and " + ID + " = " + id + "))";
    }

    FailoverWait failoverWait() {
        return new FailoverWait(timeline == 1 || recordsLoss ? FailoverWait.Cause.RESTART : FailoverWait.Cause.FAILOVER,
                age);
    }

    private static String insert(LeaseDatabase database, long timeline, String claimPrefix, String time) {
        return "select set_config('statement_timeout', '"
                + LeaseCall.statementTimeout(database.config().answerTimeout())
                + "', true), set_config('synchronous_commit', 'local', true); insert into "
                + database.qualified("leader_epochs") + " as e (key, epoch, claim, updated_at) values (" + key(timeline)
                + ", " + timeline + ", '" + claimPrefix + UUID.randomUUID() + "', " + time + ") on conflict (key)";
    }

    private static String from(LeaseDatabase database, long timeline) {
        return " from " + database.qualified("leader_epochs") + " e where key = " + key(timeline);
    }

    /** No lease has such a name. */
    private static String key(long timeline) {
        return "'#timeline-" + timeline + "'";
    }
}
