package dev.highlander.ownership.postgres;

import dev.highlander.ownership.internal.FailoverWait;
import dev.highlander.ownership.internal.FirstConnection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link PostgresLeaseStore}. No method reveals the password. */
public final class PostgresLeaseStoreConfig {
    private static final Pattern SCHEMA = Pattern.compile("[a-z_][a-z0-9_]{0,39}");

    /** Exactly one of these two is set. */
    private final @Nullable PostgresUrl url;
    private final @Nullable DataSource dataSource;
    private final Map<String, String> properties;
    private final @Nullable String schema;
    private final String clusterName;
    private final int connections;
    private final Duration answerTimeout;
    private final Duration connectTimeout;
    private final Duration loginTimeout;
    private final Duration heartbeat;
    private final Duration pollInterval;
    private final boolean sessionWatch;
    private final boolean restartWait;
    private final Duration sessionGrace;
    private final int watchedSessions;
    private final int queueLimit;

    private PostgresLeaseStoreConfig(Builder builder) {
        url = builder.url;
        dataSource = builder.dataSource;
        pollInterval = builder.pollInterval;
        schema = builder.schema;
        clusterName = builder.clusterName;
        connections = builder.connections;
        answerTimeout = builder.answerTimeout;
        connectTimeout = builder.connectTimeout;
        loginTimeout = builder.loginTimeout;
        heartbeat = builder.heartbeat;
        sessionWatch = builder.sessionWatch;
        restartWait = builder.restartWait;
        sessionGrace = builder.sessionGrace;
        watchedSessions = builder.watchedSessions;
        queueLimit = builder.queueLimit;
        properties = url == null ? Map.of() : driverProperties(url, builder);
    }

    private static Map<String, String> driverProperties(PostgresUrl url, Builder builder) {
        Map<String, String> all = new LinkedHashMap<>(url.properties());
        all.putIfAbsent("ApplicationName", "highlander");
        all.putIfAbsent("tcpKeepAlive", "true");
        // Planning a call of a function is nothing; and statements without a name pass every pooler.
        all.putIfAbsent("prepareThreshold", "0");
        all.putIfAbsent("connectTimeout", Long.toString(Math.max(1, builder.connectTimeout.toSeconds())));
        if (!builder.password.isEmpty()) {
            all.put("password", builder.password);
        }
        return Map.copyOf(all);
    }

    /**
     * Returns the defaults for this database.
     *
     * @throws IllegalArgumentException if it is not a URL of PostgreSQL
     */
    public static PostgresLeaseStoreConfig of(String url) {
        return builder(url).build();
    }

    /**
     * Returns a builder with the defaults for this database.
     *
     * @param url a connection string as libpq takes it, {@code postgres://user:password@host:5432/name?sslmode=…} or
     *     {@code host=… dbname=…}, or a {@code jdbc:postgresql://} URL; the {@code PG*} variables give what it leaves
     *     out. Several hosts are separated by commas, of which the primary is used
     * @throws IllegalArgumentException if it is not such a URL; the message hides the password
     */
    public static Builder builder(String url) {
        return new Builder(PostgresUrl.parse(url), null);
    }

    /**
     * Returns a builder with the defaults for the application's own connection pool.
     *
     * <p>So that renewals never wait behind the application, the store opens {@linkplain Builder#connections
     * connections} of its own with the settings of a HikariCP pool, and keeps one connection of any other data source.
     * It never closes the data source. It has no session of its own: a crashed owner's leases end when they expire, and
     * waiting candidates {@linkplain Builder#pollInterval poll}. {@code connectTimeout} and the settings of the session
     * watch have no effect.
     *
     * @param dataSource connects to the primary; outlives the store
     */
    public static Builder using(DataSource dataSource) {
        return new Builder(null, Objects.requireNonNull(dataSource, "dataSource"));
    }

