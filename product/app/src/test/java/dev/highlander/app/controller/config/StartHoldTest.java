package dev.highlander.app.controller.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadReader;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.ControllerEnvironment;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The hold of a node that has just started, beside real controllers. No pod is ever scheduled. */
@Tag("integration")
class StartHoldTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.start();
    @AutoClose
    private final SystemTime time = new SystemTime("test-timer");
    private final KubernetesClient client = cluster.client();
    private final StartHold hold = new StartHold("default", new ManualTime());

    @Test
    void aPodIsHeldUntilItIsKnownToMatchTheWorkloadsInForce() {
        CustomResources.definitions(CustomResources.GROUP).forEach(crd -> client.resource(crd).create());
        client.resource(new ServiceAccountBuilder().withNewMetadata().withName("default").endMetadata().build())
                .create();
        try (WorkloadController yesterday = start(process("kept", "v1"), process("edited", "v1"))) {
            lead(yesterday, 1);
            await().until(() -> pods().size() == 2);
        }
        assertThat(held()).containsExactly("edited-pod", "kept-pod");

        try (WorkloadController today = start(process("kept", "v1"), process("edited", "v2"))) {
            await().until(today.queries()::synced);
            hold.update(today);
            assertThat(held()).containsExactly("edited-pod");
            assertThat(hold.isOver()).isFalse();

            lead(today, 2);
            await().until(() -> {
                hold.update(today);
                return hold.isOver() && pods().size() == 2;
            });
            assertThat(held()).isEmpty();
            assertThat(pods().getFirst().getSpec().getContainers().getFirst().getImage()).isEqualTo("v2");
        }
    }

    /** Without the CRDs, its caches stay empty. */
    @Test
    void aControllerThatHasNotSyncedLetsNoPodGo() {
        try (WorkloadController controller = start()) {
            hold.update(controller);
        }
        assertThat(hold.holds(podOf("default"))).isTrue();
        assertThat(hold.isOver()).isFalse();

        hold.lift();
        assertThat(hold.holds(podOf("default"))).isFalse();
        assertThat(hold.isOver()).isTrue();
    }

    @Test
    void onlyThePodsOfItsTenantsWorkloadsAreHeld() {
        Pod plain = podOf("default");
        plain.getMetadata().getLabels().remove(Marks.APP);

        assertThat(hold.holds(plain)).isFalse();
        assertThat(hold.holds(podOf("another"))).isFalse();
    }

    private WorkloadController start(Workload... workloads) {
        return WorkloadController.start(client,
                WorkloadSettings.of(new RenderIdentity("c", "default", "default"), "default", true), List.of(workloads),
                ControllerEnvironment.of(InstantSource.system(), time), new WorkloadListener() {});
    }

    private void lead(WorkloadController controller, long epoch) {
        new KubernetesFence(client, "default", "default").raiseNow(HolderId.of("c", Long.toString(epoch)),
                new Epoch(epoch));
        controller.lead(new Authority() {
            @Override
            public long epoch() {
                return epoch;
            }

            @Override
            public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
                return action.run();
            }
        });
    }

    private List<Pod> pods() {
        return client.pods().list().getItems();
    }

    private List<String> held() {
        return pods().stream().filter(hold::holds).map(pod -> pod.getMetadata().getName()).toList();
    }

    private static Pod podOf(String tenant) {
        return new PodBuilder().withNewMetadata().withNamespace("default").withName("w-pod").withUid("w")
                .addToLabels(Map.of(Marks.MANAGED_BY, Marks.MANAGER, Marks.TENANT, tenant, Marks.APP, "w", Marks.KIND,
                        "process"))
                .endMetadata().build();
    }

    private static Workload process(String name, String image) {
        Problems problems = new Problems();
        Value entry = YamlDocument.read("test.yaml", "{name: " + name + ", image: " + image + "}", problems)
                .orElseThrow();
        return WorkloadReader.fromConfig(WorkloadKind.PROCESS, entry, "entry", "default", problems).orElseThrow();
    }
}
