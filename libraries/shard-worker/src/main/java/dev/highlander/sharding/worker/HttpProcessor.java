package dev.highlander.sharding.worker;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.ownership.fence.HttpFence;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/**
 * Posts each object as JSON to a URL. A 2xx response means success. The request carries the lease and epoch, so that a
 * receiver with a {@link dev.highlander.ownership.fence.HttpFenceGate} rejects requests from a former owner.
 */
final class HttpProcessor implements Processor {
    private static final int MAX_ERROR_LENGTH = 500;

    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient client;
    private final URI address;

    HttpProcessor(URI address) {
        this.address = address;
        // Without TLS, Java asks for HTTP/2 with an Upgrade header, and servers such as uvicorn then drop the request's body.
        this.client = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5))
                .version("https".equalsIgnoreCase(address.getScheme())
                        ? HttpClient.Version.HTTP_2
                        : HttpClient.Version.HTTP_1_1)
                .build();
    }

    @Override
    public void process(Task task) throws IOException, InterruptedException {
        send(HttpFence.stamp(post(task, task.object()), task.lease(), task.epoch()));
    }

    @Override
    public void processAll(List<Task> tasks) throws IOException, InterruptedException {
        send(post(tasks.getFirst(), TaskList.of(tasks)));
    }

    private HttpRequest.Builder post(Task task, Object body) throws IOException {
        return HttpRequest.newBuilder(address).timeout(task.longest()).header(HttpFence.HOLDER, task.shard())
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(json.writeValueAsBytes(body)));
    }

    private void send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() < 200 || response.statusCode() > 299) {
            String body = response.body();
            throw new IOException(address.getHost() + " answered " + response.statusCode() + ": "
                    + body.substring(0, Math.min(MAX_ERROR_LENGTH, body.length())).strip());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