    /** Returns the URL. Call it only if there is no {@link #dataSource}. */
    PostgresUrl url() {
        return Objects.requireNonNull(url, "a store on a DataSource has no URL");
    }

    /** Returns null if the store makes its own connections. */
    @Nullable
    DataSource dataSource() {
        return dataSource;
    }

    /**
     * Describes the database for messages. It avoids the data source's {@code toString}, which might show a password.
     */
    String location() {
        return dataSource == null ? url().toString() : "DataSource(" + dataSource.getClass().getName() + ")";
    }

    Duration pollInterval() {
        return pollInterval;
    }

    /** Returns the driver's properties, with the password. */
    Map<String, String> properties() {
        return properties;
    }

    /** Returns null if the search path decides. */
    @Nullable
    String schema() {
        return schema;
    }

    String clusterName() {
        return clusterName;
    }

    int connections() {
        return connections;
    }

    Duration answerTimeout() {
        return answerTimeout;
    }

    Duration loginTimeout() {
        return loginTimeout;
    }

    Duration connectTimeout() {
        return connectTimeout;
    }

    Duration heartbeat() {
        return heartbeat;
    }

    boolean sessionWatch() {
        return sessionWatch;
    }

    boolean restartWait() {
        return restartWait;
    }

    Duration sessionGrace() {
        return sessionGrace;
    }

    int watchedSessions() {
        return watchedSessions;
    }

    int queueLimit() {
        return queueLimit;
    }

    /** Describes the settings without secrets. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(location()).append(schema == null ? "" : " schema=" + schema);
        properties.entrySet().stream().filter(property -> !property.getKey().equals("user"))
                .sorted(Map.Entry.comparingByKey()).forEach(property -> text.append(' ').append(property.getKey())
                        .append('=').append(PostgresUrl.isSecret(property) ? "***" : property.getValue()));
        return text.toString();
    }

    /** Builds a {@link PostgresLeaseStoreConfig}. Every setting has a default. */
    public static final class Builder {
        private final @Nullable PostgresUrl url;
        private final @Nullable DataSource dataSource;
        private String password = "";
        private @Nullable String schema;
        private String clusterName = "";
        private int connections = 2;
        private Duration answerTimeout = Duration.ofSeconds(2);
        private Duration loginTimeout = FirstConnection.TIMEOUT;
        private Duration connectTimeout = Duration.ofSeconds(3);
        private Duration heartbeat = Duration.ofSeconds(5);
        private Duration pollInterval = Duration.ofMillis(500);
        private boolean sessionWatch;
        private boolean restartWait = FailoverWait.restartWaitByDefault();
        private Duration sessionGrace = Duration.ofMillis(50);
        private int watchedSessions = 4;
        private int queueLimit = 100_000;

        private Builder(@Nullable PostgresUrl url, @Nullable DataSource dataSource) {
            this.url = url;
            this.dataSource = dataSource;
        }

        /** Sets the password, which overrides any in the URL. */
        public Builder password(String value) {
            password = value;
            return this;
        }

        /**
         * Sets the schema of the tables: 1 to 40 lowercase letters, digits and underscores. The default is
         * {@code public} if they already exist there, and otherwise follows {@code search_path}.
         */
        public Builder schema(String value) {
            schema = value;
            return this;
        }

        /** Sets the value of the {@code cluster_name} column; empty by default. */
        public Builder clusterName(String value) {
            clusterName = value;
            return this;
        }

        /**
         * Sets the number of connections for lease requests: 1 to 64, 2 by default. The store also has one for
         * notifications, and one for each process that it watches while it waits for a lease.
         */
        public Builder connections(int value) {
            connections = value;
            return this;
        }

        /**
         * Sets how long a statement may take: 50 ms to 1 min, 2 s by default; for a batch that grants or renews it is
         * never more than a third of its shortest TTL.
         */
        public Builder responseTimeout(Duration value) {
            answerTimeout = value;
            return this;
        }

