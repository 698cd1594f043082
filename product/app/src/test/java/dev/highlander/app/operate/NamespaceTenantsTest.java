package dev.highlander.app.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.connect.ControllerPods;
import dev.highlander.app.controller.Definitions;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class NamespaceTenantsTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();

    @Test
    void aNamespaceChoosesAmongSeveralSetsOfControllers() throws Exception {
        Definitions.install(client, CustomResources.GROUP);
        install("red", "default");
        install("blue", "kube-public");

        assertThat(controller("kube-public", List.of())).isEqualTo("blue");
        assertThat(controller(null, List.of("default/worker"))).isEqualTo("red");
        assertThatThrownBy(() -> controller(null, List.of("worker"))).hasMessageContainingAll("--tenant red",
                "--tenant blue");
    }

    private String controller(@Nullable String namespace, List<String> names) {
        NamespaceOptions options = new NamespaceOptions();
        options.given = namespace;
        return ControllerPods.tenant(ControllerPods.find(client, Optional.empty(), Optional.empty(),
                () -> NamespaceTenants.find(client, new WorkloadSelection(names, options))).getFirst());
    }

    private void install(String tenant, String namespace) {
        client.resourceList("""
                apiVersion: highlander.plexobject.io/v1
                kind: WorkloadProcess
                metadata: {name: worker, namespace: %2$s, labels: {highlander.plexobject.io/tenant: %1$s}}
                spec: {image: busybox}
                ---
                apiVersion: v1
                kind: Pod
                metadata: {name: %1$s, namespace: kube-system, labels: {highlander.plexobject.io/controls: %1$s}}
                spec: {containers: [{name: controller, image: highlander}]}
                """.formatted(tenant, namespace)).create();
        client.pods().inNamespace("kube-system").withName(tenant)
                .editStatus(pod -> pod.edit().editOrNewStatus().withPhase("Running").endStatus().build());
    }
}
