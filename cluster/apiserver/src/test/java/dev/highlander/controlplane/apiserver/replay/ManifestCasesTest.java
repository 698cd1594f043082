package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import dev.highlander.controlplane.apiserver.schema.RawDocuments;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The manifests in {@code cases}; the first line of each says what Kubernetes 1.32 does with it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ManifestCasesTest {
    private static final Path CASES = Path.of("src/test/resources/cases");
    private static final Pattern CAUSE = Pattern.compile("\\S+ FieldValue[A-Za-z]+");

    private final ServerInMemory server = new ServerInMemory();

    @AfterAll
    void close() {
        server.close();
    }

    static List<String> verdicts() throws IOException {
        try (Stream<Path> files = Files.list(CASES)) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.matches("(accept|refuse)-.*"))
                    .sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("verdicts")
    void aManifestGetsTheVerdictOfKubernetes(String name) throws IOException {
        String text = Files.readString(CASES.resolve(name));
        String expected = text.lines().findFirst().orElseThrow();
        Response response = create(text, "?dryRun=All");
        assertThat(expected).as("%s", response)
                .contains(response.status() == 201 ? "accepted" : "refused with " + response.status());
        assertThat(response.body().at("/details/causes").valueStream()
                .map(cause -> cause.path("field").asText() + " " + cause.path("reason").asText()).distinct())
                .containsExactlyElementsOf(CAUSE.matcher(expected).results().map(cause -> cause.group()).toList());
    }

    @Test
    void aClusterScopedObjectLosesItsNamespace() throws IOException {
        Response response = create(Files.readString(CASES.resolve("clusterrole-with-namespace.json")), "");
        assertThat(response.status()).isEqualTo(201);
        assertThat(response.body().path("metadata").has("namespace")).isFalse();
    }

    @Test
    void aPodWithTolerationsCanBeAppliedAgain() throws IOException {
        byte[] pod = Files.readAllBytes(CASES.resolve("pod-applied-twice.yaml"));
        String path = "/api/v1/namespaces/default/pods/twice?fieldManager=kubectl";
        assertThat(server.ask("PATCH", path, "application/apply-patch+yaml", "application/json", pod).status())
                .isEqualTo(201);
        assertThat(server.ask("PATCH", path, "application/apply-patch+yaml", "application/json", pod).status())
                .isEqualTo(200);
        RecordedExchange patched = server.ask("PATCH", path, "application/strategic-merge-patch+json",
                "application/json",
                Json.bytes(RawDocuments.yaml(pod)));
        assertThat(Json.readObject(patched.answerBytes()).at("/spec/tolerations")).as(patched.answer()).hasSize(3);
    }

    @Test
    void aPrivilegedPodStaysOutOfARestrictedNamespace() throws IOException {
        List<Integer> statuses = new ArrayList<>();
        for (String document : Files.readString(CASES.resolve("pod-security.yaml")).split("\n---\n", -1)) {
            statuses.add(create(document, "").status());
        }
        assertThat(statuses).containsExactly(201, 201, 403);
    }

    private Response create(String manifest, String query) throws IOException {
        JsonNode object = RawDocuments.yaml(manifest.getBytes(StandardCharsets.UTF_8));
        Kind kind = Objects.requireNonNull(
                server.kinds().findByKind(GroupVersion.parse(object.path("apiVersion").asText()),
                        object.path("kind").asText()));
        return server.send("POST", (kind.group().isEmpty() ? "/api/" : "/apis/") + kind.groupVersion().apiVersion()
                + (kind.namespaced() ? "/namespaces/" + object.at("/metadata/namespace").asText("default") : "") + "/"
                + kind.plural() + query, Json.bytes(object));
    }
}
