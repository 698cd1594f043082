package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class UnsupportedFieldsTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String CORE = "io.k8s.api.core.v1.";

    private final Properties implemented = new Properties();
    private final List<String> unaccounted = new ArrayList<>();
    private int checked;

    @Test
    void everyPodFieldIsEitherImplementedOrWarnedOf() throws IOException {
        try (InputStream list = getClass().getResourceAsStream("/implemented-pod-fields.properties");
                InputStream schema = getClass()
                        .getResourceAsStream("/dev/highlander/controlplane/apiserver/kinds/schema.json")) {
            implemented.load(list);
            check(JSON.readTree(schema).path("definitions"), "PodSpec", spec -> spec);
        }
        assertThat(checked).isGreaterThan(500);
        assertThat(unaccounted)
                .as("fields that belong into exactly one of UnsupportedFields and implemented-pod-fields.properties")
                .isEmpty();
    }

    /** {@code inSpec} wraps a value of the type in a pod spec. */
    private void check(JsonNode definitions, String type, UnaryOperator<JsonNode> inSpec) {
        definitions.path(CORE + type).path("properties").forEachEntry((field, schema) -> {
            checked++;
            UnaryOperator<JsonNode> withField = value -> inSpec.apply(JSON.createObjectNode().set(field,
                    schema.has("items") ? JSON.createArrayNode().add(value) : value));
            boolean warned = !UnsupportedFields.in(withField.apply(TextNode.valueOf("any")), true).isEmpty();
            if (warned == List.of(implemented.getProperty(type, "").split(" ", -1)).contains(field)) {
                unaccounted.add(type + "." + field);
            }
            // A claim template is copied to a claim as a whole.
            if (!warned && !field.equals("volumeClaimTemplate")) {
                check(definitions, schema.findPath("$ref").asText().replace(CORE, ""), withField);
            }
        });
    }

    @Test
    void onlyValuesThatAskForSomethingAreNamed() throws IOException {
        JsonNode spec = JSON.readTree(
                """
                        {"hostUsers": true, "os": {"name": "linux"}, "securityContext": {"seccompProfile": {"type": "RuntimeDefault"}},
                         "nodeSelector": {"hostUsers": "no"},
                         "initContainers": [{"securityContext": {"privileged": true}}, {"restartPolicy": "Always", "lifecycle": {"stopSignal": "SIGQUIT"}}]}""");

        assertThat(UnsupportedFields.in(spec, true)).containsExactly("spec.initContainers[1].lifecycle.stopSignal");
        assertThat(UnsupportedFields.in(spec, false)).hasSize(2)
                .contains("spec.initContainers[0].securityContext.privileged");
    }
}
