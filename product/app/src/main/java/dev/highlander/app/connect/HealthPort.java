package dev.highlander.app.connect;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.app.cli.UserError;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves {@code /healthz} (also as {@code /livez}) and {@code /readyz}: 200, or 503 with the reason. */
public final class HealthPort implements AutoCloseable {
    private final HttpServer server;
    /** Platform threads, which a busy processor cannot starve; one for each request, so that a slow client holds up no probe. */
    private final ExecutorService threads = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("health-", 0).factory());

    /** One aspect of a process's health. Must not block. */
    @FunctionalInterface
    public interface Check {
        /** What is wrong; empty if nothing is. */
        Optional<String> problem();
    }

    /**
     * Starts the server.
     *
     * @throws UserError if the port is taken
     */
    public HealthPort(InetSocketAddress address, Check live, Check ready) throws IOException {
        try {
            this.server = HttpServer.create(address, 0);
        } catch (BindException e) {
            throw new UserError("port " + address.getPort() + " is taken; choose another with --health-port");
        }
        server.createContext("/healthz", exchange -> respond(exchange, live));
        server.createContext("/livez", exchange -> respond(exchange, live));
        server.createContext("/readyz", exchange -> respond(exchange, () -> live.problem().or(ready::problem)));
        server.setExecutor(threads);
        server.start();
    }

    /**
     * A port on all addresses, as a kubelet needs it.
     *
     * @throws UserError if the number is not a valid port
     */
    public static InetSocketAddress everywhere(int port) {
        if (port < 0 || port > 65_535) {
            throw new UserError("--health-port is " + port + "; expected 0 to 65535");
        }
        return new InetSocketAddress(port);
    }

    /** Serves another path on the same port. */
    public void serve(String path, HttpHandler handler) {
        server.createContext(path, handler);
    }

    /** The port that it listens on. */
    public int port() {
        return server.getAddress().getPort();
    }

    private static void respond(HttpExchange exchange, Check check) throws IOException {
        try (exchange) {
            Optional<String> problem = check.problem();
            byte[] text = (problem.orElse("ok") + "\n").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            exchange.sendResponseHeaders(problem.isEmpty() ? 200 : 503, text.length);
            exchange.getResponseBody().write(text);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdown();
    }
}