        /**
         * Sets how long making a connection to one host may take: 1 s to 1 min, in whole seconds. By default it is 3 s,
         * and 4 s for the first login.
         */
        public Builder connectTimeout(Duration value) {
            connectTimeout = value;
            loginTimeout = value;
            return this;
        }

        /** Sets the interval at which an idle session is checked: 100 ms to 10 min, 5 s by default. */
        public Builder heartbeat(Duration value) {
            heartbeat = value;
            return this;
        }

        /**
         * Sets how often a candidate checks whether a lease is free: 10 ms to 1 min, 500 ms by default. Only a store on
         * a data source polls.
         */
        public Builder pollInterval(Duration value) {
            pollInterval = value;
            return this;
        }

        /**
         * Sets whether a dead process's leases end as soon as the server detects its disconnection; false by default,
         * so that they end only by expiry. Turn it on only if a fence checks every write: the server cannot tell a
         * death from a connection that a firewall has reset, and then two processes own the lease until the first one's
         * deadline.
         */
        public Builder sessionWatch(boolean value) {
            sessionWatch = value;
            return this;
        }

        /** See {@link dev.highlander.ownership.Highlander.Builder#restartWait}, which has the same default. */
        public Builder restartWait(boolean value) {
            restartWait = value;
            return this;
        }

        /**
         * Sets how long a process whose session has ended may take to open another before it counts as dead: 0 to 10 s,
         * 50 ms by default.
         */
        public Builder sessionGrace(Duration value) {
            sessionGrace = value;
            return this;
        }

        /**
         * Sets the maximum number of other processes that are watched, each with a connection: 0 to 64, 4 by default.
         * The others' leases end by time.
         */
        public Builder watchedSessions(int value) {
            watchedSessions = value;
            return this;
        }

        /**
         * Sets how many requests may wait for a connection before more are rejected: 1 to 10,000,000, 100,000 by
         * default.
         */
        public Builder queueLimit(int value) {
            queueLimit = value;
            return this;
        }

        /**
         * Validates and builds the configuration.
         *
         * @throws IllegalArgumentException if a setting is invalid; the message gives the field, its value and what was
         *     expected
         */
        public PostgresLeaseStoreConfig build() {
            if (schema != null && !SCHEMA.matcher(schema).matches()) {
                throw new IllegalArgumentException("schema: '" + schema
                        + "', expected 1 to 40 small letters, digits or '_', beginning with a letter or '_'");
            }
            if (dataSource != null && !password.isEmpty()) {
                throw new IllegalArgumentException(
                        "password: set, expected none with a DataSource, which has its own login");
            }
            if (clusterName.length() > 253) {
                throw new IllegalArgumentException(
                        "clusterName: " + clusterName.length() + " characters, expected 253 or less");
            }
            within("connections", connections, 1, 64);
            within("watchedSessions", watchedSessions, 0, 64);
            within("queueLimit", queueLimit, 1, 10_000_000);
            within("responseTimeout", answerTimeout, Duration.ofMillis(50), Duration.ofMinutes(1));
            within("connectTimeout", connectTimeout, Duration.ofSeconds(1), Duration.ofMinutes(1));
            within("heartbeat", heartbeat, Duration.ofMillis(100), Duration.ofMinutes(10));
            within("pollInterval", pollInterval, Duration.ofMillis(10), Duration.ofMinutes(1));
            within("sessionGrace", sessionGrace, Duration.ZERO, Duration.ofSeconds(10));
            return new PostgresLeaseStoreConfig(this);
        }

        private static void within(String field, int value, int least, int most) {
            if (value < least || value > most) {
                throw new IllegalArgumentException(field + ": " + value + ", expected " + least + " to " + most);
            }
        }

        private static void within(String field, Duration value, Duration least, Duration most) {
            if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
                throw new IllegalArgumentException(
                        field + ": " + value.toMillis() + "ms, expected " + least.toMillis() + "ms to "
                                + most.toMillis() + "ms");
            }
        }
    }
}
