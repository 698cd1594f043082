package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.controlplane.conformance.TestNamespace.template;
import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.autoscaling.v1.ScaleBuilder;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.RollableScalableResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' Deployment conformance tests. */
@Tag("conformance")
@DisplayName("Deployment")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class DeploymentConformanceTest {
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    private final SimulatedCluster cluster;
    private TestNamespace here;

    DeploymentConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void ownNamespace() {
        here = TestNamespace.in(cluster, "deployment");
    }

    @Test
    @DisplayName("Deployment should have a working scale subresource")
    void scales() {
        here.create(deployment(1, "i:1").build());
        complete(1);

        Scale scale = web().scale();
        assertThat(scale.getSpec().getReplicas()).isEqualTo(1);
        Scale two = web().scale(new ScaleBuilder(scale).editMetadata().withResourceVersion(null).endMetadata()
                .editSpec().withReplicas(2).endSpec().build());
        assertThat(two.getSpec().getReplicas()).isEqualTo(2);
        complete(2);
        assertThat(web().scale().getStatus().getReplicas()).isEqualTo(2);

        web().subresource("scale").patch(MERGE, "{\"spec\":{\"replicas\":4}}");
        complete(4);
    }

    @Test
    @DisplayName("RecreateDeployment should delete old pods and create new ones")
    void recreates() {
        here.create(deployment(2, "i:1").editSpec().withNewStrategy().withType("Recreate").endStrategy().endSpec()
                .build());
        complete(2);

        Map<String, Pod> known = new ConcurrentHashMap<>();
        List<String> together = new CopyOnWriteArrayList<>();
        try (Watch _ = here.client().pods().inNamespace(here.name()).watch(new Watcher<Pod>() {
            @Override
            public void eventReceived(Action action, Pod pod) {
                known.put(pod.getMetadata().getName(), pod);
                if (action == Action.DELETED) {
                    known.remove(pod.getMetadata().getName());
                }
                if (known.values().stream().filter(one -> !ended(one)).map(DeploymentConformanceTest::image).distinct()
                        .count() > 1) {
                    together.add(known.keySet().toString());
                }
            }

            @Override
            public void onClose(WatcherException cause) {
                together.add("the watch broke: " + cause);
            }
        })) {
            edited(web(), web -> new DeploymentBuilder(web).editSpec().withTemplate(template("web", "i:2")).endSpec()
                    .build());
            complete(2);
            eventually(() -> assertThat(known.values()).hasSize(2).allMatch(pod -> image(pod).equals("i:2")));
            assertThat(together).as("old and new pods that ran at once").isEmpty();
        }
    }

    @Test
    @DisplayName("RollingUpdateDeployment should delete old pods and create new ones")
    void adoptsAndRolls() {
        ReplicaSet before = here.create(replicaSet("before", "i:1", 1));
        eventually(() -> assertThat(here.pods("web")).singleElement().matches(TestNamespace::serves));

        here.create(deployment(1, "i:2").build());
        complete(1);
        eventually(() -> assertThat(here.pods("web")).singleElement()
                .satisfies(pod -> assertThat(image(pod)).isEqualTo("i:2")));
        ReplicaSet adopted = here.now(before);
        assertThat(TestNamespace.owners(adopted)).containsExactly("web");
        assertThat(adopted.getSpec().getReplicas()).isZero();
        // The Deployment continues from the adopted ReplicaSet's revision.
        assertThat(web().get().getMetadata().getAnnotations())
                .containsEntry("deployment.kubernetes.io/revision", "3546343826724305833");
    }

    @Test
    @DisplayName("deployment should delete old replica sets")
    void forgetsHistory() {
        ReplicaSet before = here.create(replicaSet("before", "i:1", 1));
        eventually(() -> assertThat(here.now(before).getStatus().getAvailableReplicas()).isEqualTo(1));

        here.create(deployment(1, "i:2").editSpec().withRevisionHistoryLimit(0).endSpec().build());
        complete(1);
        eventually(() -> assertThat(sets()).singleElement()
                .satisfies(set -> assertThat(set.getMetadata().getName()).isNotEqualTo("before")));
    }

    @Test
    @DisplayName("deployment should support proportional scaling")
    void keepsProportions() {
        here.create(deployment(10, "i:1").editSpec().withNewStrategy().withType("RollingUpdate").withNewRollingUpdate()
                .withMaxSurge(new IntOrString(3)).withMaxUnavailable(new IntOrString(2)).endRollingUpdate()
                .endStrategy().endSpec().build());
        complete(10);

        edited(web(), web -> new DeploymentBuilder(web).editSpec().withTemplate(broken("i:404")).endSpec().build());
        eventually(() -> assertThat(sets()).extracting(set -> set.getSpec().getReplicas(),
                set -> set.getStatus().getAvailableReplicas())
                .containsExactlyInAnyOrder(tuple(8, 8), tuple(5, null)));
        web().scale(30);
        eventually(() -> assertThat(sets()).extracting(set -> set.getSpec().getReplicas())
                .containsExactlyInAnyOrder(20, 13));
    }

    @Test
    @DisplayName("deployment should support rollover")
    void rollsOver() {
        ReplicaSet before = here.create(replicaSet("before", "i:1", 1));
        eventually(() -> assertThat(here.now(before).getStatus().getAvailableReplicas()).isEqualTo(1));
        here.create(deployment(1, "i:404").editSpec().withMinReadySeconds(2).withTemplate(broken("i:404"))
                .withNewStrategy().withType("RollingUpdate").withNewRollingUpdate().withMaxSurge(new IntOrString(1))
                .withMaxUnavailable(new IntOrString(0)).endRollingUpdate().endStrategy().endSpec().build());
        eventually(() -> assertThat(sets()).hasSize(2).allMatch(set -> set.getStatus().getReplicas() == 1));

        edited(web(), web -> new DeploymentBuilder(web).editSpec().withTemplate(template("web", "i:2")).endSpec()
                .build());
        complete(1);
        assertThat(sets()).hasSize(3).filteredOn(set -> set.getSpec().getReplicas() > 0).singleElement()
                .satisfies(set -> assertThat(set.getSpec().getTemplate().getSpec().getContainers().getFirst()
                        .getImage()).isEqualTo("i:2"));
    }

    @Test
    @DisplayName("should run the lifecycle of a Deployment")
    void livesAndGoes() {
        here.create(deployment(1, "i:1").editMetadata().addToLabels("test", "static").endMetadata().build());
        complete(1);
        web().patch(PatchContext.of(PatchType.STRATEGIC_MERGE), """
                {"metadata":{"labels":{"test":"patched"}},"spec":{"replicas":2,"template":{"spec":{
                "terminationGracePeriodSeconds":0,"containers":[{"name":"main","image":"i:2"}]}}}}""");
        complete(2);
        assertThat(here.client().apps().deployments().inAnyNamespace().withLabel("test", "patched").list().getItems())
                .extracting(one -> one.getMetadata().getNamespace()).contains(here.name());

        here.client().apps().deployments().inNamespace(here.name()).withLabel("test", "patched").delete();
        eventually(() -> {
            assertThat(web().get()).isNull();
            assertThat(sets()).isEmpty();
            assertThat(here.pods("web")).isEmpty();
        });
    }

    @Test
    @DisplayName("should validate Deployment Status endpoints")
    void statusMayBeWritten() {
        here.create(deployment(1, "i:1").build());
        complete(1);

        RetryingEdits.statusEdited(web(),
                web -> new DeploymentBuilder(web).editStatus().addNewCondition().withType("StatusUpdate")
                        .withStatus("True").withReason("E2E").withMessage("Set from e2e test").endCondition()
                        .endStatus()
                        .build());
        // The controller preserves conditions that others set.
        web().scale(2);
        complete(2);
        assertThat(web().get().getStatus().getConditions()).extracting(DeploymentCondition::getType)
                .contains("StatusUpdate", "Available", "Progressing");

        Deployment patched = web().subresource("status").patch(MERGE,
                "{\"status\":{\"conditions\":[{\"type\":\"StatusPatched\",\"status\":\"True\"}]}}");
        assertThat(patched.getStatus().getConditions()).extracting(DeploymentCondition::getType)
                .containsExactly("StatusPatched");
    }

    /** Waits until the deployment has that many pods, all new and available, and no others. */
    private void complete(int replicas) {
        eventually(() -> {
            Deployment web = web().require();
            assertThat(web.getSpec().getReplicas()).isEqualTo(replicas);
            assertThat(web.getStatus()).isNotNull();
            assertThat(web.getStatus().getObservedGeneration()).isEqualTo(web.getMetadata().getGeneration());
            assertThat(List.of(replicas, replicas, replicas)).isEqualTo(java.util.Arrays.asList(
                    web.getStatus().getReplicas(), web.getStatus().getUpdatedReplicas(),
                    web.getStatus().getAvailableReplicas()));
        });
    }

    private RollableScalableResource<Deployment> web() {
        return here.client().apps().deployments().inNamespace(here.name()).withName("web");
    }

    private List<ReplicaSet> sets() {
        return here.client().apps().replicaSets().inNamespace(here.name()).list().getItems();
    }

    private static DeploymentBuilder deployment(int replicas, String image) {
        return new DeploymentBuilder().withNewMetadata().withName("web").endMetadata().withNewSpec()
                .withReplicas(replicas).withNewSelector().addToMatchLabels("app", "web").endSelector()
                .withTemplate(template("web", image)).endSpec();
    }

    private static ReplicaSet replicaSet(String name, String image, int replicas) {
        PodTemplateSpec template = new PodTemplateSpecBuilder(template("web", image)).editMetadata()
                .addToLabels("pod", name).endMetadata().build();
        return new ReplicaSetBuilder().withNewMetadata().withName(name)
                .addToLabels(template.getMetadata().getLabels())
                .addToAnnotations("deployment.kubernetes.io/revision", "3546343826724305832").endMetadata()
                .withNewSpec().withReplicas(replicas).withNewSelector().addToMatchLabels("pod", name).endSelector()
                .withTemplate(template).endSpec().build();
    }

    /** A template whose pods never run, as with an image that does not exist. */
    private static PodTemplateSpec broken(String image) {
        return new PodTemplateSpecBuilder(template("web", image)).editMetadata().addToLabels("outcome", "stuck")
                .endMetadata().build();
    }

    private static String image(Pod pod) {
        return pod.getSpec().getContainers().getFirst().getImage();
    }

    private static boolean ended(Pod pod) {
        return List.of("Succeeded", "Failed").contains(pod.getStatus().getPhase());
    }
}
