package dev.highlander.workloads.controller;

import static dev.highlander.workloads.controller.InjectedWorkloadsTest.rollOut;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No agent runs here, so the tests label the holder, and each pod's program has a name of its own. */
@Tag("integration")
class SupersededPodsTest {
    private static final String OLD = "web:1@sha256:" + "a".repeat(64);
    private static final String MOVED = "web:1@sha256:" + "b".repeat(64);

    private final WorkloadCluster cluster = new WorkloadCluster();

    SupersededPodsTest() throws InterruptedException {}

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"web:1@sha256:b", "web:2"})
    void aStalledRolloutOfADeclaredServiceLosesItsOldPodOnceAnotherImageHasServed(String image) {
        String spec = "image: '%s', command: [serve], args: [%s], replicas: 1, updateStrategy: RollingUpdate, guard: {}";
        cluster.lead();
        cluster.apply(WorkloadKind.SERVICE, "web", spec.formatted(OLD, "old"));
        Pod old = awaitPod("old");
        stallRollouts(cluster.all(Deployment.class).getFirst());
        cluster.apply(WorkloadKind.SERVICE, "web", spec.formatted(image, "new"));
        Pod next = awaitPod("new");

        setServing(old, true);
        cluster.idle();
        assertThat(List.of("old", "new")).allSatisfy(program -> assertThat(cluster.kubelet.started(program))
                .isEqualTo(cluster.kubelet.running(program)).hasSize(1));

        setServing(old, false);
        setServing(next, true);
        cluster.until("the old pod is gone", () -> cluster.kubelet.running("old").isEmpty());
        assertThat(cluster.kubelet.running("new")).hasSize(1);
    }

    @Test
    void theStandbysOfAnInjectedObjectLoseTheirOldPodInAStalledRollout() {
        cluster.client.resource(primary(OLD, "old")).create();
        Deployment standbys = cluster.client.resource(standbys(OLD, "standby")).create();
        cluster.lead();
        Pod _ = awaitPod("standby");
        stallRollouts(standbys);
        rollOut(cluster, primary(MOVED, "new"));
        rollOut(cluster, standbys(MOVED, "new-standby"));
        Pod _ = awaitPod("new-standby");
        assertThat(cluster.kubelet.running("standby")).hasSize(1);

        setServing(awaitPod("new"), true);
        cluster.until("the old standby is gone", () -> cluster.kubelet.running("standby").isEmpty());
        assertThat(replicas(standbys)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"web:1, 0", "web:1@sha256:b, 0", "web:2, 1"})
    void standbysThatAreLeftBehindAreStoppedOnlyIfTheirTagHasServedInAnotherVersion(String image, int replicas) {
        cluster.client.resource(primary(OLD, "old")).create();
        Deployment standbys = cluster.client.resource(standbys(OLD, "standby")).create();
        cluster.lead();
        Pod _ = awaitPod("standby");
        rollOut(cluster, primary(image, "new"));
        Pod next = awaitPod("new");
        cluster.idle();
        assertThat(replicas(standbys)).as("before it has served").isEqualTo(1);

        setServing(next, true);
        cluster.idle();
        assertThat(replicas(standbys)).isEqualTo(replicas);
        assertThat(cluster.kubelet.started("standby")).hasSize(1);
    }

    @Test
    void theStandbysThatAMoveToTheLabelLeavesBehindAreStoppedWithAWarning() {
        cluster.client.resource(primary(OLD, "old")).create();
        Deployment standbys = cluster.client.resource(standbys(OLD, "standby")).create();
        cluster.lead();
        Pod _ = awaitPod("standby");

        rollOut(cluster, labelled());
        startLabelledPod();
        cluster.until("it has warned", () -> cluster.all(Event.class).stream().anyMatch(
                event -> event.getMessage().startsWith("Deployment web-standby was scaled to 0, because the label")));
        assertThat(replicas(standbys)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void standbysThatAToolAppliesBeforeTheirObjectStay(boolean fromLabel) {
        cluster.client.resource(fromLabel ? labelled() : primary(OLD, "old")).create();
        if (fromLabel) {
            startLabelledPod();
        }
        cluster.lead();
        setServing(awaitPod(fromLabel ? "labelled" : "old"), true);
        cluster.pass(Duration.ofSeconds(2));

        Deployment standbys = cluster.client.resource(standbys(MOVED, "standby")).create();
        Pod _ = awaitPod("standby");
        cluster.idle();
        assertThat(replicas(standbys)).isEqualTo(1);
    }

    private Pod awaitPod(String program) {
        cluster.until(program + " runs", () -> cluster.kubelet.running(program).size() == 1);
        return cluster.kubelet.running(program).getFirst();
    }

    private void startLabelledPod() {
        cluster.client.resource(new PodBuilder().withNewMetadata().withName("labelled").withNamespace("default")
                .addToLabels(InjectedMarks.GUARD, "true").addToLabels(InjectedMarks.INJECTED, "true").endMetadata()
                .withSpec(primary(OLD, "labelled").getSpec().getTemplate().getSpec()).build()).create();
    }

    private void setServing(Pod pod, boolean serves) {
        cluster.client.resource(pod).patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\": {\"labels\": {\"%s\": %s}}}".formatted(PodLayout.ROLE_LABEL,
                        serves ? '"' + PodLayout.HOLDER + '"' : "null"));
    }

    /** No new pod counts as available, so Kubernetes keeps the old one. */
    private void stallRollouts(Deployment deployment) {
        cluster.client.resource(deployment).patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"spec\": {\"minReadySeconds\": 250}}");
    }

    private int replicas(Deployment deployment) {
        return cluster.client.resource(deployment).require().getSpec().getReplicas();
    }

    private static Deployment primary(String image, String program) {
        return running(InjectedWorkloadsTest.injected("web", Map.of(), Duration.ofSeconds(15)), image, program);
    }

    private static Deployment standbys(String image, String program) {
        return running(InjectedWorkloadsTest.standbys(1), image, program);
    }

    /** No webhook runs here, so its own pods are kept from starting, and {@link #startLabelledPod} stands in for them. */
    private static Deployment labelled() {
        return new DeploymentBuilder(InjectedWorkloadsTest.plain("web")).editSpec().editTemplate().editMetadata()
                .addToLabels(InjectedMarks.GUARD, "true").endMetadata().editSpec().addNewSchedulingGate("test")
                .endSpec().endTemplate().endSpec().build();
    }

    private static Deployment running(Deployment deployment, String image, String program) {
        Container main = deployment.getSpec().getTemplate().getSpec().getContainers().getFirst();
        main.setImage(image);
        main.setArgs(List.of(program));
        return deployment;
    }
}
