package dev.highlander.controlplane.apiserver.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import dev.highlander.controlplane.apiserver.schema.RawDocuments;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A valid object of {@code objects.yaml}.
 *
 * @param id empty if it is not mutated
 * @param status written after the creation, if it is an object
 * @param values lists of values by JSON pointer
 */
record Sample(String id, ObjectNode object, JsonNode status, JsonNode values) {
    static List<Sample> all() throws IOException {
        return RawDocuments.yaml(resource("objects.yaml")).valueStream()
                .map(entry -> new Sample(entry.path("id").asText(),
                        (ObjectNode) entry.path("object"), entry.path("status"), entry.path("values")))
                .toList();
    }

    static byte[] resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(Sample.class.getResourceAsStream("/differential/" + name), name)) {
            return in.readAllBytes();
        }
    }

    @Nullable
    Kind kindIn(Registry.Snapshot kinds) {
        return kinds.findByKind(GroupVersion.parse(object.path("apiVersion").asText()), object.path("kind").asText());
    }

    String collection(Kind kind) {
        return (kind.group().isEmpty() ? "/api/" : "/apis/") + kind.groupVersion().apiVersion()
                + (kind.namespaced() ? "/namespaces/" + object.at("/metadata/namespace").asText() : "") + "/"
                + kind.plural();
    }

    String path(Kind kind) {
        return collection(kind) + "/" + object.at("/metadata/name").asText();
    }

    /** Waits until a real server's caches hold what the object refers to. */
    void awaitAcceptable(Server server, Kind kind) {
        await().pollDelay(Duration.ZERO).pollInSameThread().atMost(Duration.ofSeconds(60)).untilAsserted(
                () -> expect(201, server.send("POST", collection(kind) + "?dryRun=All", Json.bytes(object))));
    }

    /** Creates the object and writes its status. */
    void store(Server server, Kind kind) throws IOException {
        ObjectNode stored = expect(201, server.send("POST", collection(kind), Json.bytes(object)));
        if (status.isObject()) {
            expect(200, server.send("PUT", path(kind) + "/status", Json.bytes(stored.set("status", status))));
        }
        if (kind.plural().equals("apiservices")) {
            // The server adds the condition in the background, and some cases edit it.
            await().atMost(Duration.ofMinutes(1)).until(() -> stored(server, kind).at("/status/conditions").has(0));
        }
    }

    ObjectNode stored(Server server, Kind kind) throws IOException {
        return expect(200, server.send("GET", path(kind), new byte[0]));
    }

    private ObjectNode expect(int code, Response response) {
        assertThat(response.status()).as("%s: %s", id, response.body()).isEqualTo(code);
        return response.body();
    }
}
