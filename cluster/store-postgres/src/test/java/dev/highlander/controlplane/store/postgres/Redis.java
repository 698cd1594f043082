package dev.highlander.controlplane.store.postgres;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import redis.embedded.RedisServer;

/** A real Redis server for tests; the shared one runs until the JVM ends. */
final class Redis implements AutoCloseable {
    private static @Nullable Redis shared;

    private final int port;
    private RedisServer server;

    private Redis(int port) throws IOException {
        this.port = port;
        this.server = start(port);
    }

    /** The server that all tests share which don't disturb it. */
    static synchronized Redis shared() {
        if (shared == null) {
            Redis redis = start();
            Runtime.getRuntime().addShutdownHook(new Thread(redis::close, "redis-end"));
            shared = redis;
        }
        return shared;
    }

    /** A server of its own. */
    static Redis start() {
        try {
            return new Redis(freePort());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return free.getLocalPort();
        }
    }

    int port() {
        return port;
    }

    String uri() {
        return "redis://127.0.0.1:" + port;
    }

    /** Ends it and starts it again, with all that it knew gone. */
    void restart() {
        try {
            server.stop();
            server = start(port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Does something by a client that is none of ours. */
    <T> T raw(Function<RedisCommands<String, String>, T> action) {
        RedisClient client = RedisClient.create(uri());
        try (StatefulRedisConnection<String, String> connection = client.connect()) {
            return action.apply(connection.sync());
        } finally {
            client.shutdown(0, 2, TimeUnit.SECONDS);
        }
    }

    private static RedisServer start(int port) throws IOException {
        RedisServer server = RedisServer.newRedisServer().port(port).bind("127.0.0.1").setting("save \"\"").build();
        server.start();
        return server;
    }

    @Override
    public void close() {
        try {
            server.stop();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
