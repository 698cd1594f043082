package dev.highlander.controlplane.node.runtime.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import dev.highlander.controlplane.node.runtime.Stats;
import java.io.IOException;
import java.util.Optional;

/** Reads a container's counters. docker-java's own command lacks {@code one-shot}, without which Docker waits for a second sample. */
final class ContainerStats {
    private static final ObjectMapper JSON = new ObjectMapper();

    private ContainerStats() {}

    /** Empty if the container is gone. */
    static Optional<Stats> read(DockerClient engine, String container) throws IOException {
        Request request = Request.builder().method(Request.Method.GET).path("/containers/" + container + "/stats?stream=false&one-shot=true").build();
        try (Response response = ((DockerClientImpl) engine).getHttpClient().execute(request)) {
            if (response.getStatusCode() == 404) {
                return Optional.empty();
            }
            JsonNode body = JSON.readTree(response.getBody());
            if (response.getStatusCode() != 200) {
                throw new IOException("Docker has no statistics of container " + container + ": " + body.path("message").asText());
            }
            return Optional.of(new Stats(body.at("/cpu_stats/cpu_usage/total_usage").asLong(), body.at("/memory_stats/usage").asLong(), body.at("/pids_stats/current").asInt()));
        }
    }
}
