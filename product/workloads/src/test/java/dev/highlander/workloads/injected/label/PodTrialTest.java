package dev.highlander.workloads.injected.label;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.resources.config.GuardConfig;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.injected.manifest.LabelInjector;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The API server is a function that changes the pod as another webhook would. */
class PodTrialTest {
    private static final WorkloadSettings SETTINGS = WorkloadSettings
            .of(new RenderIdentity("c", "test", "default"), "default", false)
            .withGuard(new GuardConfig(false, List.of(), List.of("amd64"), GuardConfig.NONE.registries(), true));

    private final ManifestObject owner = new ManifestObject(new KubernetesSerialization().unmarshal("""
            kind: StatefulSet
            metadata: {name: db, namespace: default}
            spec: {template: {spec: {containers: [{name: main, image: db, command: [serve]}]}}}
            """, ObjectNode.class));
    private List<String> pullSecrets = List.of();

    @Test
    void aPodChangeThatWouldBreakTheGuardIsRejected() {
        assertThatThrownBy(() -> check(pod -> pod.setShareProcessNamespace(true)))
                .hasMessageContaining("sets shareProcessNamespace");
        assertThatThrownBy(() -> check(pod -> pod.setInitContainers(List.of())))
                .hasMessageContaining("removes the agent");
        assertThatThrownBy(() -> check(pod -> pod.getContainers().getFirst().setCommand(List.of("serve"))))
                .hasMessageContaining("replaces the command");
        assertThatThrownBy(() -> check(pod -> pod.setNodeSelector(Map.of("kubernetes.io/arch", "arm64"))))
                .hasMessageContaining("than amd64");
        assertThatThrownBy(() -> check(pod -> GuardedPod.requireArchitecture(pod, List.of("arm64"))))
                .hasMessageContaining("than amd64");
    }

    @Test
    void aCommandWrapperIsAcceptedOnlyIfItIsKnownToExec() throws IOException {
        assertThat(check(wrapper("/vault/vault-env"))).isEmpty();
        assertThatThrownBy(() -> check(wrapper("/secrets/run"))).hasMessageContaining("allow-wrapper");
        owner.tree().withObject("/metadata/annotations").put("inject.highlander.plexobject.io/allow-wrapper", "true");
        assertThat(check(wrapper("/secrets/run"))).isEmpty();
    }

    @Test
    void aPodWithoutTheControllersPullSecretGetsAWarning() throws IOException {
        pullSecrets = List.of("private");
        assertThat(check(_ -> {})).singleElement().asString().contains("pull secret private");
        assertThat(check(pod -> pod.setImagePullSecrets(List.of(new LocalObjectReference("private"))))).isEmpty();
    }

    private static Consumer<PodSpec> wrapper(String program) {
        return pod -> pod.getContainers().getFirst().getCommand().addFirst(program);
    }

    private List<String> check(Consumer<PodSpec> webhook) throws IOException {
        KubernetesApi api = (_, _, body) -> {
            Pod pod = ManifestObject.JSON.readValue(body, Pod.class);
            webhook.accept(pod.getSpec());
            return new KubernetesApi.Response(201, ManifestObject.JSON.writeValueAsString(pod));
        };
        Pod guarded = PodTrial.podOf(owner);
        new LabelInjector(owner).guard(guarded, "agent", List.of("amd64"), Map.of(), List.of());
        return new PodTrial(api, owner, Optional.of(PodTrial.podOf(owner))).check(guarded, SETTINGS, pullSecrets);
    }
}
