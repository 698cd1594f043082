package dev.highlander.ownership.postgres;

import dev.highlander.ownership.internal.BorrowedConnection;
import dev.highlander.postgres.Connections;
import dev.highlander.postgres.Schemas;
import dev.highlander.tls.Loopback;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.postgresql.jdbc.SslMode;

/** Examines a PostgreSQL set-up without changing it: connection, TLS, rights, durability and replication. */
public final class PostgresDoctor {
    /** How much a finding matters. */
    public enum Severity {
        /** Nothing to do. */
        OK,
        /** It works, with a risk. */
        WARNING,
        /** It does not work, or loses acknowledged writes. */
        ERROR
    }

    /** Which store is to use the database. */
    public enum Use {
        /** The lease store. */
        LEASES("highlander_schema_history", "leader_locks", "leader_epochs", "leader_sessions"),
        /** The control plane's object store. */
        OBJECTS("highlander_store_history", "highlander_log", "highlander_snapshots", "highlander_snapshot_parts");

        private final String history;
        private final String tables;

        Use(String history, String... tables) {
            this.history = history;
            this.tables = String.join(",", tables);
        }
    }

    /**
     * The result of one check. Holds no password.
     *
     * @param check {@code reachable}, {@code tls}, {@code rights}, {@code durability} or {@code replication}
     * @param severity how much it matters
     * @param message what was found
     * @param remedy what to do; empty if the severity is {@code OK}
     */
    public record Finding(String check, Severity severity, String message, String remedy) {}

    private final LeaseDatabase database;
    private final Connection connection;

    private PostgresDoctor(LeaseDatabase database, Connection connection) {
        this.database = database;
        this.connection = connection;
    }

    /** Examines the database of a lease store; see {@link #examine(PostgresLeaseStoreConfig, Use)}. */
    public static List<Finding> examine(PostgresLeaseStoreConfig config) {
        return examine(config, Use.LEASES);
    }

    /**
     * Runs the checks, blocking for at most the configuration's timeouts. After an error of {@code reachable} no others
     * follow.
     *
     * @param config the connection settings, and the schema if one is configured
     */
    public static List<Finding> examine(PostgresLeaseStoreConfig config, Use use) {
        LeaseDatabase database = new LeaseDatabase(config);
        List<Finding> findings = new ArrayList<>();
        try (BorrowedConnection borrowed = database.borrow()) {
            PostgresDoctor doctor = new PostgresDoctor(database, borrowed.connection());
            findings.add(doctor.reachable());
            if (findings.getFirst().severity() != Severity.ERROR) {
                findings.addAll(List.of(doctor.tls(), doctor.rights(use), doctor.durability(), doctor.replication()));
            }
        } catch (SQLException e) {
            return List.of(new Finding("reachable", Severity.ERROR,
                    String.valueOf(database.failure("connect", e).getMessage()),
                    "check host, port, login and certificates; psql with the same connection string must work from here"));
        }
        return List.copyOf(findings);
    }

    private Finding reachable() throws SQLException {
        String server = "PostgreSQL " + setting("server_version") + " at " + database.config().location();
        if (Integer.parseInt(setting("server_version_num")) < 140000) {
            return new Finding("reachable", Severity.ERROR, server + " is too old", "upgrade to 14 or later");
        }
        if (setting("transaction_read_only").equals("on")) {
            return new Finding("reachable", Severity.ERROR, server + " is read-only",
                    "name the primary (or all hosts, separated by commas), and turn default_transaction_read_only off");
        }
        return ok("reachable", server + (Connections.isPooled(connection) ? ", through a pooler" : ""));
    }

    private Finding tls() {
        if (database.config().dataSource() != null) {
            return ok("tls", "not checked: the DataSource has its own TLS settings");
        }
        Map<String, String> properties = database.config().properties();
        boolean ssl = properties.containsKey("ssl") && !"false".equals(properties.get("ssl"));
        String mode = properties.getOrDefault("sslmode", ssl ? SslMode.VERIFY_FULL.value : SslMode.PREFER.value);
        if (mode.equalsIgnoreCase(SslMode.VERIFY_FULL.value)) {
            return ok("tls", "the server's certificate and name are verified");
        }
        if (mode.equalsIgnoreCase(SslMode.VERIFY_CA.value)) {
            return ok("tls", "the server's certificate is verified against sslrootcert, its name is not");
        }
        if (Loopback.isAuthority(database.config().url().hosts())) {
            return ok("tls", "not verified, but the connection does not leave this machine");
        }
        return new Finding("tls", Severity.WARNING, "with sslmode=" + mode + " the server's identity is not verified",
                "set sslmode=verify-full and sslrootcert=FILE");
    }

