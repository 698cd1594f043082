package dev.highlander.controlplane.controllers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.Waits;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Deployments and ReplicaSets without nodes; the test controls pod status and time. */
class ReplicatedPodsTest {
    private static final Duration BOUND = Duration.ofSeconds(60);

    private final ManualTime time = new ManualTime();
    private TestCluster cluster;
    private KubernetesClient client;
    private Controllers controllers;

    @BeforeEach
    void start() {
        cluster = TestCluster.start(TestCluster.Options.defaults().in(time));
        client = cluster.client();
        controllers = Controllers.start(client, Controllers.Options.DEFAULT, time, time.clock());
        await().atMost(BOUND).until(controllers::ready);
        eventually(() -> assertThat(client.serviceAccounts().inNamespace("default").withName("default").get())
                .isNotNull());
    }

    @AfterEach
    void stop() {
        controllers.close();
        cluster.close();
    }

    @Test
    void aPodIsAvailableWhenItHasBeenReadyForLongEnough() {
        client.resource(new DeploymentBuilder(deployment("web")).editSpec().withMinReadySeconds(60).endSpec().build())
                .create();
        eventually(() -> assertThat(pods()).hasSize(1));
        report(pods().getFirst(), "Running", "True");
        eventually(() -> assertThat(web().getStatus().getReadyReplicas()).isEqualTo(1));
        assertThat(web().getStatus().getAvailableReplicas()).isNull();

        time.advance(Duration.ofSeconds(60));
        afterTimer(() -> assertThat(web().getStatus().getAvailableReplicas()).isEqualTo(1));
    }

    @Test
    void stalledRolloutIsReportedAtItsDeadline() {
        client.resource(deployment("web")).create();
        eventually(() -> assertThat(reason("Progressing")).isEqualTo("ReplicaSetUpdated"));

        time.advance(Duration.ofSeconds(570));
        assertThat(reason("Progressing")).isEqualTo("ReplicaSetUpdated");
        time.advance(Duration.ofSeconds(30));
        afterTimer(() -> assertThat(reason("Progressing")).isEqualTo("ProgressDeadlineExceeded"));
    }

    @Test
    void aPodThatHasFailedIsReplaced() {
        client.resource(deployment("web")).create();
        eventually(() -> assertThat(pods()).hasSize(1));
        Pod failed = pods().getFirst();
        report(failed, "Failed", "False");

        eventually(() -> assertThat(pods()).hasSize(2));
        eventually(() -> assertThat(web().getStatus().getReplicas()).isEqualTo(1));
    }

    @Test
    void aReplicaSetGetsAnotherNameWhenItsOwnIsTaken() {
        client.resource(deployment("web")).create();
        eventually(() -> assertThat(sets()).hasSize(1));
        ReplicaSet first = sets().getFirst();
        client.apps().deployments().inNamespace("default").withName("web").delete();
        eventually(() -> assertThat(sets()).isEmpty());
        // A foreign ReplicaSet with the same name.
        client.resource(new ReplicaSetBuilder().withNewMetadata().withNamespace("default")
                .withName(first.getMetadata().getName()).endMetadata().withNewSpec().withReplicas(0)
                .withNewSelector().addToMatchLabels("app", "other").endSelector()
                .withTemplate(deployment("other").getSpec().getTemplate()).endSpec().build()).create();

        client.resource(deployment("web")).create();
        eventually(() -> {
            assertThat(pods()).hasSize(1);
            assertThat(web().getStatus().getCollisionCount()).isEqualTo(1);
        });
        assertThat(sets()).hasSize(2);
    }

    private List<Pod> pods() {
        return client.pods().inNamespace("default").withLabel("app", "web").list().getItems();
    }

    private List<ReplicaSet> sets() {
        return client.apps().replicaSets().inNamespace("default").list().getItems();
    }

    private Deployment web() {
        return client.apps().deployments().inNamespace("default").withName("web").require();
    }

    private String reason(String condition) {
        return web().getStatus().getConditions().stream().filter(one -> one.getType().equals(condition))
                .map(DeploymentCondition::getReason).findFirst().orElse("");
    }

    /** Sets the pod's status, as its node would. */
    private void report(Pod pod, String phase, String ready) {
        client.resource(new PodBuilder(pod).withNewStatus().withPhase(phase).addNewCondition().withType("Ready")
                .withStatus(ready).withLastTransitionTime(time.clock().instant().toString()).endCondition().endStatus()
                .build()).updateStatus();
    }

    /** Conflicts are retried after a few milliseconds, so the clock has to advance. */
    private void eventually(ThrowingRunnable check) {
        Waits.eventually(() -> {
            time.advance(Duration.ofMillis(10));
            check.run();
        });
    }

    /** A reconcile that was in flight when the clock jumped sets its timer late by that jump, so time goes on in large steps. */
    private void afterTimer(ThrowingRunnable check) {
        eventually(() -> {
            time.advance(Duration.ofSeconds(10));
            check.run();
        });
    }

    private static Deployment deployment(String app) {
        return new DeploymentBuilder().withNewMetadata().withNamespace("default").withName(app).endMetadata()
                .withNewSpec().withReplicas(1).withNewSelector().addToMatchLabels("app", app).endSelector()
                .withNewTemplate().withNewMetadata().addToLabels("app", app).endMetadata().withNewSpec()
                .addNewContainer().withName("main").withImage("i").endContainer().endSpec().endTemplate().endSpec()
                .build();
    }
}
