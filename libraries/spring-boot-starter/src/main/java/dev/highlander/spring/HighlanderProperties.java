package dev.highlander.spring;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code highlander}.
 *
 * @param store Where the leases are kept. By default the application's DataSource or its Redis, whichever it has.
 * @param group Prefix of all lease names; replicas with the same group exclude each other. By default spring.application.name.
 * @param holder Name of this replica in logs and in the store. By default pid@host.
 * @param ttl How long a lease outlives a replica that has crashed or is cut off. At least 500ms.
 * @param leadership Leader election.
 * @param postgres Settings of the PostgreSQL store.
 * @param redis Settings of the Redis store.
 */
@ConfigurationProperties("highlander")
public record HighlanderProperties(@Nullable Store store, @Nullable String group, @Nullable String holder,
        @DefaultValue("15s") Duration ttl, @DefaultValue Election leadership, @DefaultValue Postgres postgres,
        @DefaultValue Redis redis) {
    /** The stores that the starter can open by itself. For any other, define a {@code LeaseStore} bean. */
    public enum Store {
        /** The application's {@code DataSource} for PostgreSQL. */
        POSTGRES,
        /** The Redis of the application's {@code RedisConnectionFactory}. */
        REDIS,
        /** This process's memory, which excludes no other replica: for tests. */
        MEMORY,
        /** The application's {@code DataSource} for MySQL or MariaDB. */
        MYSQL
    }

    /**
     * Leader election.
     *
     * @param enabled Whether the replicas elect a leader.
     */
    public record Election(@DefaultValue("true") boolean enabled) {}

    /**
     * The PostgreSQL store.
     *
     * @param schema Schema of the lease tables. By default that of the DataSource's search path.
     */
    public record Postgres(@Nullable String schema) {}

    /**
     * The Redis store.
     *
     * @param keyPrefix Prefix of the keys.
     * @param replicas How many Redis replicas must acknowledge a write. By default half of those that the primary has had.
     */
    public record Redis(@DefaultValue("highlander:") String keyPrefix, @Nullable Integer replicas) {}
}
