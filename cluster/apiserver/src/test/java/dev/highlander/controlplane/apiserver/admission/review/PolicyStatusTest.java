package dev.highlander.controlplane.apiserver.admission.review;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.highlander.controlplane.apiserver.kinds.builtin.BuiltInKinds;
import dev.highlander.controlplane.apiserver.kinds.custom.LiveRegistry;
import dev.highlander.controlplane.apiserver.schema.RawDocuments;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Tests the expression warnings in a policy's status. */
class PolicyStatusTest {
    private static final LiveRegistry REGISTRY = new LiveRegistry(BuiltInKinds.load(BuiltInKinds.schemas()::schema));

    private static ArrayNode warnings(String resources, String validations) {
        JsonNode spec = RawDocuments.yaml(("{matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], "
                + "operations: ['*'], resources: [" + resources + "]}]}, variables: [{name: replicas, expression: "
                + "'object.spec.replicas'}], validations: [" + validations + "]}").getBytes(StandardCharsets.UTF_8));
        return PolicyStatus.warnings(spec, REGISTRY.snapshot());
    }

    @Test
    void aFieldThatAKindDoesNotHaveIsNamed() {
        ArrayNode warnings = warnings("deployments",
                "{expression: 'variables.replicas > 1'}, {expression: 'object.spec.nonsense == 1'}");
        assertThat(warnings).hasSize(1);
        assertThat(warnings.path(0).path("fieldRef").asText()).isEqualTo("spec.validations[1].expression");
        assertThat(warnings.path(0).path("warning").asText()).startsWith("apps/v1, Kind=Deployment: ERROR: ")
                .contains("undefined field 'nonsense'");
    }

    @Test
    void metadataFieldsCauseNoTypeWarnings() {
        assertThat(warnings("deployments, statefulsets", "{expression: 'object.metadata.namespace != \"x\" && "
                + "has(object.metadata.labels) && \"app\" in object.metadata.labels && "
                + "object.spec.template.spec.containers.all(c, c.image != \"\")'}")).isEmpty();
    }

    @Test
    void aStarNamesNothingThatCouldBeChecked() {
        assertThat(warnings("'*'", "{expression: 'object.spec.nonsense == 1'}")).isEmpty();
    }
}
