package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.WorkloadKind;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A workload that requests two of its namespace's three CPUs is updated. */
@Tag("integration")
class UpdateQuotaTest extends LabelFixture {
    UpdateQuotaTest() throws InterruptedException {}

    @ParameterizedTest
    @CsvSource({"PROCESS, suspend: false", "SERVICE, replicas: 1", "PERSISTENT, replicas: 1"})
    void warnsOnlyIfOldPodFreesTooLittleQuota(WorkloadKind kind, String fields) throws IOException {
        start(kind, fields);

        assertThat(warnings(kind, "w", 3, fields)).isEmpty();
        assertThat(warnings(kind, "w", 4, fields)).contains("exceeded quota");
        assertThat(warnings(kind, "other", 2, fields)).contains("exceeded quota");
    }

    @Test
    void warnsOfQuotaIfOldPodStays() throws IOException {
        start(WorkloadKind.SERVICE, "replicas: 1");

        assertThat(warnings(WorkloadKind.SERVICE, "w", 2, "replicas: 2, updateStrategy: Recreate"))
                .contains("exceeded quota");
        assertThat(warnings(WorkloadKind.SERVICE, "w", 2, "replicas: 1, updateStrategy: RollingUpdate"))
                .contains("exceeded quota");
    }

    @Test
    void anObjectThatIsUpdatedInPlaceNeedsNoRoom() throws IOException {
        start(WorkloadKind.SERVICE, "replicas: 1");
        cluster.limit("count/deployments.apps", 1);

        assertThat(warnings(WorkloadKind.SERVICE, "w", 1, "replicas: 1")).isEmpty();
        assertThat(warnings(WorkloadKind.SERVICE, "other", 1, "replicas: 1")).contains("count/deployments.apps");
    }

    private static String spec(int cpus, String fields) {
        return "image: app, args: [w], resources: {cpuRequest: '" + cpus + "'}, " + fields;
    }

    private void start(WorkloadKind kind, String fields) {
        cluster.apply(kind, "w", spec(2, fields));
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("w").healthy());
        cluster.limit("requests.cpu", 3);
    }

    private String warnings(WorkloadKind kind, String name, int cpus, String fields) throws IOException {
        ObjectNode resource = cluster.client.getKubernetesSerialization().unmarshal("""
                apiVersion: highlander.plexobject.io/v1
                kind: %s
                metadata: {name: %s, namespace: default}
                spec: {%s}
                """.formatted(kind.resourceKind(), name, spec(cpus, fields)), ObjectNode.class);
        JsonNode response = review(resource, false);
        assertThat(response.path("allowed").asBoolean()).as("%s", response).isTrue();
        return response.path("warnings").path(0).asText();
    }
}
