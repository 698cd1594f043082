package dev.highlander.app;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The training run for the client commands' start-up cache (JEP 514). The JVM loads every class of a cache at its start, so the commands get
 * sample responses from a minimal server on loopback: a real controller would add its classes to the cache.
 */
final class ClientTraining {
    /** The only argument of a training run. */
    static final String ARGUMENT = "--train-client";

    private static final String WORKLOAD = """
            {"namespace": "default", "name": "job", "type": "cronjob", "phase": "Scheduled", "healthy": true, "restarts": 0,
             "lastTransition": "2026-01-01T00:00:00Z", "timeline": {}, "details": {}}""";
    private static final Map<String, String> DATA = Map.of(
            "/api/workloads", "{\"cronjobs\": {\"job\": " + WORKLOAD + "}}",
            "/api/workloads/job/detail", WORKLOAD,
            "/api/runs/job",
            """
                    [{"name": "job-1", "startedAt": "2026-01-01T00:00:00Z", "result": "Running", "attempts": [{"pod": "job-1-a"}]}]""");

    private ClientTraining() {}

    /** Runs the common commands, and returns the highest exit code. */
    static int run() {
        HttpServer server;
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/",
                    ClientTraining::respond);
        } catch (IOException e) {
            throw new UncheckedIOException("the training run cannot listen on 127.0.0.1", e);
        }
        server.start();
        try {
            return Stream
                    .of("workloads", "workloads -o json", "workloads -o yaml", "logs job --tail 1", "runs job",
                            "describe job", "suspend job", "logs --help")
                    .mapToInt(command -> Main
                            .run((command + " --url http://127.0.0.1:" + server.getAddress().getPort()).split(" ", -1)))
                    .reduce(Main.run("--help"), Math::max);
        } finally {
            server.stop(0);
        }
    }

    private static void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            byte[] body = ("{\"data\": " + DATA.getOrDefault(path, "{}") + "}\n").getBytes(StandardCharsets.UTF_8);
            // As from a console, a log comes in chunks.
            exchange.sendResponseHeaders(200, path.startsWith("/api/logs/") ? 0 : body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
