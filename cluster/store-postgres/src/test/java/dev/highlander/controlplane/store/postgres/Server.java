package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.testsupport.server.PostgresServer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A PostgreSQL server for stores; the shared one runs until the JVM ends, and each store has a database of its own there. */
final class Server extends PostgresServer {
    private static final String TEMPLATE = "migrated";
    private static @Nullable Server shared;

    private final AtomicInteger copies = new AtomicInteger();
    private boolean migrated;

    private Server(@Nullable Path data) {
        // Nobody cuts the power here, and a shared machine's disk takes its time.
        super(data, Map.of("fsync", "off"));
    }

    /** The server that all tests share which don't disturb it. */
    public static synchronized Server shared() {
        if (shared == null) {
            shared = new Server(null);
        }
        return shared;
    }

    /** A server of its own. */
    static Server in(Path data) {
        return new Server(data.resolve("data"));
    }

    /** A new database with an empty log; copying one that has it is much faster than making it. */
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

    /** Ends all connections to a database but the one that says so, as an administrator may; returns how many. */
    int endConnections(String database) {
        return Integer.parseInt(
                query("postgres", "select count(pg_terminate_backend(pid)) from pg_stat_activity where datname = '"
                        + database + "'").getFirst());
    }
}
