package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.testkit.HighlanderTest;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinitionList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors Kubernetes' CRD conformance tests. */
@Tag("conformance")
@DisplayName("Custom resources")
@HighlanderTest
@Tag("integration")
class CustomResourceConformanceTest {
    private final KubernetesClient client;
    private final PlainRequests requests;

    CustomResourceConformanceTest(KubernetesClient client) {
        this.client = client;
        requests = new PlainRequests(client);
    }

    /** Records each event as "EVENT name". */
    private static <T extends HasMetadata> Watcher<T> noting(Queue<String> told) {
        return new Watcher<>() {
            @Override
            public void eventReceived(Action action, T object) {
                told.add(action + " " + object.getMetadata().getName());
            }

            @Override
            public void onClose(WatcherException cause) {}
        };
    }

    private static GenericKubernetesResource object(TestCrd kind, String name, String rest) {
        return Serialization.unmarshal(kind.object("v1", name, rest), GenericKubernetesResource.class);
    }

    @Nested
    @DisplayName("CustomResourceDefinition Watch CustomResourceDefinition Watch")
    class Watching {
        @Test
        @DisplayName("watch on custom resource definition objects")
        void watch() {
            TestCrd kind = TestCrd.of(client, "Noxu").define(TestCrd.OPEN);
            Queue<String> told = new ConcurrentLinkedQueue<>();
            try (Watch _ = kind.objects("v1").inNamespace("default").watch(noting(told))) {
                for (String name : new String[]{"name1", "name2"}) {
                    client.resource(object(kind, name, "")).create();
                    edited(kind.objects("v1").inNamespace("default").withName(name), found -> {
                        found.setAdditionalProperty("content", "changed");
                        return found;
                    });
                }
                kind.objects("v1").inNamespace("default").withName("name1").delete();
                kind.objects("v1").inNamespace("default").withName("name2").delete();
                eventuallyIgnoringExceptions(
                        () -> assertThat(told).containsExactly("ADDED name1", "MODIFIED name1", "ADDED name2",
                                "MODIFIED name2", "DELETED name1", "DELETED name2"));
            }
        }
    }

    @Nested
    @DisplayName("CustomResourceDefinition resources Simple CustomResourceDefinition")
    class Simple {
        private final NonNamespaceOperation<CustomResourceDefinition, CustomResourceDefinitionList, Resource<CustomResourceDefinition>> definitions = client
                .apiextensions().v1().customResourceDefinitions();

        @Test
        @DisplayName("creating/deleting custom resource definition objects works")
        void comesAndGoes() {
            TestCrd kind = TestCrd.of(client, "Simple").define(TestCrd.OPEN);
            definitions.withName(kind.name()).delete();
            eventuallyIgnoringExceptions(
                    () -> assertThat(requests.get(kind.path("v1", "default"), "application/json").status())
                            .isEqualTo(404));
        }

        @Test
        @DisplayName("listing custom resource definition objects works")
        void lists() {
            String[] groups = new String[5];
            for (int i = 0; i < groups.length; i++) {
                CustomResourceDefinition one = TestCrd.of(client, "Listed" + i).definition(TestCrd.OPEN);
                one.getMetadata().getLabels().put("list", "these");
                client.resource(one).create();
            }
            assertThat(definitions.withLabel("list", "these").list().getItems()).hasSize(5);
            definitions.withLabel("list", "these").delete();
            eventuallyIgnoringExceptions(
                    () -> assertThat(definitions.withLabel("list", "these").list().getItems()).isEmpty());
        }

        @Test
        @DisplayName("getting/updating/patching custom resource definition status sub-resource works")
        void status() {
            TestCrd kind = TestCrd.of(client, "Status").define(TestCrd.OPEN);
            String condition = "{\"type\":\"StatusUpdate\",\"status\":\"True\",\"reason\":\"E2E\",\"message\":\"Set by a"
                    + " test\",\"lastTransitionTime\":\"2026-01-01T00:00:00Z\"}";
            var one = definitions.withName(kind.name());
            assertThat(one.subresource("status").patch(PatchContext.of(PatchType.JSON),
                    "[{\"op\":\"add\",\"path\":\"/status/conditions/-\",\"value\":" + condition + "}]").getStatus()
                    .getConditions()).extracting("type").contains("Established", "NamesAccepted", "StatusUpdate");
            CustomResourceDefinition updated = RetryingEdits.statusEdited(one, found -> {
                found.getStatus().getConditions().removeLast();
                return found;
            });
            assertThat(updated.getStatus().getConditions()).extracting("type").doesNotContain("StatusUpdate");
        }
    }

