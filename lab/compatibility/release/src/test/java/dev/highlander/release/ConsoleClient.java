package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.TreeMap;

/** A client of the console that a child process has announced. */
final class ConsoleClient {
    static final String URL = "console +(http://127\\.0\\.0\\.1:\\d+/)";

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final URI base;

    ConsoleClient(Child child) {
        base = URI.create(child.awaitOutput(URL));
    }

    URI url() {
        return base;
    }

    String get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(base.resolve(path)));
    }

    JsonNode json(String path) throws IOException, InterruptedException {
        return Inventory.JSON.readTree(get(path));
    }

    /** The status of each workload by its name. */
    Map<String, JsonNode> workloads() throws IOException, InterruptedException {
        Map<String, JsonNode> workloads = new TreeMap<>();
        json("/api/workloads").path("data")
                .forEach(kind -> kind.forEach(workload -> workloads.put(workload.path("name").asText(), workload)));
        return workloads;
    }

    /** Sends {@code run}, {@code restart}, {@code suspend} or {@code resume}. */
    void post(String workload, String action) throws IOException, InterruptedException {
        send(HttpRequest.newBuilder(base.resolve("/api/workloads/" + workload + "/" + action))
                .header("X-Highlander-Intent", action).POST(HttpRequest.BodyPublishers.noBody()));
    }

    private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = HTTP.send(request.timeout(Child.TIMEOUT).build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", response.uri(), response.body()).isEqualTo(200);
        return response.body();
    }
}