    private Finding rights(Use use) throws SQLException {
        String[] tables = use.tables.split(",", -1);
        String configured = database.config().schema();
        String schema = configured != null
                ? configured
                : Schemas.choose(connection, database.config().properties(), tables[0], use.history);
        String role = query("select quote_ident(current_user)").getFirst();
        List<String> present = query("select tablename from pg_tables where schemaname = ?"
                + " and tablename = any (string_to_array(?, ','))", schema, use.tables);
        if (present.size() < tables.length) {
            boolean may = query(
                    "select coalesce((select has_schema_privilege(oid, 'create') and has_schema_privilege(oid, 'usage')"
                            + " from pg_namespace where nspname = ?), has_database_privilege(current_database(), 'create'))",
                    schema)
                    .getFirst().equals("t");
            return may
                    ? ok("rights",
                            "role " + role + " can create the tables in schema " + schema + " at the first start")
                    : new Finding("rights", Severity.ERROR,
                            "the tables are missing in schema " + schema + ", and role " + role + " cannot create them",
                            "grant usage, create on schema \"" + schema + "\" to " + role
                                    + "; or set search_path to a schema that the role owns");
        }
        List<String> missing = query(
                """
                        select format('grant usage on schema %I to %I', ?::text, current_user) where not has_schema_privilege(?, 'usage')
                        union all
                        select format('grant %s on %I.%I to %I', string_agg(p, ', '), n.nspname, c.relname, current_user)
                        from pg_class c join pg_namespace n on n.oid = c.relnamespace, unnest('{select,insert,update,delete}'::text[]) p
                        where n.nspname = ? and c.relname = any (string_to_array(?, ',')) and not has_table_privilege(c.oid, p)
                          and not (p = 'update' and c.relname in ('highlander_log', 'highlander_snapshot_parts'))
                        group by n.nspname, c.relname""",
                schema, schema, schema, use.tables);
        return missing.isEmpty()
                ? ok("rights", "role " + role + " can use the tables in schema " + schema)
                : new Finding("rights", Severity.ERROR, "role " + role + " lacks rights in schema " + schema,
                        String.join("; ", missing));
    }

    private Finding durability() throws SQLException {
        if (setting("fsync").equals("off")) {
            return new Finding("durability", Severity.ERROR, "fsync is off: a power failure loses acknowledged writes",
                    "alter system set fsync = on; select pg_reload_conf()");
        }
        String commit = setting("synchronous_commit");
        return ok("durability", "fsync is on, synchronous_commit is " + commit
                + (commit.equals("off") ? " (Highlander turns it on for its own transactions)" : ""));
    }

    private Finding replication() throws SQLException {
        // Without pg_monitor a role sees one row for each standby, and null for its state.
        List<String> standbys = query("select coalesce(sync_state, 'hidden') from pg_stat_replication");
        String wanted = setting("synchronous_standby_names");
        if (wanted.isEmpty()) {
            return standbys.isEmpty()
                    ? ok("replication", "a single server without standbys")
                    : new Finding("replication", Severity.WARNING,
                            "replication is asynchronous: a failover may lose acknowledged writes",
                            "set synchronous_standby_names");
        }
        if (setting("synchronous_commit").equals("local")) {
            return new Finding("replication", Severity.WARNING,
                    "synchronous_commit is local: commits do not wait for the standby, and a failover may lose them",
                    "alter role " + query("select quote_ident(current_user)").getFirst()
                            + " set synchronous_commit = on");
        }
        if (standbys.stream().noneMatch(List.of("sync", "quorum", "hidden")::contains)) {
            return new Finding("replication", Severity.ERROR,
                    "synchronous_standby_names is '" + wanted
                            + "', but no such standby is connected: no write can commit",
                    "bring a standby back, or change synchronous_standby_names");
        }
        return ok("replication", "commits wait for '" + wanted + "'; connected standbys: " + standbys.size());
    }

    private static Finding ok(String check, String message) {
        return new Finding(check, Severity.OK, message, "");
    }

    private String setting(String name) throws SQLException {
        return query("select current_setting(?)", name).getFirst();
    }

    private List<String> query(String sql, String... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            List<String> values = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
            return values;
        }
    }
}