    @Nested
    @DisplayName("CustomResourceDefinition resources")
    class Resources {
        @Test
        @DisplayName("should include custom resource definition resources in discovery documents")
        void discovery() {
            assertThat(requests.get("/apis", "application/json").body().path("groups").findValuesAsText("name"))
                    .contains("apiextensions.k8s.io");
            assertThat(requests.get("/apis/apiextensions.k8s.io", "application/json").body()
                    .path("versions").findValuesAsText("version")).contains("v1");
            assertThat(requests.get("/apis/apiextensions.k8s.io/v1", "application/json").body().path("resources")
                    .findValuesAsText("name")).contains("customresourcedefinitions");
        }

        @Test
        @DisplayName("custom resource defaulting for requests and from storage works")
        void defaults() {
            String schema = "{type: object, properties: {a: {type: string%s}, b: {type: string%s}}}";
            TestCrd kind = TestCrd.of(client, "Defaulted")
                    .define(TestCrd.version("v1", schema.formatted(", default: A", "")));
            GenericKubernetesResource made = client.resource(object(kind, "one", "")).create();
            assertThat(made.<String>get("a")).isEqualTo("A");
            assertThat(made.<String>get("b")).isNull();

            edited(client.apiextensions().v1().customResourceDefinitions().withName(kind.name()), found -> {
                found.getSpec().setVersions(kind.definition(
                        TestCrd.version("v1", schema.formatted(", default: A", ", default: B"))).getSpec()
                        .getVersions());
                return found;
            });
            eventuallyIgnoringExceptions(
                    () -> assertThat(kind.objects("v1").inNamespace("default").withName("one").require()
                            .<String>get("b")).isEqualTo("B"));
        }
    }

    @Nested
    @DisplayName("CustomResourceFieldSelectors CustomResourceFieldSelectors")
    class FieldSelectors {
        @Test
        @DisplayName("MUST list and watch custom resources matching the field selector")
        void select() {
            String version = TestCrd
                    .version("v1", "{type: object, properties: {host: {type: string}, port: {type: string}}}")
                    .replaceFirst("name: v1,", "name: v1, selectableFields: [{jsonPath: .host}, {jsonPath: .port}],");
            TestCrd kind = TestCrd.of(client, "Selected").define(version);
            Queue<String> told = new ConcurrentLinkedQueue<>();
            var chosen = kind.objects("v1").inNamespace("default").withField("host", "host1").withField("port", "80");
            try (Watch _ = chosen.watch(noting(told))) {
                client.resource(object(kind, "both", "host: host1\nport: '80'")).create();
                client.resource(object(kind, "half", "host: host1\nport: '8080'")).create();
                client.resource(object(kind, "none", "host: host2\nport: '8080'")).create();
                assertThat(chosen.list().getItems()).singleElement()
                        .satisfies(found -> assertThat(found.getMetadata().getName()).isEqualTo("both"));
                assertThat(kind.objects("v1").inNamespace("default").withField("host", "host1").list().getItems())
                        .hasSize(2);
                edited(kind.objects("v1").inNamespace("default").withName("both"), found -> {
                    found.setAdditionalProperty("host", "host2");
                    return found;
                });
                eventuallyIgnoringExceptions(() -> assertThat(told).containsExactly("ADDED both", "DELETED both"));
            }
            JsonNode refused = requests.get(kind.path("v1", "default") + "?fieldSelector=other%3Dx", "application/json")
                    .body();
            assertThat(refused.path("code").asInt()).isEqualTo(400);
        }
    }
}
