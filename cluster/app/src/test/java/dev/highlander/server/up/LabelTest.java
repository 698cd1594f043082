package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.app.controller.admission.LocalWebhook;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.label.LabelWebhooks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The guard's label on {@code up}, with real webhooks, agents and gates. */
@Timeout(300)
@Tag("integration")
class LabelTest {
    @TempDir
    Path folder;

    @Test
    void eachOrdinalGainsAndLosesItsGuardByTheLabelAlone() throws Exception {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
        try (RunningWorld world = RunningWorld.start(folder, "workloads: {}")) {
            KubernetesClient kubectl = world.kubectl();
            HasMetadata stored = kubectl.resource(set("true")).serverSideApply();

            awaitLong().untilAsserted(() -> {
                assertThat(world.workload("db").at("/details/holder").asText()).isEqualTo("db-0,db-1");
                assertThat(world.workload("db").path("healthy").asBoolean()).isTrue();
                assertThat(starts()).contains("db-0 guarded", "db-1 guarded");
            });
            assertThat(world.workload("default/db/detail").at("/timeline/verdict").asText()).isEqualTo("no-overlap");
            ObjectMeta live = kubectl.resource(stored).require().getMetadata();
            // The leader adds it if creating a pod takes more than two seconds.
            live.getAnnotations().remove("highlander.plexobject.io/retry");
            assertThat(live).as("what an operator or a GitOps tool compares")
                    .usingRecursiveComparison().comparingOnlyFields("generation", "labels", "annotations")
                    .isEqualTo(stored.getMetadata());
            assertThatThrownBy(() -> kubectl.resource(set("yes")).serverSideApply())
                    .hasMessageContaining("found `yes`");

            Pod bare = new PodBuilder().withNewMetadata().withName("bare").withNamespace("default")
                    .addToLabels(InjectedMarks.GUARD, "true")
                    .endMetadata().withNewSpec().addNewContainer().withName("main").withImage("none").endContainer()
                    .endSpec().build();
            assertThatThrownBy(() -> kubectl.resource(bare).create())
                    .hasMessageContaining("only the pods of a Deployment or StatefulSet");
            kubectl.admissionRegistration().v1().mutatingWebhookConfigurations().delete();
            assertThatThrownBy(() -> kubectl.resource(bare).create())
                    .hasMessageContaining("must be guarded as it is created");

            kubectl.resource(set("false")).serverSideApply();
            awaitLong().untilAsserted(() -> assertThat(starts()).endsWith("db-1", "db-0"));
            assertThatThrownBy(() -> kubectl.pods().inNamespace("default").withName("db-0").patch(
                    PatchContext.of(PatchType.JSON_MERGE),
                    "{\"metadata\": {\"labels\": {\"" + InjectedMarks.GUARD + "\": \"true\"}}}"))
                    .hasMessageContaining("must be guarded");
        }
    }

    @Test
    void aStartRemovesTheChecksAgainstDowngradesThatAnOlderStoreHas() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                RunningWorld world = RunningWorld.start(folder, "workloads: {}")) {
            KubernetesClient kubectl = world.kubectl();
            List<HasMetadata> policy = kubectl.resourceList(
                    """
                            apiVersion: admissionregistration.k8s.io/v1
                            kind: ValidatingAdmissionPolicy
                            metadata: {name: %1$s}
                            spec:
                              matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}]}
                              validations: [{expression: "false"}]
                            ---
                            apiVersion: admissionregistration.k8s.io/v1
                            kind: ValidatingAdmissionPolicyBinding
                            metadata: {name: %1$s}
                            spec: {policyName: %1$s, validationActions: [Deny]}
                            """
                            .formatted("standbys.label.highlander.plexobject.io"))
                    .create();
            var webhooks = kubectl.admissionRegistration().v1().mutatingWebhookConfigurations()
                    .withName("label.highlander.plexobject.io");
            webhooks.edit(old -> old.edit().addNewWebhookLike(old.getWebhooks().getFirst())
                    .withName("images.guard.highlander.plexobject.io").endWebhook().build());

            LabelWebhooks admission = new LabelWebhooks(kubectl,
                    WorkloadSettings.of(new RenderIdentity("c", "test", "default"), "default", false),
                    (image, _) -> {
                        throw new IOException("no registry has " + image);
                    });
            new LocalWebhook(kubectl, admission, time, InstantSource.system()).close();

            assertThat(policy).allSatisfy(object -> assertThat(kubectl.resource(object).get()).isNull());
            assertThat(webhooks.require().getWebhooks()).hasSize(1);
        }
    }

    private String set(String label) {
        return """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: db, namespace: default}
                spec:
                  replicas: 2
                  serviceName: db
                  podManagementPolicy: Parallel
                  selector: {matchLabels: {app: db}}
                  template:
                    metadata:
                      labels: {app: db, highlander.plexobject.io/guard: "%s"}
                      annotations: {inject.highlander.plexobject.io/lease-duration: 10s}
                    spec:
                      terminationGracePeriodSeconds: 2
                      containers:
                        - name: main
                          image: none
                          env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
                          command: [sh, -c, 'echo $POD ${HIGHLANDER_EPOCH:+guarded} >>%s; exec sleep 1000']
                """.formatted(label, folder.resolve("starts"));
    }

    private List<String> starts() throws IOException {
        Path file = folder.resolve("starts");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private static ConditionFactory awaitLong() {
        return await().atMost(Duration.ofMinutes(2));
    }
}
