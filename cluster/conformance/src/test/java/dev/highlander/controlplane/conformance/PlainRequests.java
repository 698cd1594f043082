package dev.highlander.controlplane.conformance;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.net.URI;

/** Sends requests with custom headers and bodies, to test what client libraries hide. */
record PlainRequests(KubernetesClient client) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * A response.
     *
     * @param type the media type, with its parameters
     */
    record Answer(int status, String type, JsonNode body) {
        /** The error message. */
        String message() {
            return body.path("message").asText();
        }
    }

    /** Reads a path. */
    Answer get(String path, String accept) {
        return send(request(path).header("Accept", accept).build());
    }

    /** Posts to a path. */
    Answer post(String path, String accept, String body) {
        return send(request(path).header("Accept", accept).post("application/json", body).build());
    }

    /** Sends a server-side apply with the field manager {@code test}. */
    Answer apply(String path, String options, String yaml) {
        return send(request(path + "?fieldManager=test" + options)
                .method("PATCH", "application/apply-patch+yaml", yaml).build());
    }

    private HttpRequest.Builder request(String path) {
        return client.getHttpClient().newHttpRequestBuilder().uri(URI.create(client.getMasterUrl().toString())
                .resolve(path));
    }

    private Answer send(HttpRequest request) {
        HttpResponse<String> answer = client.getHttpClient().sendAsync(request, String.class).join();
        String type = answer.headers("Content-Type").stream().findFirst().orElse("");
        try {
            return new Answer(answer.code(), type, JSON.readTree(answer.body()));
        } catch (JsonProcessingException e) {
            throw new AssertionError(answer.code() + " " + type + ": " + answer.body(), e);
        }
    }
}
