package dev.highlander.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.zip.CRC32;

/**
 * Applies a store's SQL scripts, each once.
 *
 * <p>The history table, the checksums and the scripts' placeholder are those of Flyway, which earlier versions used:
 * either version accepts what the other has made. So a script must never change once it is released.
 */
public final class Migrations {
    private static final String SCHEMA_PLACEHOLDER = "${flyway:defaultSchema}";

    private final Class<?> owner;
    private final String history;
    private final List<String> scripts;

    /**
     * Describes a store's migrations.
     *
     * @param owner the scripts are in the folder {@code migration} beside this class
     * @param history the name of the history table
     * @param scripts their file names in order, each {@code V<version>__<description>.sql}
     */
    public Migrations(Class<?> owner, String history, String... scripts) {
        this.owner = owner;
        this.history = history;
        this.scripts = List.of(scripts);
    }

    /**
     * Creates the schema if it is missing and runs the scripts that its history does not list.
     *
     * @param connection in a read-committed transaction that holds the store's migration lock; the caller commits
     * @param schema a name without quotes
     * @return how many scripts were run
     */
    public int apply(Connection connection, String schema) throws SQLException {
        String quoted = "\"" + schema + "\"";
        String table = quoted + "." + history;
        int applied = 0;
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            // "if not exists" would need the right to create schemas even where this one exists.
            if (!exists(connection, "select from pg_namespace where nspname = ?", schema)) {
                statement.execute("create schema " + quoted);
            }
            statement.execute("set local search_path = " + quoted);
            statement.execute("create table if not exists " + table
                    + """
                            (installed_rank integer not null primary key, version varchar(50), description varchar(200) not null,
                            type varchar(20) not null, script varchar(1000) not null, checksum integer,
                            installed_by varchar(100) not null, installed_on timestamp not null default now(),
                            execution_time integer not null, success boolean not null)""");
            for (String script : scripts) {
                if (!exists(connection, "select from " + table + " where success and script = ?", script)) {
                    String sql = read(script);
                    statement.execute(sql.replace(SCHEMA_PLACEHOLDER, schema));
                    record(connection, table, script, checksum(sql));
                    applied++;
                }
            }
        }
        return applied;
    }

    private static boolean exists(Connection connection, String query, String parameter) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            statement.setString(1, parameter);
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next();
            }
        }
    }

    private String read(String script) {
        try (InputStream in = owner.getResourceAsStream("migration/" + script)) {
            if (in == null) {
                throw new IOException("it is not beside " + owner.getName() + " on the class path");
            }
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read migration " + script + ": " + e.getMessage(), e);
        }
    }

    /** CRC-32 of the lines without their endings. */
    private static int checksum(String sql) {
        CRC32 crc = new CRC32();
        sql.lines().forEach(line -> crc.update(line.getBytes(UTF_8)));
        return (int) crc.getValue();
    }

    private static void record(Connection connection, String table, String script, int checksum) throws SQLException {
        int separator = script.indexOf("__");
        try (PreparedStatement statement = connection.prepareStatement("insert into " + table
                + " (installed_rank, version, description, type, script, checksum, installed_by, execution_time, success)"
                + " select coalesce(max(installed_rank), 0) + 1, ?, ?, 'SQL', ?, ?, current_user, 0, true from "
                + table)) {
            statement.setString(1, script.substring(1, separator));
            statement.setString(2, script.substring(separator + 2, script.lastIndexOf('.')).replace('_', ' '));
            statement.setString(3, script);
            statement.setInt(4, checksum);
            statement.executeUpdate();
        }
    }
}
