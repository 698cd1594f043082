package dev.highlander.workloads.internal.pipeline.desired;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.Workloads;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.render.RenderIdentity;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The shape that a workload gets, and what it keeps of an earlier version. {@code GuardUpgradeTest} has the objects that the releases write. */
class GuardRenderingTest {
    private static final String SIDECAR = "sidecars: [{name: sync, image: app, command: [sync]}], ";
    private static final String WITH_STANDBY = SIDECAR + "guard: {standbys: 1}";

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

    @Test
    void anUnchangedServiceKeepsItsOldGuardAndStandbys() {
        Deployment old = (Deployment) released(service(WITH_STANDBY));
        Rendering rendering = service(WITH_STANDBY).over(List.of(old));
        assertThat(deployment(rendering).getSpec()).isEqualTo(old.getSpec());
        assertThat(old.getSpec().getReplicas()).isEqualTo(2);
        assertThat(selectsHolder(rendering)).isTrue();
        assertThat(rendering.guardWarnings()).singleElement().asString().contains("until its spec changes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"guard: {standbys: 2}", "guard: {standbys: 1}, args: [other]"})
    void aChangedServiceLosesItsOldGuardAndStandbys(String change) {
        Rendering before = service(WITH_STANDBY);
        Rendering rendering = service(SIDECAR + change).over(List.of(released(before)));
        assertThat(deployment(rendering)).isEqualTo(deployment(service(SIDECAR + change)));
        assertThat(deployment(rendering).getSpec().getReplicas()).isOne();
        assertThat(selectsHolder(rendering)).isFalse();
        assertThat(rendering.objects().getLast().fingerprint()).as("the Service is written again")
                .isNotEqualTo(before.plain().getLast().fingerprint());
    }

    @Test
    void scalingAPersistentSetKeepsItsOldGuard() {
        StatefulSet old = (StatefulSet) released(render(WorkloadKind.PERSISTENT, SIDECAR + "guard: {}, replicas: 1"));
        StatefulSet next = (StatefulSet) render(WorkloadKind.PERSISTENT, SIDECAR + "guard: {}, replicas: 2")
                .over(List.of(old)).objects().getFirst().object();
        assertThat(next.getSpec().getTemplate()).isEqualTo(old.getSpec().getTemplate());
        assertThat(next.getSpec().getReplicas()).isEqualTo(2);
    }

    @Test
    void aProcessKeepsItsStandbysThroughReplacedPodsUntilItChanges() {
        Rendering process = render(WorkloadKind.PROCESS, WITH_STANDBY);
        HasMetadata replacement = process.over(List.of(released(process))).objects().getFirst().object();
        PodTemplates.annotate(replacement.getMetadata(), Marks.FINGERPRINT, process.fingerprint());

        assertThat(standbys(process)).isZero();
        assertThat(standbys(process.over(List.of(released(process))))).isOne();
        assertThat(standbys(process.over(List.of(replacement)))).isOne();
        assertThat(PodContainers.of(replacement.getMetadata(), ((Pod) replacement).getSpec()).unguarded()).isEmpty();
        assertThat(standbys(render(WorkloadKind.PROCESS, WITH_STANDBY + ", args: [other]").over(List.of(replacement))))
                .isZero();
    }

    /** The main object with the outline of 0.3.0's guard. */
    private static HasMetadata released(Rendering rendering) {
        HasMetadata object = rendering.plain().getFirst().object();
        rendering.safeguards().applyTo(object, rendering.spec());
        PodTemplates.annotate(object.getMetadata(), Marks.FINGERPRINT, rendering.fingerprint());
        PodTemplateSpec pod = PodTemplates.of(object).orElseThrow();
        pod.getSpec().setInitContainers(Stream.concat(pod.getSpec().getInitContainers().stream(),
                Stream.of(new ContainerBuilder().withName(GuardedPod.AGENT).withImage("guard:old")
                        .withStartupProbe(new Probe()).build()))
                .toList());
        PodTemplates.main(pod).setCommand(List.of("/.highlander/bin/highlander-gate", "run", "--", "serve"));
        return object;
    }

    private static int standbys(Rendering rendering) {
        return rendering.guarding().standbys(rendering.spec());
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
