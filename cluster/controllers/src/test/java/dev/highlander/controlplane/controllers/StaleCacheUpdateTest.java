package dev.highlander.controlplane.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.Waits;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All pods of a set become ready after its controller has decided to replace them as unready, and before the first deletion arrives. */
class StaleCacheUpdateTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final PatchContext MERGE = PatchContext.of(PatchType.STRATEGIC_MERGE);

    private final ManualTime time = new ManualTime();
    private final TestCluster cluster = TestCluster.start(TestCluster.Options.defaults().in(time));
    private final KubernetesClient client = cluster.client();
    private KubernetesClient controllerClient;
    private Controllers controllers;
    private boolean podsAreReady;

    @BeforeEach
    void start() {
        NODES.forEach(name -> client.resource(new NodeBuilder().withNewMetadata().withName(name).endMetadata().build())
                .create());
        controllerClient = LocalClients.create(this::handle,
                new TrustedUser("controllers", List.of("system:masters", "system:authenticated")));
        controllers = Controllers.start(controllerClient, Controllers.Options.DEFAULT, time, time.clock());
        eventually(() -> assertThat(client.serviceAccounts().inNamespace("default").withName("default").get())
                .isNotNull());
    }

    @AfterEach
    void stop() {
        controllers.close();
        controllerClient.close();
        cluster.close();
    }

    @Test
    void aDaemonSetReplacesOnePod() {
        var set = new DaemonSetBuilder().withNewMetadata().withNamespace("default").withName("web").endMetadata()
                .withNewSpec().withNewSelector().addToMatchLabels("app", "web").endSelector().withTemplate(template())
                .endSpec().build();
        List<String> before = createAndUpdate(set);

        eventually(() -> assertThat(client.resource(set).require().getStatus().getUpdatedNumberScheduled())
                .isPositive());
        assertThat(uids()).filteredOn(before::contains).hasSize(2);
    }

    @Test
    void aParallelStatefulSetReplacesOnePod() {
        var set = new StatefulSetBuilder().withNewMetadata().withNamespace("default").withName("web").endMetadata()
                .withNewSpec().withReplicas(NODES.size()).withPodManagementPolicy("Parallel").withNewSelector()
                .addToMatchLabels("app", "web").endSelector().withTemplate(template()).endSpec().build();
        List<String> before = createAndUpdate(set);

        eventually(() -> assertThat(client.resource(set).require().getStatus()).satisfies(status -> {
            assertThat(status.getObservedGeneration()).isEqualTo(2);
            assertThat(status.getUpdatedReplicas()).isPositive();
        }));
        assertThat(uids()).filteredOn(before::contains).hasSize(2);
    }

    /** Returns the UIDs of the pods from before the update. */
    private List<String> createAndUpdate(HasMetadata set) {
        client.resource(set).create();
        eventually(() -> assertThat(pods()).hasSameSizeAs(NODES));
        List<String> before = uids();
        client.resource(set).patch(MERGE, """
                {"spec":{"template":{"spec":{"containers":[{"name":"main","image":"i:2"}]}}}}""");
        eventually(() -> assertThat(uids()).anyMatch(uid -> !before.contains(uid)));
        return before;
    }

    private void handle(Exchange exchange) throws IOException {
        if (exchange.method().equals("DELETE") && exchange.rawPath().contains("/pods/")) {
            makePodsReadyOnce();
        }
        cluster.handler().handle(exchange);
    }

    private synchronized void makePodsReadyOnce() {
        if (podsAreReady) {
            return;
        }
        podsAreReady = true;
        for (Pod pod : pods()) {
            client.resource(pod).subresource("status").patch(MERGE, """
                    {"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}""");
        }
    }

    private static PodTemplateSpec template() {
        return new PodTemplateSpecBuilder().withNewMetadata().addToLabels("app", "web").endMetadata().withNewSpec()
                .addNewToleration().withOperator("Exists").endToleration().addNewContainer().withName("main")
                .withImage("i:1").endContainer().endSpec().build();
    }

    private List<Pod> pods() {
        return client.pods().inNamespace("default").list().getItems();
    }

    private List<String> uids() {
        return pods().stream().map(pod -> pod.getMetadata().getUid()).toList();
    }

    /** Retries and rate limits wait on the manual clock, so it has to advance. */
    private void eventually(ThrowingRunnable check) {
        Waits.eventually(() -> {
            time.advance(Duration.ofMillis(10));
            check.run();
        });
    }
}
