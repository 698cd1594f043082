package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import dev.highlander.controlplane.apiserver.schema.RawDocuments;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the suites of Go operators rely on: nulls, ratcheting and the wording of errors, as in Kubernetes 1.34.3. */
class CustomResourceWritesTest {
    private static final ServerInMemory SERVER = new ServerInMemory();
    private static final AtomicInteger GROUPS = new AtomicInteger();

    private final String group = "g" + GROUPS.incrementAndGet() + ".example.com";
    private final String lamps = "/apis/" + group + "/v1/lamps";

    @AfterAll
    static void close() {
        SERVER.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"{type: string} | null | {}",
        "{type: array, items: {type: string}} | null | {}", "{type: string, default: d} | null | {x: d}",
        "{type: string, default: d, nullable: true} | null | {x: null}",
        "{type: object, additionalProperties: {type: string}} | {a: null, b: c} | {x: {b: c}}",
        "{type: object, additionalProperties: {type: string, default: d}} | {a: null} | {x: {a: d}}",
        "{type: array, items: {type: string, default: d}} | [null] | {x: [d]}",
        "{type: object, x-kubernetes-preserve-unknown-fields: true} | {a: null} | {x: {a: null}}"})
    void aNullIsDroppedOrDefaultedUnlessItsFieldIsNullable(String schema, String value, String stored)
            throws IOException {
        define(schema);
        assertThat(create(value).body().path("spec")).isEqualTo(yaml(stored));
        assertThat(setStatus(value).body().path("status")).isEqualTo(yaml(stored));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"{type: string, maxLength: 1} | abc | abd",
        "{type: string, enum: [a]} | b | c", "{type: string, format: uuid} | b | c", "{type: integer} | b | c",
        "{type: integer, maximum: 1} | 3 | 2", "{type: array, maxItems: 1, items: {type: integer}} | [1, 2] | [2, 1]",
        "{type: object, required: [a], properties: {a: {type: string}, b: {type: string}}} | {b: c} | {b: d}",
        "{type: string, anyOf: [{format: ipv4}]} | b | c",
        "{type: array, items: {type: integer, x-kubernetes-validations: [{rule: self < 2}]}} | [3] | [3, 1]"})
    void aStricterSchemaRejectsOnlyChangesOfTheOffendingField(String schema, String kept, String changed)
            throws IOException {
        define("{x-kubernetes-preserve-unknown-fields: true}");
        create(kept);
        define(schema);
        assertThat(patch("{metadata: {labels: {a: b}}}").status()).isEqualTo(200);
        assertThat(patch("{spec: {x: " + changed + "}}").status()).isEqualTo(422);
        SERVER.send("DELETE", lamps + "/a", new byte[0]);
        assertThat(patch("{metadata: {finalizers: null}}").status()).isEqualTo(200);
        assertThat(SERVER.send("GET", lamps + "/a", new byte[0]).status()).isEqualTo(404);
    }

    @Test
    void aDuplicateKeyIsShownAsGoPrintsIt() throws IOException {
        define("{type: array, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], "
                + "items: {type: object, required: [name], properties: {name: {type: string}}}}");
        assertThat(message(create("[{name: a}, {name: a}]")))
                .endsWith("spec.x[1]: Duplicate value: {\"name\":\"a\"}");
    }

    @Test
    void theStatusSubresourceNamesFieldsFromTheStatus() throws IOException {
        define("{type: integer, minimum: 1}");
        create("1");
        assertThat(message(setStatus("0")))
                .endsWith("status.x: Invalid value: 0: x in body should be greater than or equal to 1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"a | invalid URI for request",
        "http://a b/ | invalid character \" \" in host name", "http://a:b/ | invalid port \":b\" after host",
        "http://[::1 | missing ']' in host", "http://a/%zz | invalid URL escape \"%zz\"",
        ":a | missing protocol scheme"})
    void aMalformedUrlGetsTheErrorOfGo(String url, String error) throws IOException {
        define("{type: string, maxLength: 60, x-kubernetes-validations: [{rule: \"url(self).getPort() == ''\", "
                + "message: no port}]}");
        assertThat(message(create("'" + url + "'"))).endsWith("URL parse error during conversion from string: parse \""
                + url + "\": " + error + " evaluating rule: no port");
    }

    @Test
    void theFieldsOfEveryResourceAreDescribed() throws IOException {
        define("{type: string}");
        JsonNode schemas = SERVER.send("GET", "/openapi/v3/apis/" + group + "/v1", new byte[0]).body()
                .at("/components/schemas");
        for (String kind : List.of("Lamp", "LampList")) {
            JsonNode properties = schemas.path("com.example." + group.replace(".example.com", "") + ".v1." + kind)
                    .path("properties");
            assertThat(List.of("apiVersion", "kind", "metadata"))
                    .allSatisfy(field -> assertThat(properties.path(field).path("description").asText()).isNotBlank());
        }
    }

    /** Creates or changes the CRD, whose spec and status both have a field {@code x} of this schema. */
    private void define(String schema) throws IOException {
        String part = "{type: object, properties: {x: " + schema + "}}";
        Response response = send("PATCH",
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/lamps." + group + "?fieldManager=test",
                "application/apply-patch+yaml", """
                        {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
                         metadata: {name: lamps.%s},
                         spec: {group: %s, scope: Cluster, names: {plural: lamps, kind: Lamp},
                          versions: [{name: v1, served: true, storage: true, subresources: {status: {}},
                           schema: {openAPIV3Schema: {type: object, properties: {spec: %s, status: %s}}}}]}}
                        """.formatted(group, group, part, part));
        assertThat(response.status()).as(message(response)).isLessThan(300);
    }

    private Response create(String value) throws IOException {
        return send("POST", lamps, "application/json",
                "{metadata: {name: a, finalizers: [example.com/hold]}, spec: {x: " + value + "}}");
    }

    private Response patch(String body) throws IOException {
        return send("PATCH", lamps + "/a", "application/merge-patch+json", body);
    }

    /** A JSON patch, because a merge patch cannot send a null. */
    private Response setStatus(String value) throws IOException {
        return send("PATCH", lamps + "/a/status", "application/json-patch+json",
                "[{op: add, path: /status, value: {x: " + value + "}}]");
    }

    private static Response send(String method, String path, String mediaType, String body) throws IOException {
        return SERVER.send(method, path, mediaType, yaml(body).toString().getBytes(StandardCharsets.UTF_8));
    }

    private static String message(Response response) {
        return response.body().path("message").asText();
    }

    private static JsonNode yaml(String text) {
        return RawDocuments.yaml(text.getBytes(StandardCharsets.UTF_8));
    }
}
