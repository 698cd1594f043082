package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.testkit.HighlanderTest;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors Kubernetes' conformance tests for publishing CRD schemas in OpenAPI. */
@Tag("conformance")
@DisplayName("CustomResourcePublishOpenAPI")
@HighlanderTest
@Tag("integration")
class PublishedSchemaConformanceTest {
    private static final String SCHEMA = """
            {description: Foo CRD for Testing, type: object, properties: {spec: {type: object, description: Specification of Foo,
            properties: {bars: {type: array, items: {type: object, required: [name], properties: {name: {type: string},
            age: {type: string}}}}}}}}""";

    private final KubernetesClient client;
    private final PlainRequests requests;

    PublishedSchemaConformanceTest(KubernetesClient client) {
        this.client = client;
        requests = new PlainRequests(client);
    }

    /** The kind's schema in the OpenAPI v2 document. */
    private Optional<JsonNode> published(TestCrd kind, String version) {
        return find(requests.get("/openapi/v2", "application/json").body().path("definitions"), kind, version);
    }

    /** The kind's schema in its group's OpenAPI v3 document. */
    private Optional<JsonNode> publishedByGroup(TestCrd kind, String version) {
        return find(requests.get("/openapi/v3/apis/" + kind.group() + "/" + version, "application/json").body()
                .at("/components/schemas"), kind, version);
    }

    private static Optional<JsonNode> find(JsonNode schemas, TestCrd kind, String version) {
        for (JsonNode schema : schemas) {
            JsonNode named = schema.at("/x-kubernetes-group-version-kind/0");
            if (named.path("group").asText().equals(kind.group()) && named.path("version").asText().equals(version)
                    && named.path("kind").asText().equals(kind.kind())) {
                return Optional.of(schema);
            }
        }
        return Optional.empty();
    }

    private void expectPublished(TestCrd kind, String version) {
        eventuallyIgnoringExceptions(() -> assertThat(published(kind, version)).isPresent());
        assertThat(publishedByGroup(kind, version)).isPresent();
    }

    private void change(TestCrd kind, String... versions) {
        edited(client.apiextensions().v1().customResourceDefinitions().withName(kind.name()), found -> {
            CustomResourceDefinition wanted = kind.definition(versions);
            found.getSpec().setVersions(wanted.getSpec().getVersions());
            return found;
        });
    }

    private static String notStored(String version) {
        return version.replace("storage: true", "storage: false");
    }

    @Test
    @DisplayName("works for CRD with validation schema")
    void withSchema() {
        TestCrd kind = TestCrd.of(client, "Foo").define(TestCrd.version("v1", SCHEMA));
        expectPublished(kind, "v1");
        JsonNode schema = published(kind, "v1").orElseThrow();
        assertThat(schema.path("description").asText()).isEqualTo("Foo CRD for Testing");
        assertThat(schema.at("/properties/spec/properties/bars/items/required/0").asText()).isEqualTo("name");
        assertThat(schema.at("/properties/metadata").isMissingNode()).isFalse();
        assertThat(schema.at("/properties/apiVersion/type").asText()).isEqualTo("string");
    }

    @Test
    @DisplayName("works for CRD without validation schema")
    void withoutSchema() {
        TestCrd kind = TestCrd.of(client, "Foo").define(TestCrd.version("v1", "{type: object}"));
        expectPublished(kind, "v1");
    }

    @Test
    @DisplayName("works for CRD preserving unknown fields at the schema root")
    void openRoot() {
        TestCrd kind = TestCrd.of(client, "Foo").define(TestCrd.OPEN);
        expectPublished(kind, "v1");
        assertThat(published(kind, "v1").orElseThrow().fieldNames()).toIterable()
                .containsExactlyInAnyOrder("type", "x-kubernetes-group-version-kind");
        assertThat(publishedByGroup(kind, "v1").orElseThrow().path("x-kubernetes-preserve-unknown-fields").asBoolean())
                .isTrue();
    }

    @Test
    @DisplayName("works for CRD preserving unknown fields in an embedded object")
    void openWithin() {
        TestCrd kind = TestCrd.of(client, "Foo").define(TestCrd.version("v1",
                "{type: object, properties: {spec: {type: object, x-kubernetes-preserve-unknown-fields: true}}}"));
        expectPublished(kind, "v1");
        assertThat(published(kind, "v1").orElseThrow().at("/properties/spec/x-kubernetes-preserve-unknown-fields")
                .asBoolean()).isTrue();
    }

    @Test
    @DisplayName("works for multiple CRDs of different groups")
    void differentGroups() {
        TestCrd one = TestCrd.of(client, "Foo").define(TestCrd.version("v1", SCHEMA));
        TestCrd other = TestCrd.of(client, "Foo").define(TestCrd.version("v1", SCHEMA));
        expectPublished(one, "v1");
        expectPublished(other, "v1");
    }

    @Test
    @DisplayName("works for multiple CRDs of same group but different versions")
    void differentVersions() {
        TestCrd kind = TestCrd.of(client, "Foo").define(TestCrd.version("v2", SCHEMA),
                notStored(TestCrd.version("v3", SCHEMA)));
        expectPublished(kind, "v2");
        expectPublished(kind, "v3");
    }

    @Test
    @DisplayName("works for multiple CRDs of same group and version but different kinds")
    void differentKinds() {
        TestCrd one = TestCrd.of(client, "Foo").define(TestCrd.version("v1", SCHEMA));
        TestCrd other = new TestCrd(client, one.group(), "bars", "Bar").define(TestCrd.version("v1", SCHEMA));
        expectPublished(one, "v1");
        expectPublished(other, "v1");
    }

    @Test
    @DisplayName("updates the published spec when one version gets renamed")
    void renamed() {
        TestCrd kind = TestCrd.of(client, "Foo").define(TestCrd.version("v2", SCHEMA),
                notStored(TestCrd.version("v3", SCHEMA)));
        expectPublished(kind, "v3");
        change(kind, TestCrd.version("v2", SCHEMA), notStored(TestCrd.version("v4", SCHEMA)));
        expectPublished(kind, "v4");
        assertThat(published(kind, "v3")).isEmpty();
        assertThat(published(kind, "v2")).isPresent();
    }

    @Test
    @DisplayName("removes definition from spec when one version gets changed to not be served")
    void unserved() {
        TestCrd kind = TestCrd.of(client, "Foo").define(TestCrd.version("v5", SCHEMA),
                notStored(TestCrd.version("v6alpha1", SCHEMA)));
        expectPublished(kind, "v6alpha1");
        change(kind, TestCrd.version("v5", SCHEMA),
                notStored(TestCrd.version("v6alpha1", SCHEMA)).replace("served: true", "served: false"));
        eventuallyIgnoringExceptions(() -> assertThat(published(kind, "v6alpha1")).isEmpty());
        assertThat(published(kind, "v5")).isPresent();
    }
}
