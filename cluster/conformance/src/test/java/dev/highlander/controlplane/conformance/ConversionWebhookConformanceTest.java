package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.testkit.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors Kubernetes' CustomResourceConversionWebhook conformance tests. */
@Tag("conformance")
@DisplayName("CustomResourceConversionWebhook")
@Tag("integration")
class ConversionWebhookConformanceTest {
    private static final String DEFINITION = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String V1 = "/apis/convert.example.com/v1/namespaces/default/hosts";
    private static final String V2 = V1.replace("v1", "v2");
    private static final String HOST = "{'apiVersion':'convert.example.com/v1','kind':'Host','metadata':{'name':'NAME'},"
            + "'hostPort':'here:80'}";

    private final TestCluster cluster = TestCluster.start();
    private final Api api = Api.of(cluster);
    private WebhookServer hook;

    @BeforeEach
    void define() throws IOException {
        api.create("/api/v1/namespaces", "{'metadata':{'name':'hooks'}}");
        hook = new WebhookServer(api, "hooks");
        hook.on("/convert", ConversionWebhookConformanceTest::convert);
        String schema = "'served':true,'schema':{'openAPIV3Schema':{'type':'object','properties':{";
        api.create(DEFINITION, "{'metadata':{'name':'hosts.convert.example.com'},'spec':{'group':'convert.example.com',"
                + "'scope':'Namespaced','names':{'plural':'hosts','kind':'Host'},'conversion':{'strategy':'Webhook',"
                + "'webhook':{'conversionReviewVersions':['v1','v1beta1'],'clientConfig':" + hook.client("/convert")
                + "}},'versions':[{'name':'v1','storage':true," + schema + "'hostPort':{'type':'string'}}}}},"
                + "{'name':'v2','storage':false," + schema
                + "'host':{'type':'string'},'port':{'type':'string'}}}}}]}}");
    }

    @AfterEach
    void end() {
        hook.close();
        cluster.close();
    }

    private static void convert(JsonNode request, ObjectNode response) {
        String wanted = request.path("desiredAPIVersion").asText();
        ArrayNode converted = response.putArray("convertedObjects");
        for (JsonNode object : request.path("objects")) {
            ObjectNode other = object.deepCopy();
            other.put("apiVersion", wanted);
            if (wanted.endsWith("/v2")) {
                String[] parts = other.remove("hostPort").asText().split(":", 2);
                other.put("host", parts[0]).put("port", parts[1]);
            } else {
                other.put("hostPort", other.remove("host").asText() + ":" + other.remove("port").asText());
            }
            converted.add(other);
        }
        response.putObject("result").put("status", "Success");
    }

    @Test
    @DisplayName("should be able to convert from CR v1 to CR v2")
    void convertsOne() {
        api.create(V1, HOST.replace("NAME", "one"));
        JsonNode two = api.get(V2 + "/one");
        assertThat(two.path("host").asText() + two.path("port").asText()).isEqualTo("here80");
        assertThat(two.has("hostPort")).isFalse();
        ObjectNode changed = two.deepCopy();
        changed.put("port", "81");
        assertThat(api.update(V2 + "/one", changed).path("port").asText()).isEqualTo("81");
        assertThat(api.get(V1 + "/one").path("hostPort").asText()).isEqualTo("here:81");
    }

    @Test
    @DisplayName("should be able to convert a non homogeneous list of CRs")
    void convertsMixedLists() {
        api.create(V1, HOST.replace("NAME", "one"));
        ObjectNode definition = (ObjectNode) api.get(DEFINITION + "/hosts.convert.example.com");
        ((ObjectNode) definition.at("/spec/versions/0")).put("storage", false);
        ((ObjectNode) definition.at("/spec/versions/1")).put("storage", true);
        api.update(DEFINITION + "/hosts.convert.example.com", definition);
        api.create(V1, HOST.replace("NAME", "two"));
        int before = hook.asked.size();
        assertThat(api.get(V2).path("items")).hasSize(2)
                .allMatch(host -> host.path("port").asText().equals("80")
                        && host.path("apiVersion").asText().equals("convert.example.com/v2"));
        assertThat(api.get(V1).path("items")).hasSize(2)
                .allMatch(host -> host.path("hostPort").asText().equals("here:80"));
        assertThat(hook.asked).hasSize(before + 2);
    }

    @Test
    void failedConversionIsReportedAndStoredVersionStaysReadable() {
        api.create(V1, HOST.replace("NAME", "one"));
        hook.on("/convert", (_, response) -> response.putObject("result").put("status", "Failed")
                .put("message", "not today"));
        assertThat(api.refused("GET", V2 + "/one", null).path("message").asText())
                .isEqualTo("conversion webhook for convert.example.com/v1, Kind=Host failed: not today");
        assertThat(api.get(V1).path("items")).hasSize(1);
    }

    @Test
    void fieldSelectorsApplyAfterConversion() {
        api.create(V1, HOST.replace("NAME", "one"));
        api.create(V1, HOST.replace("NAME", "two").replace("here", "there"));
        ObjectNode definition = (ObjectNode) api.get(DEFINITION + "/hosts.convert.example.com");
        definition.withArray("/spec/versions/1/selectableFields").addObject().put("jsonPath", ".host");
        api.update(DEFINITION + "/hosts.convert.example.com", definition);
        assertThat(api.get(V2 + "?fieldSelector=host%3Dthere").path("items").findValuesAsText("name"))
                .containsExactly("two");
    }

    @Test
    void aDoubledSlashInTheUrlIsNotSent() {
        ObjectNode definition = (ObjectNode) api.get(DEFINITION + "/hosts.convert.example.com");
        definition.withObject("/spec/conversion/webhook/clientConfig")
                .put("url", "https://localhost:" + hook.port() + "//convert").remove("service");
        api.update(DEFINITION + "/hosts.convert.example.com", definition);
        api.create(V1, HOST.replace("NAME", "one"));
        assertThat(api.get(V2 + "/one").path("host").asText()).isEqualTo("here");
    }
}
