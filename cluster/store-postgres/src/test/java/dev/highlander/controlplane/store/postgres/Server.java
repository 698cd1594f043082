package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.testsupport.server.PostgresServer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A PostgreSQL server for tests. The shared instance runs until the JVM exits and gives each store its own database.
 */
final class Server extends PostgresServer {
    private static final String TEMPLATE = "migrated";
    private static @Nullable Server shared;

    private final AtomicInteger copies = new AtomicInteger();
    private boolean migrated;

    private Server(@Nullable Path data) {
        // These tests simulate no power loss, and fsync is slow on a shared machine.
        super(data, Map.of("fsync", "off"));
    }

    /** The shared server, for tests that do not disrupt it. */
    public static synchronized Server shared() {
        if (shared == null) {
            shared = new Server(null);
        }
        return shared;
    }

    /** Creates a dedicated server. */
    static Server in(Path data) {
        return new Server(data.resolve("data"));
    }

    /** Creates a database with an empty log from a template, which is much faster than migrating. */
    synchronized String database() {
        if (!migrated) {
            execute("postgres", "create database " + TEMPLATE);
            open(TEMPLATE).close();
            migrated = true;
        }
        String name = "store_" + copies.incrementAndGet();
        execute("postgres", "create database " + name + " template " + TEMPLATE + " strategy file_copy");
        return name;
    }

    PostgresStoreConfig.Builder config(String database) {
        return config(database, port());
    }

    static PostgresStoreConfig.Builder config(String database, int port) {
        return PostgresStoreConfig.builder("jdbc:postgresql://127.0.0.1:" + port + "/" + database)
                .properties(Map.of("user", "postgres"));
    }

    Store open(String database) {
        return open(database, config -> config, StoreOptions.defaults());
    }

    Store open(String database, UnaryOperator<PostgresStoreConfig.Builder> config, StoreOptions options) {
        return PostgresStore.open(config.apply(config(database)).build(), options);
    }

    /** Terminates all other connections to a database and returns their number. */
    int endConnections(String database) {
        return Integer.parseInt(
                query("postgres", "select count(pg_terminate_backend(pid)) from pg_stat_activity where datname = '"
                        + database + "'").getFirst());
    }
}
