package dev.highlander.controlplane.apiserver.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Sends the hand-written requests of {@code answers.txt} in order, and expects kube-apiserver's answers. Under
 * {@code scripts/differential --answers} it first records them in {@code target/answers.txt}.
 *
 * <p>The request {@code POD} is a dry run of a pod with the given spec, and {@code RULE} evaluates a CEL rule.
 */
class RecordedAnswersTest {
    private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final Map<String, String> PATCHES = Map.of("PATCH", "merge-patch+json", "MERGE",
            "strategic-merge-patch+json", "APPLY", "apply-patch+yaml");
    /** A default must satisfy its rules, so one dry run both compiles and evaluates a rule. */
    private static final String CRD_WITH_RULE = """
            {metadata: {name: samples.example.com}, spec: {group: example.com, scope: Cluster, names: {kind: Sample, plural: samples},
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {
                type: object, default: {version: 1.2.3, names: [b, a, b], sizes: [3, 1, 2], tags: {tier: web}},
                x-kubernetes-validations: [{rule: $RULE, message: is untrue}],
                properties: {version: {type: string, maxLength: 40}, absent: {type: string, maxLength: 40},
                  names: {type: array, maxItems: 8, items: {type: string, maxLength: 40}},
                  sizes: {type: array, maxItems: 8, items: {type: integer}},
                  tags: {type: object, maxProperties: 8, additionalProperties: {type: string, maxLength: 40}}}}}}}}]}}""";

    @Test
    void everyRequestGetsTheAnswerOfTheRealServer() throws Exception {
        List<String> expected = new String(Sample.resource("answers.txt"), StandardCharsets.UTF_8).lines().toList();
        String url = System.getProperty("differential.url");
        if (url != null) {
            expected = answered(expected, Server.at(url, Path.of(System.getProperty("differential.credentials"))));
            Files.write(Path.of("target", "answers.txt"), expected);
        }
        try (ServerInMemory server = new ServerInMemory()) {
            List<String> wrong = answered(expected, server::send);
            assertThat(wrong).hasSameSizeAs(expected);
            wrong.removeAll(expected);
            assertThat(wrong).as("our answers that differ").isEmpty();
        }
    }

    /** Returns the rows with this server's answers. */
    private static List<String> answered(List<String> rows, Server server) throws IOException {
        send(server, "POST /api/v1/namespaces/default/serviceaccounts",
                "{metadata: {name: default}, automountServiceAccountToken: false}");
        List<String> answered = new ArrayList<>();
        for (String row : rows) {
            String[] cells = (row + " |  | ").split(" \\| ", -1);
            answered.add(row.startsWith("#")
                    ? row
                    : answer(server, cells[2], cells[3], cells[4]) + row.substring(cells[0].length()));
        }
        return answered;
    }

    private static String answer(Server server, String request, String body, String pointer) throws IOException {
        Response response = switch (request) {
            case "RULE" -> send(server, "POST " + CRDS + "?dryRun=All",
                    CRD_WITH_RULE.replace("$RULE", TextNode.valueOf(body).toString()));
            case "POD" -> send(server, "POST /api/v1/namespaces/default/pods?dryRun=All",
                    "{metadata: {name: sample, labels: {app: a}}, spec: {" + body + "}}");
            default -> send(server, request, body);
        };
        if (response.status() >= 300) {
            String message = response.body().path("message").asText();
            if (message.endsWith(": is untrue") && !message.contains("evaluating")) {
                return "false";
            }
            return response.status() == 422 ? "rejected" : "status " + response.status();
        }
        if (request.endsWith(CRDS)) {
            String list = "GET /apis/example.com/v1/" + response.body().at("/spec/names/plural").asText();
            await().atMost(Duration.ofMinutes(1)).until(() -> send(server, list, "").status() == 200);
        }
        if (pointer.isEmpty()) {
            return request.equals("RULE") ? "true" : "accepted";
        }
        return Json.mapper().writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
                .writeValueAsString(response.body().at(pointer));
    }

    private static Response send(Server server, String request, String body) throws IOException {
        String[] words = request.split(" ", -1);
        return server.send(PATCHES.containsKey(words[0]) ? "PATCH" : words[0],
                words[1] + (request.contains("?") ? "&" : "?") + "fieldManager=test&fieldValidation=Strict",
                "application/" + PATCHES.getOrDefault(words[0], "json"),
                body.isEmpty() ? new byte[0] : Json.bytes(RandomSchemas.parse(body)));
    }
}
