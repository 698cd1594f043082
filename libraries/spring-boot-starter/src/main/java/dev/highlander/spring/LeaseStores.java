package dev.highlander.spring;

import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.DataSources;
import dev.highlander.ownership.internal.StoreProbe;
import dev.highlander.ownership.mysql.MySqlLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStoreConfig;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.spring.HighlanderProperties.Store;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Opens the lease store that {@code highlander.store} names, or else the one that matches the application's data source
 * or Redis connection. If the choice is ambiguous or the store does not work, the application fails to start.
 */
final class LeaseStores {
    private static final String REDIS_FACTORY = "org.springframework.data.redis.connection.RedisConnectionFactory";

    private final ApplicationContext context;
    private final HighlanderProperties properties;
    private final StartupProperties startup;
    private final RedisStartupProperties redisStartup;

    LeaseStores(ApplicationContext context, HighlanderProperties properties, StartupProperties startup,
            RedisStartupProperties redisStartup) {
        this.context = context;
        this.properties = properties;
        this.startup = startup;
        this.redisStartup = redisStartup;
    }

    LeaseStore open(TimeSource time, LeaseNames names) {
        Store configured = properties.store();
        Store kind = configured != null ? configured : detect();
        LeaseStore store = switch (kind) {
            case POSTGRES -> postgres(time);
            case MYSQL -> MySqlLeaseStore.open(dataSource(Store.MYSQL), startup.restartWait(), time);
            case REDIS -> redis(time);
            case MEMORY -> new InProcessLeaseStore(time);
        };
        probe(store, kind, names, time);
        return store;
    }

    /**
     * Adding a cache or upgrading must not move the leases, as old and new replicas would then not exclude each other. So the two mixed
     * set-ups that 0.2.0 accepted keep their store: PostgreSQL with Jedis, and MySQL with Lettuce.
     */
    private Store detect() {
        boolean redis = isPresent(REDIS_FACTORY) && RedisSettings.exist(context);
        boolean lettuce = redis && isPresent("io.lettuce.core.RedisClient") && RedisSettings.useLettuce(context);
        if (lettuce && !isPresent("org.postgresql.Driver")) {
            return Store.REDIS;
        }
        if (context.getBeanNamesForType(DataSource.class).length == 0) {
            if (redis) {
                return Store.REDIS;
            }
            throw new IllegalStateException(
                    "highlander.store: not set, and the application has neither a DataSource nor"
                            + " Redis; add one, define a LeaseStore bean, or set it to memory in tests");
        }
        String product = product(uniqueDataSource("not set"));
        Optional<Store> database = storeFor(product);
        if (database.isEmpty()) {
            if (redis) {
                return Store.REDIS;
            }
            throw unsupported("not set", product, "PostgreSQL, MySQL or MariaDB");
        }
        if (lettuce || (redis && database.get() == Store.MYSQL)) {
            throw new IllegalStateException("highlander.store: not set, and the application has both a " + product
                    + " DataSource and Redis; set it to " + name(database.get()) + " or redis");
        }
        return database.get();
    }

    private LeaseStore postgres(TimeSource time) {
        PostgresLeaseStoreConfig.Builder config = PostgresLeaseStoreConfig.using(dataSource(Store.POSTGRES))
                .restartWait(startup.restartWait());
        String schema = properties.postgres().schema();
        return PostgresLeaseStore.open((schema == null ? config : config.schema(schema)).build(), time);
    }

    private LeaseStore redis(TimeSource time) {
        if (!isPresent(REDIS_FACTORY) || !RedisSettings.exist(context)) {
            throw new IllegalStateException(
                    "highlander.store: redis, expected one RedisConnectionFactory bean, or a @Primary one;"
                            + " add spring-boot-starter-data-redis, or define a LeaseStore bean");
        }
        if (!isPresent("io.lettuce.core.RedisClient")) {
            throw new IllegalStateException("highlander.store: the leases are kept with Lettuce, which is missing; add"
                    + " io.lettuce:lettuce-core; an application on Jedis keeps it with spring.data.redis.client-type=jedis");
        }
        return RedisSettings.open(context, properties.redis(), startup.restartWait(), time);
    }

    /** Takes and releases a lease, unless the timeout is zero. That also creates a database's tables. */
    private void probe(LeaseStore store, Store kind, LeaseNames names, TimeSource time) {
        Duration ofRedis = kind == Store.REDIS ? redisStartup.startupTimeout() : null;
        Duration timeout = ofRedis != null ? ofRedis : startup.startupTimeout();
        try {
            if (timeout.isPositive()) {
                StoreProbe.await(store, time, timeout, properties.redis().keyPrefix(), names.probe());
            }
        } catch (LeaseStoreException e) {
            store.close();
            throw new IllegalStateException(
                    "highlander.store: " + e.getMessage() + "; to start while the store is down, set "
                            + (ofRedis != null ? "highlander.redis" : "highlander") + ".startup-timeout=0",
                    e);
        }
    }

    private DataSource dataSource(Store expected) {
        DataSource source = uniqueDataSource(name(expected));
        String product = product(source);
        if (!storeFor(product).equals(Optional.of(expected))) {
            throw unsupported(name(expected), product, expected == Store.POSTGRES ? "PostgreSQL" : "MySQL or MariaDB");
        }
        return source;
    }

    private DataSource uniqueDataSource(String setting) {
        DataSource source = context.getBeanProvider(DataSource.class).getIfUnique();
        if (source == null) {
            throw new IllegalStateException("highlander.store: " + setting
                    + ", expected one DataSource bean, or a @Primary one; otherwise define a LeaseStore bean");
        }
        return source;
    }

    private static String product(DataSource source) {
        try {
            return DataSources.product(source);
        } catch (SQLException e) {
            throw new IllegalStateException("highlander.store: cannot tell which database the DataSource connects to ("
                    + e.getMessage() + "); start the database first, or define a LeaseStore bean", e);
        }
    }

    private static Optional<Store> storeFor(String product) {
        return switch (product) {
            case "PostgreSQL" -> Optional.of(Store.POSTGRES);
            case "MySQL", "MariaDB" -> Optional.of(Store.MYSQL);
            default -> Optional.empty();
        };
    }

    private static IllegalStateException unsupported(String setting, String product, String expected) {
        return new IllegalStateException("highlander.store: " + setting + ", but the DataSource connects to " + product
                + ", expected " + expected
                + "; choose another store, define a LeaseStore bean, or set it to memory in tests");
    }

    private static String name(Store store) {
        return store.name().toLowerCase(Locale.ROOT);
    }

    private boolean isPresent(String type) {
        return ClassUtils.isPresent(type, context.getClassLoader());
    }
}
