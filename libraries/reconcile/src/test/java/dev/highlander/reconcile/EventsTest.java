package dev.highlander.reconcile;

import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class EventsTest {
    @Test
    void aNodeCountsARepeatedEventAlthoughItMayNotReadIt() {
        Pod pod = new PodBuilder().withNewMetadata().withNamespace("default").withName("p").endMetadata().build();
        try (TestCluster cluster = TestCluster.start();
                SystemTime time = new SystemTime("timer");
                KubernetesClient node = cluster.client("system:node:n", "system:nodes");
                Events events = new Events(node, "kubelet", "n", InstantSource.system(), time)) {
            events.warning(pod, "Unhealthy", "the probe failed");
            events.warning(pod, "Unhealthy", "the probe failed");

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> cluster.client().v1().events().inNamespace("default").list()
                            .getItems().stream().anyMatch(event -> event.getCount() == 2));
        }
    }

    @Test
    void twoRecordersThatReadTheSameTimeLoseNoEvent() {
        Pod pod = new PodBuilder().withNewMetadata().withNamespace("default").withName("p").endMetadata().build();
        InstantSource clock = InstantSource.fixed(Instant.parse("2027-03-01T12:00:00Z"));
        try (TestCluster cluster = TestCluster.start();
                SystemTime time = new SystemTime("timer");
                Events first = new Events(cluster.client(), "first", null, clock, time);
                Events second = new Events(cluster.client(), "second", null, clock, time)) {
            first.normal(pod, "Scheduled", "it has a node");
            second.warning(pod, "Unhealthy", "the probe failed");

            await().until(() -> cluster.client().v1().events().inNamespace("default").list().getItems().size() == 2);
        }
    }
}
