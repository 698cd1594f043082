package dev.highlander.workloads.guard.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LeaseWatchTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @AutoClose
    private final TestCluster cluster = TestCluster.start();

    @Test
    void eachLeaseIsDeliveredOnceWhileTheWatchWidens() {
        List.of("default", "kube-public").forEach(namespace -> create(namespace, "a"));
        List<String> delivered = new CopyOnWriteArrayList<>();
        try (LeaseWatch watch = ofTenant(cluster.client())) {
            watch.subscribe((lease, _, _) -> delivered.add(lease));
            watch.start("default");
            await().atMost(TIMEOUT).until(watch::synced);
            assertThat(delivered).containsExactly("default/a");

            watch.start();
            watch.start("kube-public");
            await().atMost(TIMEOUT).until(watch::synced);
            assertThat(delivered).containsExactly("default/a", "kube-public/a");
        }
    }

    @Test
    void aWatchOfEveryLeaseCoversTheClusterFromItsFirstNamespace() {
        create("kube-public", "a");
        try (LeaseWatch watch = new LeaseWatch(cluster.client(), new ManualTime())) {
            watch.start("default");
            await().atMost(TIMEOUT).until(watch::synced);
            assertThat(watch.latest("kube-public/a")).isPresent();
        }
    }

    @Test
    void aForbiddenWatchAffectsOnlyItsNamespaceAndEndsWithItsLastUser() {
        try (LeaseWatch watch = ofTenant(cluster.client("nobody"))) {
            watch.start("gone");
            watch.start("gone");
            watch.release("gone");
            assertThat(watch.synced("gone")).isFalse();
            assertThat(watch.synced("default")).isTrue();

            watch.release("gone");
            assertThat(watch.synced()).isTrue();
        }
    }

    @Test
    void aReleasedNamespaceIsWatchedWhileItHasALease() {
        create("default", "a");
        try (LeaseWatch watch = ofTenant(cluster.client())) {
            watch.start("default");
            await().atMost(TIMEOUT).until(watch::synced);
            watch.release("default");

            create("default", "b");
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(watch.latest("default/b")).isPresent());
        }
    }

    private static LeaseWatch ofTenant(KubernetesClient client) {
        return new LeaseWatch(client, new ManualTime(), _ -> true, CompletableFuture.completedFuture(null));
    }

    private void create(String namespace, String name) {
        cluster.client().resource(new LeaseBuilder().withNewMetadata().withNamespace(namespace).withName(name)
                .addToLabels(LeaseRecord.LABEL, "true").endMetadata().build()).create();
    }
}
