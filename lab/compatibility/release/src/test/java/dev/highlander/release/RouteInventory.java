package dev.highlander.release;

import dev.highlander.console.Console;
import dev.highlander.console.ConsoleSettings;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.LeaderControl;
import dev.highlander.console.model.StatusSource;
import dev.highlander.console.model.WorkloadControl;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends a request to each route of a real console that shows {@link Samples}, and lists the status, headers and JSON fields of the response. */
final class RouteInventory {
    /** The console has no table of its routes, so they are named here. */
    private static final List<String> ROUTES = List.of("GET /", "GET /shards", "GET /healthz", "HEAD /healthz",
            "GET /health", "GET /readyz", "GET /metrics", "GET /status", "GET /debug/status", "GET /api/status",
            "GET /api/workloads", "GET /api/workloads/sample", "GET /api/workloads/sample/sample",
            "GET /api/workloads/sample?namespace=other", "GET /api/workloads/unknown", "GET /api/workload-names",
            "GET /api/pods", "GET /api/dbinfo", "GET /api/shards", "GET /api/history", "GET /api/raft",
            "GET /api/events-stream", "GET /api/shards-stream", "GET /api/session", "POST /api/session",
            "DELETE /api/session", "POST /api/step-down", "POST /api/step-down?successor=other",
            "POST /api/workloads/sample/suspend", "POST /api/workloads/sample/resume",
            "POST /api/workloads/sample/restart", "POST /api/workloads/sample/run",
            "POST /api/workloads/sample/sample/restart?kind=process&namespace=sample", "GET /api/logs/sample",
            "GET /api/logs/sample?pod=a&container=b&previous=true&tail=1&timestamps=true&sinceSeconds=1",
            "GET /api/logs/sample?sinceTime=2026-01-01T00:00:00Z", "GET /dashboard", "GET /controllers",
            "GET /workloads/process/sample/sample", "GET /api/summary", "GET /api/overview", "GET /api/controllers",
            "GET /nodes", "GET /api/node-loss",
            "GET /api/events", "GET /api/workloads/sample/sample/detail", "POST /api/workloads/sample/switchover",
            "GET /api/timeline/sample", "POST /api/workloads/sample/pause", "POST /api/workloads/sample/unpause",
            "POST /api/pause", "POST /api/unpause", "GET /api/expected-outage/sample",
            "POST /api/workloads/sample/cancel", "POST /api/workloads/sample/stop", "GET /api/logs/sample?run=sample",
            "GET /api/runs/sample", "GET /api/rollout/sample", "GET /servers", "GET /api/servers",
            "GET /api/servers/stop-blockers", "POST /api/servers/sample/drain",
            "POST /api/workloads/sample/signal?name=HUP",
            "POST /api/servers/sample/remove?confirmOff=true&forceFailover=true",
            "POST /api/servers/sample/resume", "POST /api/servers/sample/remove?confirmOff=true",
            "POST /api/workloads/sample/backfill?from=2026-01-01T00:00:00Z&to=2026-01-02T00:00:00Z&force=true");

    private RouteInventory() {}

    static Inventory take() throws IOException, InterruptedException {
        Inventory inventory = new Inventory();
        try (HttpClient client = HttpClient.newHttpClient();
                Console console = Console.start(ConsoleSettings.loopback(0), Samples.of(StatusSource.class),
                        Samples.of(LeaderControl.class), Samples.of(WorkloadControl.class),
                        new HighlanderMetrics(false), InstantSource.system())) {
            for (String route : ROUTES) {
                String[] parts = route.split(" ", 2);
                URI uri = URI.create("http://127.0.0.1:" + console.port() + parts[1]);
                HttpRequest request = HttpRequest.newBuilder(uri).timeout(Child.TIMEOUT)
                        .header("X-Highlander-Intent", uri.getPath().replaceFirst(".*/", ""))
                        .method(parts[0], HttpRequest.BodyPublishers.noBody()).build();
                add(inventory, route, client.send(request, HttpResponse.BodyHandlers.ofLines()));
            }
        }
        return inventory;
    }

    private static void add(Inventory inventory, String route, HttpResponse<Stream<String>> response)
            throws IOException {
        String type = response.headers().firstValue("Content-Type").orElse("").replaceFirst(";.*", "");
        inventory.add(route).put("status", response.statusCode()).put("contentType", type);
        response.headers().map().keySet().stream().filter(name -> name.regionMatches(true, 0, "x-highlander", 0, 12))
                .forEach(name -> inventory.add(route + " header " + name));
        try (Stream<String> lines = response.body()) {
            if (type.equals("application/json")) {
                inventory.addFields(route + " $", Inventory.JSON.readTree(lines.collect(Collectors.joining())));
            } else if (type.equals("text/event-stream")) {
                addState(inventory, route, lines);
            }
        }
    }

    /** Adds the first event named {@code state}. */
    private static void addState(Inventory inventory, String route, Stream<String> lines) throws IOException {
        String data = lines.limit(20).dropWhile(line -> !line.equals("event: state"))
                .filter(line -> line.startsWith("data:")).findFirst()
                .orElseThrow(() -> new IOException(route + " sent no event named state"));
        inventory.addFields(route + " state $", Inventory.JSON.readTree(data.substring("data:".length())));
    }
}
