package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.ReplicationControllerBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' garbage collector conformance tests. */
@Tag("conformance")
@DisplayName("Garbage collector")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class GarbageCollectorConformanceTest {
    private final SimulatedCluster cluster;
    @SuppressWarnings("NullAway.Init") // initialized during setup
    private TestNamespace here;

    GarbageCollectorConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void namespace() {
        here = TestNamespace.in(cluster, "garbage");
    }

    private ReplicationController controller(String name, int replicas) {
        ReplicationController made = here.create(new ReplicationControllerBuilder().withNewMetadata().withName(name)
                .endMetadata().withNewSpec().withReplicas(replicas).addToSelector("app", name)
                .withTemplate(TestNamespace.template(name, "i:1")).endSpec().build());
        eventuallyIgnoringExceptions(() -> assertThat(here.pods(name)).hasSize(replicas));
        return made;
    }

    private void delete(HasMetadata object, DeletionPropagation propagation) {
        here.client().resource(object).inNamespace(here.name()).withPropagationPolicy(propagation).delete();
    }

    private boolean isGone(HasMetadata object) {
        return here.client().resource(object).inNamespace(here.name()).get() == null;
    }

    private List<Pod> allPods() {
        return here.client().pods().inNamespace(here.name()).list().getItems();
    }

    private Deployment deployment() {
        Deployment made = here.create(new DeploymentBuilder().withNewMetadata().withName("d").endMetadata()
                .withNewSpec().withReplicas(2).withNewSelector().addToMatchLabels("app", "d").endSelector()
                .withTemplate(TestNamespace.template("d", "i:1")).endSpec().build());
        eventuallyIgnoringExceptions(() -> assertThat(here.pods("d")).hasSize(2));
        return made;
    }

    private List<ReplicaSet> sets() {
        return here.client().apps().replicaSets().inNamespace(here.name()).list().getItems();
    }

    private OwnerReference owner(HasMetadata object) {
        return new OwnerReferenceBuilder().withApiVersion(object.getApiVersion()).withKind(object.getKind())
                .withName(object.getMetadata().getName()).withUid(object.getMetadata().getUid())
                .withBlockOwnerDeletion(true).build();
    }

    @Test
    @DisplayName("should delete pods created by rc when not orphaning")
    void podsGoWithTheirController() {
        ReplicationController owner = controller("rc", 5);
        delete(owner, DeletionPropagation.BACKGROUND);
        eventuallyIgnoringExceptions(() -> assertThat(allPods()).isEmpty());
        assertThat(isGone(owner)).isTrue();
    }

    @Test
    @DisplayName("should orphan pods created by rc if delete options say so")
    void podsStayIfAsked() {
        ReplicationController owner = controller("rc", 5);
        delete(owner, DeletionPropagation.ORPHAN);
        eventuallyIgnoringExceptions(() -> assertThat(isGone(owner)).isTrue());
        assertThat(here.pods("rc")).hasSize(5).allSatisfy(pod -> assertThat(TestNamespace.owners(pod)).isEmpty());
    }

    @Test
    @DisplayName("should keep the rc around until all its pods are deleted if the deleteOptions says so")
    void theControllerWaitsForItsPods() {
        ReplicationController owner = controller("rc", 3);
        // Block the deletion of one pod.
        Pod held = here.pods("rc").getFirst();
        edited(here.client().pods().inNamespace(here.name()).withName(held.getMetadata().getName()),
                pod -> new PodBuilder(pod).editMetadata().addToFinalizers("test.example.com/hold")
                        .endMetadata().build());
        delete(owner, DeletionPropagation.FOREGROUND);
        eventuallyIgnoringExceptions(() -> assertThat(allPods()).singleElement()
                .satisfies(pod -> assertThat(pod.getMetadata().getName()).isEqualTo(held.getMetadata().getName())));
        ReplicationController waiting = here.now(owner);
        assertThat(waiting.getMetadata().getDeletionTimestamp()).isNotNull();
        assertThat(waiting.getMetadata().getFinalizers()).containsExactly("foregroundDeletion");
        edited(here.client().pods().inNamespace(here.name()).withName(held.getMetadata().getName()),
                pod -> new PodBuilder(pod).editMetadata().withFinalizers(List.of()).endMetadata().build());
        eventuallyIgnoringExceptions(() -> assertThat(isGone(owner)).isTrue());
        assertThat(allPods()).isEmpty();
    }

    @Test
    @DisplayName("should delete RS created by deployment when not orphaning")
    void replicaSetsGoWithTheirDeployment() {
        delete(deployment(), DeletionPropagation.BACKGROUND);
        eventuallyIgnoringExceptions(() -> assertThat(sets()).isEmpty());
        eventuallyIgnoringExceptions(() -> assertThat(allPods()).isEmpty());
    }

    @Test
    @DisplayName("should orphan RS created by deployment when deleteOptions.PropagationPolicy is Orphan")
    void replicaSetsStayIfAsked() {
        Deployment owner = deployment();
        delete(owner, DeletionPropagation.ORPHAN);
        eventuallyIgnoringExceptions(() -> assertThat(isGone(owner)).isTrue());
        assertThat(sets()).singleElement().satisfies(set -> assertThat(TestNamespace.owners(set)).isEmpty());
        assertThat(here.pods("d")).hasSize(2);
    }

    @Test
    @DisplayName("should not delete dependents that have both valid owner and owner that's waiting for dependents to be deleted")
    void aSecondOwnerKeepsItsDependents() {
        ReplicationController going = controller("going", 4);
        ReplicationController staying = controller("staying", 0);
        List<String> shared = here.pods("going").subList(0, 2).stream().map(pod -> pod.getMetadata().getName())
                .toList();
        for (String name : shared) {
            edited(here.client().pods().inNamespace(here.name()).withName(name),
                    pod -> new PodBuilder(pod).editMetadata()
                            .addToOwnerReferences(owner(staying)).endMetadata().build());
        }
        delete(going, DeletionPropagation.FOREGROUND);
        eventuallyIgnoringExceptions(() -> assertThat(isGone(going)).isTrue());
        assertThat(allPods()).extracting(pod -> pod.getMetadata().getName())
                .containsExactlyInAnyOrderElementsOf(shared);
        assertThat(allPods()).allSatisfy(pod -> {
            assertThat(pod.getMetadata().getDeletionTimestamp()).isNull();
            assertThat(TestNamespace.owners(pod)).containsExactly("staying");
        });
    }

    @Test
    @DisplayName("should not be blocked by dependency circle")
    void deletesCycleOfOwners() {
        List<Pod> pods = List.of("pod1", "pod2", "pod3").stream().map(name -> here.create(new PodBuilder()
                .withNewMetadata().withName(name).endMetadata().withSpec(TestNamespace.template("c", "i:1").getSpec())
                .build())).toList();
        for (int i = 0; i < 3; i++) {
            OwnerReference before = owner(pods.get((i + 2) % 3));
            here.client().pods().inNamespace(here.name()).withName(pods.get(i).getMetadata().getName())
                    .patch(PatchContext.of(PatchType.STRATEGIC_MERGE), "{\"metadata\":{\"ownerReferences\":["
                            + here.client().getKubernetesSerialization().asJson(before) + "]}}");
        }
        delete(pods.getFirst(), DeletionPropagation.FOREGROUND);
        eventuallyIgnoringExceptions(() -> assertThat(allPods()).isEmpty());
    }
}
