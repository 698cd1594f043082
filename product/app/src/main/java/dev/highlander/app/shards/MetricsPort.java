package dev.highlander.app.shards;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.app.cli.UserError;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Serves {@code /metrics} on loopback, for a scraper on the same machine or in the same pod. */
final class MetricsPort implements AutoCloseable {
    private static final ExpositionFormats FORMATS = ExpositionFormats.init();
    private final HttpServer server;

    /**
     * Starts the server.
     *
     * @param port 0 for any free port
     * @throws UserError if the port is taken
     */
    MetricsPort(int port, PrometheusRegistry registry) throws IOException {
        try {
            this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        } catch (BindException e) {
            throw new UserError("port " + port + " is taken; choose another with --metrics-port");
        }
        server.createContext("/metrics", exchange -> respond(exchange, registry));
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    static void respond(HttpExchange exchange, PrometheusRegistry registry) throws IOException {
        try (exchange) {
            ExpositionFormatWriter writer = FORMATS.findWriter(exchange.getRequestHeaders().getFirst("Accept"));
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            writer.write(text, registry.scrape());
            exchange.getResponseHeaders().set("Content-Type", writer.getContentType());
            exchange.sendResponseHeaders(200, text.size());
            text.writeTo(exchange.getResponseBody());
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
