package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.conformance.PlainRequests.Answer;
import dev.highlander.testkit.HighlanderTest;
import io.fabric8.kubernetes.client.KubernetesClient;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors Kubernetes' conformance tests for strict field validation. */
@Tag("conformance")
@DisplayName("FieldValidation")
@HighlanderTest
@Tag("integration")
class FieldValidationConformanceTest {
    private static final String STRICT = "&fieldValidation=Strict";
    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments/";
    private static final String WITH_SCHEMA = TestCrd.version("v1", """
            {type: object, properties: {spec: {type: object, properties: {cronSpec: {type: string}, ports:
            {type: array, items: {type: object, properties: {containerPort: {type: integer}}}}}}}}""");

    private final KubernetesClient client;
    private final PlainRequests requests;

    FieldValidationConformanceTest(KubernetesClient client) {
        this.client = client;
        requests = new PlainRequests(client);
    }

    private static String deployment(String name, String metadata, String spec) {
        return """
                apiVersion: apps/v1
                kind: Deployment
                metadata:
                  name: %s
                  labels: {app: nginx}
                %s
                spec:
                %s
                  selector: {matchLabels: {app: nginx}}
                  template:
                    metadata: {labels: {app: nginx}}
                    spec: {containers: [{name: nginx, image: 'nginx:latest'}]}
                """.formatted(name, metadata, spec);
    }

    @Test
    @DisplayName("should detect unknown and duplicate fields of a typed object")
    void typedObject() {
        Answer twice = requests.apply(DEPLOYMENTS + "d", STRICT, deployment("d", "", "  replicas: 1\n  replicas: 2"));
        assertThat(twice.status()).isEqualTo(400);
        assertThat(twice.message()).contains("key \"replicas\" already set in map");
        Answer unknown = requests.apply(DEPLOYMENTS + "d", STRICT, deployment("d", "", "  unknownField: 1"));
        assertThat(unknown.status()).isEqualTo(400);
        assertThat(unknown.message()).contains("spec.unknownField: field not declared in schema");
        assertThat(requests.apply(DEPLOYMENTS + "d", STRICT, deployment("d", "", "  replicas: 2")).status())
                .isEqualTo(201);
    }

    @Test
    @DisplayName("should detect unknown metadata fields of a typed object")
    void typedMetadata() {
        Answer refused = requests.apply(DEPLOYMENTS + "m", STRICT,
                deployment("m", "  unknownMeta: unknown", "  replicas: 1"));
        assertThat(refused.status()).isIn(400, 500);
        assertThat(refused.message()).contains("unknownMeta").contains("field not declared in schema");
    }

    @Test
    @DisplayName("should create/apply a valid CR for CRD with validation schema")
    void validObject() {
        TestCrd kind = TestCrd.of(client, "Valid").define(WITH_SCHEMA);
        String fields = "spec: {cronSpec: '* * * * */5', ports: [{containerPort: 8080}]}";
        assertThat(requests.apply(kind.path("v1", "default") + "/a", STRICT, kind.object("v1", "a", fields)).status())
                .isEqualTo(201);
        assertThat(kind.objects("v1").inNamespace("default").withName("a").require().<String>get("spec", "cronSpec"))
                .isEqualTo("* * * * */5");
    }

    @Test
    @DisplayName("should create/apply a CR with unknown fields for CRD with no validation schema")
    void openObject() {
        TestCrd kind = TestCrd.of(client, "Open").define(TestCrd.OPEN);
        Answer made = requests.apply(kind.path("v1", "default") + "/a", STRICT,
                kind.object("v1", "a", "spec: {whatever: {at: all}}"));
        assertThat(made.status()).isEqualTo(201);
        assertThat(made.body().at("/spec/whatever/at").asText()).isEqualTo("all");
    }

    @Test
    @DisplayName("should create/apply an invalid CR with extra properties for CRD with validation schema")
    void extraProperties() {
        TestCrd kind = TestCrd.of(client, "Extra").define(WITH_SCHEMA);
        String object = kind.object("v1", "a", "spec: {cronSpec: x, extraProperty: arbitrary-value}");
        Answer refused = requests.apply(kind.path("v1", "default") + "/a", STRICT, object);
        assertThat(refused.status()).isIn(400, 500);
        assertThat(refused.message()).contains("extraProperty").contains("field not declared in schema");
        Answer created = requests.post(kind.path("v1", "default") + "?fieldValidation=Strict", "application/json",
                "{\"metadata\":{\"name\":\"b\"},\"spec\":{\"extraProperty\":1}}");
        assertThat(created.status()).isEqualTo(400);
        assertThat(created.message()).contains("strict decoding error: unknown field \"spec.extraProperty\"");
    }

    @Test
    @DisplayName("should detect unknown metadata fields in both the root and embedded object of a CR")
    void metadataOfEmbeddedObjects() {
        TestCrd kind = TestCrd.of(client, "Embedding").define(TestCrd.version("v1",
                """
                        {type: object, properties: {spec: {type: object, properties: {template: {type: object,
                        x-kubernetes-embedded-resource: true, properties: {metadata: {type: object}, spec: {type: object}}}}}}}"""));
        Answer refused = requests.post(kind.path("v1", "default") + "?fieldValidation=Strict", "application/json", """
                {"metadata":{"name":"a","unknownMeta":"x"},"spec":{"template":{"apiVersion":"foo/v1","kind":"Sub",
                "metadata":{"name":"sub","unknownSubMeta":"y"},"spec":{}}}}""");
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.message()).contains("unknown field \"metadata.unknownMeta\"")
                .contains("unknown field \"spec.template.metadata.unknownSubMeta\"");
    }

    @Test
    @DisplayName("should detect duplicates in a CR when preserving unknown fields")
    void duplicatesInOpenObjects() {
        TestCrd kind = TestCrd.of(client, "Twice").define(TestCrd.OPEN);
        Answer refused = requests.post(kind.path("v1", "default") + "?fieldValidation=Strict", "application/json",
                "{\"metadata\":{\"name\":\"a\"},\"spec\":{\"unknown\":1,\"unknown\":2}}");
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.message()).contains("strict decoding error: duplicate field \"spec.unknown\"");
    }
}
