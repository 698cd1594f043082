package dev.highlander.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class BudgetCheckTest {
    @Test
    void namesTheBudgetsThatNeedTheScaleOfAProcess() {
        try (TestCluster cluster = TestCluster.start()) {
            KubernetesClient client = cluster.client();
            for (String kind : List.of("process", "service")) {
                client.resource(
                        """
                                apiVersion: v1
                                kind: Pod
                                metadata: {name: %1$s, namespace: default, labels: {app: %1$s, managed-by: k8-highlander, %2$s: %1$s}}
                                spec: {containers: [{name: main, image: busybox}]}
                                """
                                .formatted(kind, Marks.KIND))
                        .create();
            }
            Map.of("usual", "maxUnavailable: 1, selector: {matchLabels: {app: process}}",
                    "percentage", "minAvailable: 50%, selector: {}",
                    "integer", "minAvailable: 0, selector: {}",
                    "service",
                    "maxUnavailable: 1, selector: {matchExpressions: [{key: app, operator: NotIn, values: [process]}]}",
                    "nothing", "maxUnavailable: 1").forEach((name, spec) -> client.resource("""
                            apiVersion: policy/v1
                            kind: PodDisruptionBudget
                            metadata: {name: %s, namespace: default}
                            spec: {%s}
                            """.formatted(name, spec)).create());

            assertThat(new BudgetCheck(client, "default").findings())
                    .map(finding -> finding.message().split(" ", -1)[1])
                    .containsExactly("default/percentage", "default/usual");
        }
    }
}
