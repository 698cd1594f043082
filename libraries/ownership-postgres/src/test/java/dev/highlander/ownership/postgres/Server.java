package dev.highlander.ownership.postgres;

import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.server.PostgresServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A PostgreSQL server for lease stores; the shared one runs until the JVM ends, and each test class has a database of its own there. */
final class Server extends PostgresServer {
    static final SystemTime TIME = new SystemTime("test-timer");
    private static @Nullable Server shared;

    private Server(@Nullable Path data) {
        super(data, Map.of());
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

    String database() {
        return emptyDatabase();
    }

    String url(String database) {
        return "postgres://postgres@127.0.0.1:" + port() + "/" + database;
    }

    PostgresLeaseStore open(String database) {
        return open(database, config -> config);
    }

    PostgresLeaseStore openWatching(String database) {
        return open(database, config -> config.sessionWatch(true));
    }

    PostgresLeaseStore open(String database, UnaryOperator<PostgresLeaseStoreConfig.Builder> config) {
        return PostgresLeaseStore.open(config.apply(PostgresLeaseStoreConfig.builder(url(database))).build(), TIME);
    }

    /** Waits for an answer as long as it may reasonably take. */
    static <T> T call(CompletionStage<T> answer) {
        try {
            return answer.toCompletableFuture().get(30, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new AssertionError(e);
        } catch (TimeoutException e) {
            throw new AssertionError("no answer", e);
        }
    }

    /** Lets time pass. */
    static void pass(Duration duration) {
        await().pollDelay(duration).atMost(duration.plusSeconds(60)).until(() -> true);
    }
}
