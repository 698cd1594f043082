package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.reconcile.Events;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The status that a node writes at its shutdown, from a version of the pod that is outdated. */
class PodReportsTest {
    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private static TestCluster cluster;

    private final KubernetesClient client = cluster.client();
    private final ManualTime time = new ManualTime();
    @AutoClose
    private final Events events = new Events(client, "test", null, time.clock(), time);
    private final PodReports reports = new PodReports(client, events);

    /** Not in the field's initializer, because PIT runs a class many times in one JVM. */
    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.start();
        cluster.client()
                .resource(new ServiceAccountBuilder().withNewMetadata().withName("default").endMetadata().build())
                .create();
    }

    @Test
    void writesFinalStatusAfterAnotherWriteAndKeepsThatChange() {
        Pod informed = create("relabelled");
        client.resource(informed)
                .edit(pod -> new PodBuilder(pod).editMetadata().addToLabels("role", "none").endMetadata().build());

        reports.reportFinal(informed, PodReportsTest::failed, new PodState());

        Pod stored = client.resource(informed).require();
        assertThat(stored.getStatus().getPhase()).isEqualTo("Failed");
        assertThat(stored.getMetadata().getLabels()).containsEntry("role", "none");
    }

    @Test
    void leavesASuccessorOfTheSameNameAlone() {
        Pod informed = create("replaced");
        client.resource(informed).withGracePeriod(0).delete();
        Pod successor = create("replaced");

        reports.reportFinal(informed, PodReportsTest::failed, new PodState());

        assertThat(client.resource(successor).require().getStatus().getPhase()).isEqualTo("Pending");
    }

    private Pod create(String name) {
        return client.resource(NodeFixture.pod(name, "true").build()).create();
    }

    private static PodStatus failed(Pod pod) {
        return new PodStatusBuilder(pod.getStatus()).withPhase("Failed").build();
    }
}
