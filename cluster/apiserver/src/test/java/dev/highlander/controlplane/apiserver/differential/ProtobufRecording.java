package dev.highlander.controlplane.apiserver.differential;

import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Records how a real server encodes the stored samples as protobuf and as JSON, for {@code ProtobufBodyTest}. */
final class ProtobufRecording {
    private ProtobufRecording() {}

    static List<String> lines(String url, Path credentials, Registry.Snapshot kinds)
            throws IOException, GeneralSecurityException, InterruptedException {
        Server real = Server.at(url, credentials);
        String token = Files.readString(credentials.resolve("token")).strip();
        List<String> lines = new ArrayList<>();
        try (HttpClient client = Server.client(credentials)) {
            for (Sample sample : Sample.all()) {
                Kind kind = Objects.requireNonNull(sample.kindIn(kinds));
                if (sample.id().isEmpty() || kind.custom()) {
                    continue;
                }
                // Managed fields would double the recording.
                real.send("PATCH", sample.path(kind), "application/merge-patch+json",
                        Json.bytes(RandomSchemas.parse("{metadata: {managedFields: [{}]}}")));
                HttpRequest request = HttpRequest.newBuilder(URI.create(url + sample.path(kind)))
                        .header("Authorization", "Bearer " + token)
                        .header("Accept", "application/vnd.kubernetes.protobuf").build();
                lines.add(Json.object().put("name", sample.id())
                        .put("body", client.send(request, HttpResponse.BodyHandlers.ofByteArray()).body())
                        .set("object", sample.stored(real, kind)).toString());
            }
        }
        return lines;
    }
}
