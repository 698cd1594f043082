package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.patch.MergePatch;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends requests whose JSON bodies are written with single quotes. */
record Api(KubernetesClient client) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static Api of(TestCluster cluster) {
        return new Api(cluster.client());
    }

    /** Parses JSON written with single quotes. */
    static JsonNode tree(String text) {
        try {
            return JSON.readTree(text.replace('\'', '"'));
        } catch (IOException e) {
            throw new UncheckedIOException(text, e);
        }
    }

    JsonNode create(String path, String object) {
        return call("POST", path, tree(object));
    }

    JsonNode update(String path, JsonNode object) {
        return call("PUT", path, object);
    }

    JsonNode get(String path) {
        return call("GET", path, null);
    }

    JsonNode delete(String path) {
        return call("DELETE", path, null);
    }

    /** Reads an object, changes it by a merge patch, and writes it back. */
    JsonNode patch(String path, String patch) {
        return call("PUT", path, MergePatch.apply((ObjectNode) get(path), (ObjectNode) tree(patch)));
    }

    /** Sends a request that must fail, and returns its Status. */
    JsonNode refused(String method, String path, @Nullable String object) {
        try {
            JsonNode answer = call(method, path, object == null ? null : tree(object));
            throw new AssertionError(method + " " + path + " was not refused: " + answer);
        } catch (KubernetesClientException e) {
            assertThat(e.getStatus()).as(e.toString()).isNotNull();
            return JSON.valueToTree(e.getStatus());
        }
    }

    private JsonNode call(String method, String path, @Nullable JsonNode object) {
        try {
            return JSON.readTree(Objects.requireNonNull(client.raw(path, method, object)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
