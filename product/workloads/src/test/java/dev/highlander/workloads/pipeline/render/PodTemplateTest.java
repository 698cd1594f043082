package dev.highlander.workloads.pipeline.render;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.Workloads;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every kind takes a whole pod template, alone or under the short fields. */
class PodTemplateTest {
    private static final String TEMPLATE = """
            template:
              metadata: {labels: {team: a, app: other}}
              spec:
                priorityClassName: high
                terminationGracePeriodSeconds: 90
                volumes: [{name: scratch, emptyDir: {}}]
                initContainers: [{name: migrate, image: tool}]
                containers:
                  - name: server
                    image: from-template
                    imagePullPolicy: Always
                    command: [serve]
                    env:
                      - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                      - {name: MODE, valueFrom: {configMapKeyRef: {name: c, key: k}}}
                    resources: {limits: {nvidia.com/gpu: 1, cpu: 0.5}}
                    readinessProbe: {exec: {command: [check]}}
                  - {name: proxy, image: proxy}
            """;

    @ParameterizedTest
    @EnumSource
    void aTemplateWithoutShortFieldsBecomesThePod(WorkloadKind kind) {
        PodTemplateSpec pod = render(kind, TEMPLATE);
        PodSpec spec = pod.getSpec();
        Container main = PodTemplates.main(pod);

        assertThat(pod.getMetadata().getLabels()).containsEntry("team", "a").containsEntry("app", "w");
        assertThat(spec.getContainers()).extracting(Container::getName).containsExactly("server", "proxy");
        assertThat(spec.getInitContainers()).extracting(Container::getName).containsExactly("migrate");
        assertThat(spec.getPriorityClassName()).isEqualTo("high");
        assertThat(spec.getTerminationGracePeriodSeconds()).isEqualTo(90);
        assertThat(main.getImage()).isEqualTo("from-template");
        assertThat(main.getImagePullPolicy()).isEqualTo("Always");
        assertThat(main.getCommand()).containsExactly("serve");
        assertThat(main.getEnv().getFirst().getValueFrom().getFieldRef().getFieldPath()).isEqualTo("spec.nodeName");
        assertThat(main.getResources().getLimits()).containsEntry("nvidia.com/gpu", new Quantity("1"))
                .containsEntry("cpu", new Quantity("0.5"));
        assertThat(main.getReadinessProbe().getExec().getCommand()).containsExactly("check");
    }

    @ParameterizedTest
    @EnumSource
    void shortFieldsOverrideTheTemplateAndItsOtherFieldsStay(WorkloadKind kind) {
        PodTemplateSpec pod = render(kind, TEMPLATE + """
                image: short
                command: [other]
                env: {MODE: fast}
                configMaps: [settings]
                resources: {memoryLimit: 1Gi}
                gracePeriod: 5s
                """);
        Container main = PodTemplates.main(pod);

        assertThat(main.getName()).isEqualTo("server");
        assertThat(main.getImage()).isEqualTo("short");
        assertThat(main.getCommand()).containsExactly("other");
        assertThat(main.getEnv()).extracting(EnvVar::getName).containsExactly("NODE", "MODE");
        assertThat(main.getEnv().getLast()).isEqualTo(new EnvVar("MODE", "fast", null));
        assertThat(main.getResources().getLimits()).containsOnlyKeys("nvidia.com/gpu", "cpu", "memory");
        assertThat(pod.getSpec().getVolumes()).extracting(Volume::getName).hasSize(2).contains("scratch");
        assertThat(pod.getSpec().getTerminationGracePeriodSeconds()).isEqualTo(5);
    }

    @ParameterizedTest
    @EnumSource
    void theContainerNamedMainIsTheMainOne(WorkloadKind kind) {
        PodTemplateSpec pod = render(kind, TEMPLATE.replace("name: proxy", "name: main") + "image: short");
        assertThat(pod.getSpec().getContainers()).extracting(Container::getImage).containsExactly("from-template",
                "short");
    }

    @ParameterizedTest
    @EnumSource
    void aTypoIsRejectedWithItsPath(WorkloadKind kind) {
        assertThatThrownBy(() -> render(kind, TEMPLATE.replace("fieldPath", "feildPath")))
                .hasMessageContaining("template.spec.containers[0].env[0].valueFrom.fieldRef.feildPath")
                .hasMessageContaining("`fieldPath`");
    }

    private static PodTemplateSpec render(WorkloadKind kind, String fields) {
        String entry = "name: w\n" + (kind == WorkloadKind.CRON_JOB ? "schedule: '@daily'\n" : "") + fields;
        return PodTemplates.of(Renderer.desired(Workloads.of(kind, entry), new RenderIdentity("c", "test", "default"))
                .getFirst().object()).orElseThrow();
    }
}
