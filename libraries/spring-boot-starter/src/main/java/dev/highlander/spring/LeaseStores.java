package dev.highlander.spring;

import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStoreConfig;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.spring.HighlanderProperties.Store;
import javax.sql.DataSource;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Opens the store that the application's own settings lead to. */
final class LeaseStores {
    private static final String LETTUCE_FACTORY = "org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory";

    private final ApplicationContext context;
    private final HighlanderProperties properties;

    LeaseStores(ApplicationContext context, HighlanderProperties properties) {
        this.context = context;
        this.properties = properties;
    }

    LeaseStore open(TimeSource time) {
        Store configured = properties.store();
        return switch (configured != null ? configured : detect()) {
            case POSTGRES -> postgres(time);
            case REDIS -> redis(time);
            case MEMORY -> new InProcessLeaseStore(time);
        };
    }

    /** Never prefers one: adding a cache must not move the leases, as old and new replicas would then not exclude each other. */
    private Store detect() {
        boolean postgres = hasPostgres();
        if (postgres == hasRedis()) {
            throw new IllegalStateException("highlander.store: not set, and the application has " + (postgres
                    ? "both a PostgreSQL DataSource and Redis; set it to postgres or redis"
                    : "neither a DataSource with the PostgreSQL driver nor Redis with Lettuce; add one, define a LeaseStore bean,"
                            + " or set it to memory in tests"));
        }
        return postgres ? Store.POSTGRES : Store.REDIS;
    }

    private LeaseStore postgres(TimeSource time) {
        DataSource source = hasPostgres() ? context.getBeanProvider(DataSource.class).getIfUnique() : null;
        if (source == null) {
            throw new IllegalStateException(
                    "highlander.store: postgres, expected the PostgreSQL driver and one DataSource bean,"
                            + " or a @Primary one; otherwise define a LeaseStore bean");
        }
        PostgresLeaseStoreConfig.Builder config = PostgresLeaseStoreConfig.using(source);
        String schema = properties.postgres().schema();
        return PostgresLeaseStore.open((schema == null ? config : config.schema(schema)).build(), time);
    }

    private LeaseStore redis(TimeSource time) {
        if (!hasRedis()) {
            throw new IllegalStateException("highlander.store: redis, expected a LettuceConnectionFactory bean;"
                    + " add spring-boot-starter-data-redis, or define a LeaseStore bean");
        }
        return RedisSettings.open(context, properties.redis().keyPrefix(), time);
    }

    private boolean hasPostgres() {
        return isPresent("org.postgresql.Driver") && context.getBeanNamesForType(DataSource.class).length > 0;
    }

    private boolean hasRedis() {
        return isPresent("io.lettuce.core.RedisClient") && isPresent(LETTUCE_FACTORY) && RedisSettings.exist(context);
    }

    private boolean isPresent(String type) {
        return ClassUtils.isPresent(type, context.getClassLoader());
    }
}
