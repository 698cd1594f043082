package dev.highlander.testsupport.server;

import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.Tier;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A real PostgreSQL server for tests, whose only user {@code postgres} needs no password. */
public class PostgresServer implements AutoCloseable {
    private static @Nullable PostgresServer shared;

    private final AtomicInteger databases = new AtomicInteger();
    private final @Nullable Path data;
    private final Map<String, String> settings;
    private EmbeddedPostgres postgres;
    private @Nullable Path temporaryData;

    /**
     * Starts one.
     *
     * @param data where it keeps its data, so that it can be started again; null for a temporary place
     * @param settings besides the usual ones
     */
    protected PostgresServer(@Nullable Path data, Map<String, String> settings) {
        Tier.rejectUnitTest("PostgreSQL");
        this.data = data;
        this.settings = new TreeMap<>(settings);
        try {
            this.postgres = startOn(Ports.next());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::stopAtExit, "postgres-shutdown"));
    }

    /** A server for one test. */
    public static PostgresServer start() {
        return new PostgresServer(null, Map.of());
    }

    /** This JVM's server for tests that only need an {@link #emptyDatabase()}. It runs until the JVM exits; do not close it. */
    public static synchronized PostgresServer shared() {
        Tier.rejectUnitTest("PostgreSQL");
        if (shared == null) {
            shared = start();
        }
        return shared;
    }

    /** Where it listens, also after it was started again. */
    public final int port() {
        return postgres.getPort();
    }

    /** A new empty database. */
    public final String emptyDatabase() {
        String name = "test_" + databases.incrementAndGet();
        execute("postgres", "create database " + name);
        return name;
    }

    /** The JDBC URL of a database, as the administrator. */
    public final String jdbcUrl(String database) {
        return "jdbc:postgresql://127.0.0.1:" + port() + "/" + database + "?user=postgres";
    }

    /** A connection as the administrator. */
    public final Connection connect(String database) throws SQLException {
        return DriverManager.getConnection(jdbcUrl(database));
    }

    /** Runs a statement and returns how many rows it touched. */
    public final int execute(String database, String sql) {
        try (Connection connection = connect(database); Statement statement = connection.createStatement()) {
            statement.execute(sql);
            return statement.getUpdateCount();
        } catch (SQLException e) {
            throw new AssertionError(sql, e);
        }
    }

    /** The first column of all rows, as text. */
    public final List<String> query(String database, String sql) {
        try (Connection connection = connect(database);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> found = new ArrayList<>();
            while (rows.next()) {
                found.add(String.valueOf(rows.getString(1)));
            }
            return found;
        } catch (SQLException e) {
            throw new AssertionError(sql, e);
        }
    }

    /** Ends the server as an administrator may. */
    public final synchronized void stop() throws IOException {
        postgres.close();
        if (temporaryData != null) {
            // Each database has 300 files. Deleting those of a shared server can exceed the 30 s that Surefire gives a
            // JVM to exit. So rm must be able to outlive the JVM, which ChildProcesses would prevent.
            new ProcessBuilder("rm", "-rf", temporaryData.toString()).start();
            temporaryData = null;
        }
    }

    /** Starts again on the same port and data. */
    public final void startAgain() throws IOException {
        postgres = startOn(postgres.getPort());
    }

    @Override
    public final void close() throws IOException {
        stop();
    }

    private void stopAtExit() {
        try {
            stop();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private EmbeddedPostgres startOn(int port) throws IOException {
        Path log = Files.createTempFile("postgres", ".log");
        ProcessBuilder.Redirect toLog = ProcessBuilder.Redirect.appendTo(log.toFile());
        EmbeddedPostgres.Builder builder = EmbeddedPostgres.builder().setPGStartupWait(Duration.ofSeconds(60))
                .setPort(port).setServerConfig("max_connections", "200").setErrorRedirector(toLog)
                .setOutputRedirector(toLog);
        settings.forEach(builder::setServerConfig);
        Path directory = data;
        if (directory == null) {
            directory = Files.createTempDirectory("postgres");
            temporaryData = directory;
        }
        builder.setDataDirectory(directory).setCleanDataDirectory(false).setRegisterShutdownHook(false);
        try {
            return builder.start();
        } catch (IOException e) {
            throw new IOException("PostgreSQL did not start on port " + port + ":\n" + Files.readString(log), e);
        } finally {
            Files.delete(log);
        }
    }
}
