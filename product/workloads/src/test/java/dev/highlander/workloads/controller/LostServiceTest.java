package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.objects.SchedulingGate;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The node of a service with one replica and no guard stops answering. */
@Timeout(180)
@Tag("integration")
class LostServiceTest {
    private static final String SPEC = "image: app, args: [web], replicas: 1";

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    LostServiceTest() throws InterruptedException {}

    @Test
    void itWaitsAndIsUnhealthyUntilItsPolicyIsReplace() {
        Pod lost = start(SPEC);
        Deployment before = cluster.all(Deployment.class).getFirst();
        cluster.kubelet.silent(true);
        cluster.client.nodes().withName(lost.getSpec().getNodeName()).subresource("status").patch(
                PatchContext.of(PatchType.JSON_MERGE),
                "{\"status\": {\"conditions\": [{\"type\": \"Ready\", \"status\": \"Unknown\"}]}}");
        cluster.client.resource(lost).delete();
        cluster.until("the next pod is at its gate", this::isAPodAtItsGate);

        cluster.pass(Duration.ofHours(1));
        cluster.until("it has decided",
                () -> cluster.status("web").lastError().contains("may still run on node") || !isAPodAtItsGate());
        assertThat(isAPodAtItsGate()).isTrue();
        assertThat(cluster.status("web").healthy()).isFalse();

        cluster.apply(WorkloadKind.SERVICE, "web", SPEC + ", nodeLossPolicy: replace");
        cluster.until("the gate opens", () -> !isAPodAtItsGate());
        assertThat(cluster.all(Deployment.class).getFirst().getSpec()).isEqualTo(before.getSpec());
    }

    @Test
    void aPodWhoseSuccessorWouldHaveNoGateIsNotEvictedFromALostNode() {
        start(SPEC + ", updateStrategy: RollingUpdate");
        cluster.idle();

        assertThat(cluster.all(Pod.class)).singleElement()
                .satisfies(pod -> assertThat(pod.getSpec().getTolerations()).hasSize(2)
                        .allMatch(toleration -> toleration.getTolerationSeconds() == null));
        assertThat(cluster.all(Deployment.class).getFirst().getSpec().getTemplate().getSpec().getTolerations())
                .isEmpty();
    }

    private Pod start(String spec) {
        cluster.apply(WorkloadKind.SERVICE, "web", spec);
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("web").healthy());
        return cluster.all(Pod.class).getFirst();
    }

    private boolean isAPodAtItsGate() {
        return cluster.all(Pod.class).stream().anyMatch(SchedulingGate::isWaiting);
    }
}
