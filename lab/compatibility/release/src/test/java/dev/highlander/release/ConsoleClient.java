package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /** The periods in which a pod ran the workload, newest first. */
    List<String> timeline(String workload) throws IOException, InterruptedException {
        return detail(workload).at("/timeline/entries").valueStream()
                .filter(entry -> entry.path("type").asText().equals("held"))
                .map(entry -> Stream.of("slot", "pod", "node", "from", "to", "ongoing", "reason")
                        .map(field -> field + "=" + entry.path(field).asText()).collect(Collectors.joining(" ")))
                .toList();
    }

    JsonNode detail(String workload) throws IOException, InterruptedException {
        return json("/api/workloads/default/" + workload + "/detail").path("data");
    }

    /** Sends an action such as {@code run} or {@code restart}, which a query may follow. */
    void post(String workload, String action) throws IOException, InterruptedException {
        send(HttpRequest.newBuilder(base.resolve("/api/workloads/" + workload + "/" + action))
                .header("X-Highlander-Intent", action.replaceFirst("\\?.*", ""))
                .POST(HttpRequest.BodyPublishers.noBody()));
    }

    private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = HTTP.send(request.timeout(Child.TIMEOUT).build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", response.uri(), response.body()).isEqualTo(200);
        return response.body();
    }
}
