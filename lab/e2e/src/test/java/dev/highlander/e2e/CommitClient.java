package dev.highlander.e2e;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Commits one numbered row after the other to PostgreSQL until it is closed, and reconnects after any error or a second of silence. */
final class CommitClient implements AutoCloseable {
    private static final long PAUSE_MILLIS = 50;

    private final String url;
    private final InstantSource clock;
    private final ScheduledExecutorService thread = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("commit-client").factory());
    /** Guarded by {@code this}. */
    private final List<Commit> commits = new ArrayList<>();
    private volatile String lastError = "none";
    /** Only its thread uses these two. */
    private @Nullable Connection connection;
    private long attempts;

    /** A commit that the server has acknowledged, and when that server was started. */
    record Commit(long number, Instant acknowledged, Instant serverStart) {}

    CommitClient(String address, InstantSource clock) {
        this.url = "jdbc:postgresql://" + address + "/postgres?user=app&sslmode=disable&connectTimeout=1";
        this.clock = clock;
        var _ = thread.scheduleWithFixedDelay(this::commit, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    synchronized List<Commit> commits() {
        return List.copyOf(commits);
    }

    String lastError() {
        return lastError;
    }

    /** The acknowledged commits that the database does not have now. */
    List<Commit> lost() throws SQLException {
        List<Commit> acknowledged = commits();
        Set<Long> stored = new HashSet<>();
        try (Connection reader = DriverManager.getConnection(url + "&socketTimeout=30");
                Statement statement = reader.createStatement();
                ResultSet rows = statement.executeQuery("select number from commits")) {
            while (rows.next()) {
                stored.add(rows.getLong(1));
            }
        }
        return acknowledged.stream().filter(commit -> !stored.contains(commit.number)).toList();
    }

    @Override
    public void close() {
        thread.execute(this::disconnect);
        thread.close();
    }

    private void commit() {
        try {
            if (connection == null) {
                connection = DriverManager.getConnection(url + "&socketTimeout=1");
                try (Statement statement = connection.createStatement()) {
                    statement.execute("create table if not exists commits (number bigint)");
                }
            }
            attempts++;
            try (Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery(
                            "insert into commits values (" + attempts + ") returning pg_postmaster_start_time()")) {
                if (row.next()) {
                    record(new Commit(attempts, clock.instant(), row.getTimestamp(1).toInstant()));
                }
            }
        } catch (SQLException e) {
            lastError = e.toString();
            disconnect();
        }
    }

    private synchronized void record(Commit commit) {
        commits.add(commit);
    }

    private void disconnect() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (SQLException e) {
            lastError = e.toString();
        }
        connection = null;
    }
}
