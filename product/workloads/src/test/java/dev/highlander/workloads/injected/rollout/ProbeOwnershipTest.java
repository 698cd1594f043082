package dev.highlander.workloads.injected.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import org.junit.jupiter.api.Test;

class ProbeOwnershipTest {
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
    private static final String UNDONE = "containers: [{name: main, image: v1, readinessProbe: {httpGet: {port: 80}}}]";

    @Test
    void theLastAppliedConfigurationGetsTheProbesOnceAndNothingElse() {
        String guarded = "initContainers: [{name: highlander-guard}], containers: [{name: main, image: v2, readinessProbe: %s}]";
        ObjectNode object = applied(object(guarded.formatted("{exec: {command: [gate]}}")).toString());

        JsonNode patch = ProbeOwnership.repair(object).orElseThrow();

        String repaired = patch.at("/metadata/annotations").path(LAST_APPLIED).asText();
        assertThat(repaired).isEqualTo(object(guarded.formatted("{httpGet: {port: 80}}")).toString());
        assertThat(ProbeOwnership.repair(applied(repaired))).isEmpty();
    }

    @Test
    void anObjectThatWasNotAppliedWithAGuardIsLeftAlone() {
        assertThat(ProbeOwnership.repair(object(UNDONE))).isEmpty();
        assertThat(ProbeOwnership.repair(applied("{"))).isEmpty();
        assertThat(ProbeOwnership.repair(applied(object("containers: [{name: main}]").toString()))).isEmpty();
    }

    @Test
    void onlyProbesMoveToTheManagerThatAppliedTheSelector() {
        ObjectNode object = object(UNDONE);
        object.set("metadata", owners("'f:readinessProbe': {'f:periodSeconds': {}}",
                "'f:image': {}, 'f:readinessProbe': {'f:httpGet': {}}"));

        object.set("metadata", ProbeOwnership.repair(object).orElseThrow().get("metadata"));

        assertThat(object.get("metadata"))
                .isEqualTo(owners("'f:readinessProbe': {'f:periodSeconds': {}, 'f:httpGet': {}}", "'f:image': {}"));
        assertThat(ProbeOwnership.repair(object)).isEmpty();
    }

    private static JsonNode owners(String helm, String undo) {
        String main = "'f:template': {'f:spec': {'f:containers': {'k:{\"name\":\"main\"}': {%s}}}}";
        return parse("""
                {managedFields: [{manager: helm, operation: Apply, fieldsV1: {'f:spec': {'f:selector': {}, %s}}},
                  {manager: scaler, operation: Apply, fieldsV1: {'f:spec': {'f:replicas': {}}}},
                  {manager: kubectl, operation: Update, fieldsV1: {'f:spec': {%s}}}]}"""
                .formatted(main.formatted(helm), main.formatted(undo)));
    }

    private static ObjectNode applied(String configuration) {
        ObjectNode object = object(UNDONE);
        object.withObject("/metadata/annotations").put(LAST_APPLIED, configuration);
        return object;
    }

    private static ObjectNode object(String pod) {
        return parse("{spec: {template: {spec: {" + pod + "}}}}");
    }

    private static ObjectNode parse(String yaml) {
        return new KubernetesSerialization().unmarshal("---\n" + yaml, ObjectNode.class);
    }
}
