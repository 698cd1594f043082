package dev.highlander.workloads.pipeline.desired;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.Workloads;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The shape that a workload gets. */
class GuardRenderingTest {
    private static final String SIDECAR = "sidecars: [{name: sync, image: app, command: [sync]}], ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            guard: {standbys: 1}                                    | 1 | 0 | no standby: container sync
            guard: {standbys: 1, passive: [sync]}                   | 2 | 0 |
            guard: {}, updateStrategy: RollingUpdate                | 1 | 0 | stops the old pod first
            guard: {passive: [sync]}, updateStrategy: RollingUpdate | 1 | 1 |
            guard: {}                                               | 1 | 0 |
            """)
    void aServiceGetsASecondPodOnlyIfItsOtherContainersArePassive(String fields, int replicas, int surge,
            @Nullable String warning) {
        Rendering rendering = service(SIDECAR + fields);
        DeploymentSpec spec = deployment(rendering).getSpec();
        assertThat(spec.getReplicas()).isEqualTo(replicas);
        assertThat(spec.getStrategy().getRollingUpdate().getMaxSurge().getIntVal()).isEqualTo(surge);
        assertThat(selectsHolder(rendering)).isEqualTo(replicas > 1);
        assertThat(GuardedPod.labelsHolder(spec.getTemplate().getSpec())).isEqualTo(replicas > 1);
        if (warning == null) {
            assertThat(rendering.guardWarnings()).isEmpty();
        } else {
            assertThat(rendering.guardWarnings()).singleElement().asString().contains(warning, "guard.passive");
        }
    }

    @ParameterizedTest
    @CsvSource({"PROCESS, ''", "SERVICE, 'replicas: 1,'", "PERSISTENT, 'replicas: 1,'",
        "CRON_JOB, 'schedule: 0 0 * * *,'"})
    void everyKindGatesWhatIsNotPassive(WorkloadKind kind, String fields) {
        PodTemplateSpec pod = PodTemplates.of(render(kind, fields + SIDECAR + """
                guard: {passive: [check]}, template: {spec: {containers: [{name: main}], initContainers:
                  [{name: check, image: app}, {name: migrate, image: app, command: [migrate]}]}}""").objects()
                .getFirst().object()).orElseThrow();
        PodContainers containers = PodContainers.of(pod.getMetadata(), pod.getSpec());
        assertThat(containers.guarded()).containsExactlyInAnyOrder("main", "migrate", "sync");
        assertThat(containers.passive()).containsExactly("check");
    }

    @Test
    void passiveContainersChangeTheFingerprintOnlyWhenSetAndInAnyOrder() {
        String two = "sidecars: [{name: a, image: app}, {name: b, image: app}], guard: ";
        assertThat(service(two + "{passive: []}").fingerprint()).isEqualTo(service(two + "{}").fingerprint());
        assertThat(service(two + "{passive: [a, b]}").fingerprint())
                .isEqualTo(service(two + "{passive: [b, a]}").fingerprint())
                .isNotEqualTo(service(two + "{}").fingerprint());
    }

    private static boolean selectsHolder(Rendering rendering) {
        return ((Service) rendering.objects().getLast().object()).getSpec().getSelector()
                .containsKey(PodLayout.ROLE_LABEL);
    }

    private static Deployment deployment(Rendering rendering) {
        return (Deployment) rendering.objects().getFirst().object();
    }

    private static Rendering service(String fields) {
        return render(WorkloadKind.SERVICE, "replicas: 1, ports: [{name: http, containerPort: 80}], " + fields);
    }

    private static Rendering render(WorkloadKind kind, String fields) {
        return Rendering.of(Workloads.of(kind, "{name: w, image: app, command: [serve], " + fields + "}"),
                new RenderIdentity("c", "test", "default"), "guard:new", true, true);
    }
}
