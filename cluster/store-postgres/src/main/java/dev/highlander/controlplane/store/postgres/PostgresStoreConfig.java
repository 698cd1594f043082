package dev.highlander.controlplane.store.postgres;

import io.lettuce.core.RedisURI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The connection, notification and timeout settings of a {@link PostgresStore}. Its string form contains no password.
 */
public final class PostgresStoreConfig {
    private static final Pattern SCHEMA = Pattern.compile("[a-z_][a-z0-9_]{0,39}");
    private static final Pattern URL = Pattern.compile("jdbc:postgresql://[^/?#@\\s]*/[^/?#\\s]+");

    private final String url;
    private final Map<String, String> properties;
    private final @Nullable Path passwordFile;
    private final @Nullable String schema;
    private final @Nullable RedisURI events;
    private final int carriedBytes;
    private final Duration answerTimeout;
    private final Duration patience;
    private final Duration startPatience;
    private final Duration pollInterval;
    private final boolean acceptLoss;

    private PostgresStoreConfig(Builder builder) {
        url = builder.url;
        passwordFile = builder.passwordFile;
        schema = builder.schema;
        events = builder.events;
        carriedBytes = builder.carriedBytes;
        answerTimeout = builder.answerTimeout;
        patience = builder.patience;
        startPatience = builder.startPatience;
        pollInterval = builder.pollInterval;
        acceptLoss = builder.acceptLoss;
        Map<String, String> all = new TreeMap<>(builder.properties);
        all.putIfAbsent("ApplicationName", "highlander");
        all.putIfAbsent("tcpKeepAlive", "true");
        all.putIfAbsent("connectTimeout", "3");
        properties = Map.copyOf(all);
    }

    /**
     * Returns a builder with default settings.
     *
     * @param url a JDBC URL without parameters: {@code jdbc:postgresql://host:5432/name}; several hosts are separated
     *     by commas
     * @throws IllegalArgumentException if it is not such a URL
     */
    public static Builder builder(String url) {
        if (!URL.matcher(url).matches()) {
            // Do not quote the URL: it may contain a password.
            throw new IllegalArgumentException(
                    "url: expected jdbc:postgresql://host:5432/name, with user, password and parameters given separately");
        }
        return new Builder(url);
    }

    String url() {
        return url;
    }

    /** The driver's properties, with the password. */
    Map<String, String> properties() {
        return properties;
    }

    @Nullable
    Path passwordFile() {
        return passwordFile;
    }

    /** Null if the search path decides. */
    @Nullable
    String schema() {
        return schema;
    }

    @Nullable
    RedisURI events() {
        return events;
    }

    int carriedBytes() {
        return carriedBytes;
    }

    Duration answerTimeout() {
        return answerTimeout;
    }

    Duration patience() {
        return patience;
    }

    Duration startPatience() {
        return startPatience;
    }

    Duration pollInterval() {
        return pollInterval;
    }

    boolean acceptLoss() {
        return acceptLoss;
    }

    /** Returns a {@code postgres://} URL without secrets, for logs and messages. */
    @Override
    public String toString() {
        String user = properties.getOrDefault("user", "");
        return url.replaceFirst("^jdbc:postgresql://", "postgres://" + (user.isEmpty() ? "" : user + "@"));
    }

    /** Builds a {@link PostgresStoreConfig}. */
    public static final class Builder {
        private final String url;
        private final Map<String, String> properties = new TreeMap<>();
        private @Nullable Path passwordFile;
        private @Nullable String schema;
        private @Nullable RedisURI events;
        private int carriedBytes = 64 * 1024;
        private Duration answerTimeout = Duration.ofSeconds(5);
        private Duration patience = Duration.ofSeconds(7);
        private Duration startPatience = Duration.ofSeconds(15);
        private Duration pollInterval = Duration.ofSeconds(1);
        private boolean acceptLoss;

