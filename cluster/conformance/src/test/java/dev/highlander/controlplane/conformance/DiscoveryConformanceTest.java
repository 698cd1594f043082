package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.conformance.PlainRequests.Answer;
import dev.highlander.testkit.HighlanderTest;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors Kubernetes' discovery conformance tests. */
@Tag("conformance")
@DisplayName("What a server can do")
@HighlanderTest
@Tag("integration")
class DiscoveryConformanceTest {
    private static final String AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
    private static final String BETA = "application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList";

    private final KubernetesClient client;
    private final PlainRequests requests;

    DiscoveryConformanceTest(KubernetesClient client) {
        this.client = client;
        requests = new PlainRequests(client);
    }

    /** All "GROUP/VERSION/RESOURCE" of an aggregated document. */
    private static List<String> resources(JsonNode document) {
        List<String> all = new ArrayList<>();
        for (JsonNode group : document.path("items")) {
            for (JsonNode version : group.path("versions")) {
                for (JsonNode resource : version.path("resources")) {
                    all.add(group.at("/metadata/name").asText() + "/" + version.path("version").asText() + "/"
                            + resource.path("resource").asText());
                }
            }
        }
        return all;
    }

    @Nested
    @DisplayName("AggregatedDiscovery")
    class Aggregated {
        @Test
        @DisplayName("should support raw aggregated discovery endpoint Accept headers")
        void headers() {
            for (String path : List.of("/api", "/apis")) {
                for (String accept : List.of(AGGREGATED, AGGREGATED + ",application/json")) {
                    Answer answer = requests.get(path, accept);
                    assertThat(answer.type()).isEqualTo(AGGREGATED);
                    assertThat(answer.body().path("kind").asText()).isEqualTo("APIGroupDiscoveryList");
                    assertThat(answer.body().path("apiVersion").asText()).isEqualTo("apidiscovery.k8s.io/v2");
                }
                assertThat(requests.get(path, BETA).body().path("apiVersion").asText())
                        .isEqualTo("apidiscovery.k8s.io/v2beta1");
                assertThat(requests.get(path, "application/json").body().path("kind").asText())
                        .isEqualTo(path.equals("/api") ? "APIVersions" : "APIGroupList");
            }
        }

        @Test
        @DisplayName("should support aggregated discovery interface")
        void builtIn() {
            assertThat(resources(requests.get("/api", AGGREGATED).body())).contains("/v1/pods", "/v1/configmaps",
                    "/v1/namespaces");
            assertThat(resources(requests.get("/apis", AGGREGATED).body())).contains("apps/v1/deployments",
                    "batch/v1/jobs", "apiextensions.k8s.io/v1/customresourcedefinitions",
                    "admissionregistration.k8s.io/v1/validatingwebhookconfigurations");
        }

        @Test
        @DisplayName("should support raw aggregated discovery request for CRDs")
        void rawCustom() {
            TestCrd kind = TestCrd.of(client, "Raw").define(TestCrd.OPEN);
            eventuallyIgnoringExceptions(() -> assertThat(resources(requests.get("/apis", AGGREGATED).body()))
                    .contains(kind.group() + "/v1/raws"));
        }

        @Test
        @DisplayName("should support aggregated discovery interface for CRDs")
        void custom() {
            TestCrd kind = TestCrd.of(client, "Found").define(TestCrd.OPEN);
            eventuallyIgnoringExceptions(() -> {
                JsonNode group = requests.get("/apis", AGGREGATED).body().path("items").findParents("metadata").stream()
                        .filter(found -> found.at("/metadata/name").asText().equals(kind.group())).findFirst()
                        .orElseThrow();
                JsonNode resource = group.at("/versions/0/resources/0");
                assertThat(resource.at("/responseKind/kind").asText()).isEqualTo("Found");
                assertThat(resource.path("scope").asText()).isEqualTo("Namespaced");
                assertThat(resource.at("/subresources/0/subresource").asText()).isEqualTo("status");
                assertThat(group.at("/versions/0/freshness").asText()).isEqualTo("Current");
            });
        }
    }

    @Nested
    @DisplayName("Discovery")
    class Legacy {
        @Test
        @DisplayName("should locate the groupVersion and a resource within each APIGroup")
        void everyGroup() {
            requests.get("/apis", "application/json").body().path("groups").forEach(group -> {
                String version = group.at("/preferredVersion/groupVersion").asText();
                JsonNode list = requests.get("/apis/" + version, "application/json").body();
                assertThat(list.path("kind").asText()).as(version).isEqualTo("APIResourceList");
                assertThat(list.path("groupVersion").asText()).isEqualTo(version);
                assertThat(list.path("resources")).as(version).isNotEmpty();
            });
        }

        @Test
        @DisplayName("should validate PreferredVersion for each APIGroup")
        void preferred() {
            requests.get("/apis", "application/json").body().path("groups").forEach(group -> {
                JsonNode alone = requests.get("/apis/" + group.path("name").asText(), "application/json").body();
                assertThat(alone.path("preferredVersion")).isEqualTo(group.path("preferredVersion"));
                assertThat(alone.path("versions")).contains(alone.path("preferredVersion"));
            });
        }
    }

    @Nested
    @DisplayName("Servers with support for Table transformation")
    class Tables {
        @Test
        @DisplayName("should return a 406 for a backend which does not implement metadata")
        void noTable() {
            Answer refused = requests.post("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                    "application/json;as=Table;v=v1;g=meta.k8s.io",
                    "{\"spec\":{\"resourceAttributes\":{\"verb\":\"get\",\"resource\":\"pods\"}}}");
            assertThat(refused.status()).isEqualTo(406);
            assertThat(refused.body().path("reason").asText()).isEqualTo("NotAcceptable");
        }
    }

    @Nested
    @DisplayName("server version")
    class Version {
        @Test
        @DisplayName("should find the server version")
        void version() {
            assertThat(client.getKubernetesVersion().getMajor()).isEqualTo("1");
            assertThat(client.getKubernetesVersion().getMinor()).matches("\\d+\\+?");
        }
    }
}
