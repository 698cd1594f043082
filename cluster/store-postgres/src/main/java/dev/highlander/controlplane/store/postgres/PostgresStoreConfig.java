package dev.highlander.controlplane.store.postgres;

import io.lettuce.core.RedisURI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Where the log is, who is told of changes, and how long to wait for either. Shows no password, whatever it is turned into. */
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
     * Begins with the defaults for a database.
     *
     * @param url the database as JDBC has it, without parameters: {@code jdbc:postgresql://host:5432/name}; several hosts are
     *     separated by commas
     * @throws IllegalArgumentException if it is not such a URL
     */
    public static Builder builder(String url) {
        if (!URL.matcher(url).matches()) {
            // Not shown: somebody may have written a password into it.
            throw new IllegalArgumentException(
                    "url: expected jdbc:postgresql://host:5432/name, with user, password and parameters given apart");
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

    /** The database as users write it, for logs and messages: no secrets. */
    @Override
    public String toString() {
        String user = properties.getOrDefault("user", "");
        return url.replaceFirst("^jdbc:postgresql://", "postgres://" + (user.isEmpty() ? "" : user + "@"));
    }

    /** Collects what differs from the defaults. */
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

        /** Properties of the PostgreSQL JDBC driver, by its names: {@code user}, {@code password}, {@code sslmode} and the like. */
        public Builder properties(Map<String, String> values) {
            properties.putAll(values);
            return this;
        }

        /** The password; an empty one changes nothing. */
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
         * The schema that the tables are in: 1 to 40 small letters, digits and underscores. By default {@code public} if they are there
         * already, and otherwise what {@code search_path} says.
         */
        public Builder schema(String value) {
            schema = value;
            return this;
        }

        /**
         * The Redis whose streams tell all servers of changes; without one the database does by {@code NOTIFY}. All servers of a
         * store should be given the same.
         *
         * @param uri {@code redis://user:password@host:6379/0}, {@code rediss://…} or {@code redis-sentinel://…#primary}
         * @throws IllegalArgumentException if it is not such a URI; the message does not show it
         */
        public Builder events(String uri) {
            try {
                events = RedisURI.create(uri);
            } catch (RuntimeException e) {
                // Without the cause, whose text may quote a part of a password.
                throw new IllegalArgumentException(
                        "events: expected redis://user:password@host:6379/0 with percent escapes for special characters");
            }
            return this;
        }

        /**
         * How large a batch of changes may be in bytes to travel in the stream itself; of a larger one, only the news do. 64 KiB
         * by default; 0 keeps all objects out of Redis.
         */
        public Builder carriedBytes(int value) {
            carriedBytes = value;
            return this;
        }

        /** How long the database may take for an answer before the connection is given up: 100 ms to 5 min, 5 s by default. */
        public Builder answerTimeout(Duration value) {
            answerTimeout = value;
            return this;
        }

        /** How long writers and readers wait for a database that is away before they are told so: 0 to 5 min, 7 s by default. */
        public Builder patience(Duration value) {
            patience = value;
            return this;
        }

        /** The same for the start of the store: 0 to 1 h, 15 s by default. */
        public Builder startPatience(Duration value) {
            startPatience = value;
            return this;
        }

        /**
         * How often the log is looked at when nobody tells of news: 10 ms to 1 min, 1 s by default. All that a lost wake-up can
         * delay.
         */
        public Builder pollInterval(Duration value) {
            pollInterval = value;
            return this;
        }

        /** Gives up changes that the database has lost ({@link ChangesLostException}): revisions go on far beyond them, and all clients read anew. */
        public Builder acceptLoss(boolean value) {
            acceptLoss = value;
            return this;
        }

        /**
         * Checks everything and makes the configuration.
         *
         * @throws IllegalArgumentException naming the field, its value and what was expected
         */
        public PostgresStoreConfig build() {
            if (schema != null && !SCHEMA.matcher(schema).matches()) {
                throw new IllegalArgumentException("schema: '" + schema
                        + "', expected 1 to 40 small letters, digits or '_', beginning with a letter or '_'");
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