        private Builder(String url) {
            this.url = url;
        }

        /**
         * Adds properties of the PostgreSQL JDBC driver, such as {@code user}, {@code password} and {@code sslmode}.
         */
        public Builder properties(Map<String, String> values) {
            properties.putAll(values);
            return this;
        }

        /** Sets the password. An empty value is ignored. */
        public Builder password(String value) {
            if (!value.isEmpty()) {
                properties.put("password", value);
            }
            return this;
        }

        /** A file with the password, read for each new connection. Unless it is empty, it wins over {@link #password}. */
        public Builder passwordFile(Path value) {
            passwordFile = value;
            return this;
        }

        /**
         * Sets the tables' schema: 1 to 40 lowercase letters, digits and underscores. The default is {@code public} if
         * the tables already exist there, and otherwise follows {@code search_path}.
         */
        public Builder schema(String value) {
            schema = value;
            return this;
        }

        /**
         * Sends change notifications through Redis Streams instead of {@code NOTIFY}. All servers of a store should use
         * the same Redis.
         *
         * @param uri {@code redis://user:password@host:6379/0}, {@code rediss://…} or
         *     {@code redis-sentinel://…#primary}
         * @throws IllegalArgumentException if it is not such a URI; the message does not quote it
         */
        public Builder events(String uri) {
            try {
                events = RedisURI.create(uri);
            } catch (RuntimeException e) {
                // Omit the cause: its message may quote part of the password.
                throw new IllegalArgumentException(
                        "events: expected redis://user:password@host:6379/0 with percent escapes for special characters");
            }
            return this;
        }

        /**
         * Sets the largest batch, in bytes, whose payload is included in its Redis notification. The default is 64 KiB;
         * 0 keeps all objects out of Redis.
         */
        public Builder carriedBytes(int value) {
            carriedBytes = value;
            return this;
        }

        /** Sets the response timeout, after which a connection is dropped: 100 ms to 5 min, 5 s by default. */
        public Builder answerTimeout(Duration value) {
            answerTimeout = value;
            return this;
        }

        /** Sets the timeout of writes and linearizable reads during a database outage: 0 to 5 min, 7 s by default. */
        public Builder patience(Duration value) {
            patience = value;
            return this;
        }

        /** Sets the timeout for reaching the database at startup: 0 to 1 h, 15 s by default. */
        public Builder startPatience(Duration value) {
            startPatience = value;
            return this;
        }

        /**
         * Sets how often the log is polled without a notification: 10 ms to 1 min, 1 s by default. This bounds the
         * delay that a lost notification causes.
         */
        public Builder pollInterval(Duration value) {
            pollInterval = value;
            return this;
        }

        /**
         * Continues after data loss instead of throwing {@link ChangesLostException}. The revision jumps far past the
         * lost changes, and all clients relist.
         */
        public Builder acceptLoss(boolean value) {
            acceptLoss = value;
            return this;
        }

        /**
         * Validates the settings and builds the configuration.
         *
         * @throws IllegalArgumentException naming the field, its value and what was expected
         */
        public PostgresStoreConfig build() {
            if (schema != null && !SCHEMA.matcher(schema).matches()) {
                throw new IllegalArgumentException("schema: '" + schema
                        + "', expected 1 to 40 lowercase letters, digits or '_', beginning with a letter or '_'");
            }
            if (carriedBytes < 0) {
                throw new IllegalArgumentException("carriedBytes: " + carriedBytes + ", expected 0 or more");
            }
            within("answerTimeout", answerTimeout, Duration.ofMillis(100), Duration.ofMinutes(5));
            within("patience", patience, Duration.ZERO, Duration.ofMinutes(5));
            within("startPatience", startPatience, Duration.ZERO, Duration.ofHours(1));
            within("pollInterval", pollInterval, Duration.ofMillis(10), Duration.ofMinutes(1));
            return new PostgresStoreConfig(this);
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
