package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.StatusCause;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' PodDisruptionBudget conformance tests, and adds eviction tests. */
@Tag("conformance")
@DisplayName("DisruptionController")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class DisruptionConformanceTest {
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final SimulatedCluster cluster;
    private final KubernetesClient client;
    private String namespace;

    DisruptionConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.client();
    }

    @BeforeEach
    void ownNamespace() {
        namespace = cluster.namespace("disruption-" + NUMBER.incrementAndGet());
    }

    @Test
    @DisplayName("Listing PodDisruptionBudgets for all namespaces should list and delete a collection of PodDisruptionBudgets")
    void collections() {
        for (String name : List.of("one", "two", "three")) {
            budget(name, 1);
        }
        var all = client.policy().v1().podDisruptionBudget();
        assertThat(all.inAnyNamespace().withLabel("of", namespace).list().getItems()).hasSize(3);
        all.inNamespace(namespace).withLabel("of", namespace).delete();
        eventuallyIgnoringExceptions(
                () -> assertThat(all.inAnyNamespace().withLabel("of", namespace).list().getItems()).isEmpty());
    }

    @Test
    @DisplayName("should create a PodDisruptionBudget")
    void lifecycle() {
        budget("b", 1);
        eventuallyIgnoringExceptions(() -> assertThat(status("b").getObservedGeneration()).isEqualTo(1));
        edited(find("b"), budget -> new PodDisruptionBudgetBuilder(budget).editSpec()
                .withMinAvailable(new IntOrString("2%")).endSpec().build());
        eventuallyIgnoringExceptions(() -> assertThat(status("b").getObservedGeneration()).isEqualTo(2));
        assertThat(find("b").get().getSpec().getMinAvailable().getStrVal()).isEqualTo("2%");
        find("b").patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"minAvailable\":\"3%\"}}");
        assertThat(find("b").get().getSpec().getMinAvailable().getStrVal()).isEqualTo("3%");
        find("b").delete();
        assertThat(find("b").get()).isNull();
    }

    @Test
    @DisplayName("should observe PodDisruptionBudget status updated")
    void statusFollowsPods() {
        budget("b", 1);
        pod("a", "");
        pod("b", "");
        eventuallyIgnoringExceptions(() -> {
            assertThat(status("b").getDisruptionsAllowed()).isEqualTo(1);
            assertThat(status("b").getCurrentHealthy()).isEqualTo(2);
        });
    }

    @Test
    @DisplayName("should update/patch PodDisruptionBudget status")
    void statusMayBeWritten() {
        budget("b", 1);
        eventuallyIgnoringExceptions(() -> assertThat(status("b").getConditions()).isNotEmpty());
        eventuallyIgnoringExceptions(() -> {
            PodDisruptionBudget now = find("b").get();
            PodDisruptionBudget updated = client.resource(new PodDisruptionBudgetBuilder(now).editStatus()
                    .withDisruptedPods(Map.of("gone", "2026-01-01T12:00:00Z")).endStatus().build()).updateStatus();
            assertThat(updated.getStatus().getDisruptedPods()).containsKey("gone");
        });
        PodDisruptionBudget patched = find("b").subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"status\":{\"disruptedPods\":{\"other\":\"2026-01-01T12:00:00Z\"}}}");
        assertThat(patched.getStatus().getDisruptedPods()).containsKey("other");
    }

    @Test
    @DisplayName("should block an eviction until the PDB is updated to allow it")
    void evictionWaitsForTheBudget() {
        Pod only = pod("a", "");
        budget("b", 1);
        eventuallyIgnoringExceptions(() -> assertThat(status("b").getCurrentHealthy()).isEqualTo(1));

        KubernetesClientException refused = refusalToEvict(only);
        assertThat(refused.getCode()).isEqualTo(429);
        assertThat(refused.getStatus().getReason()).isEqualTo("TooManyRequests");
        assertThat(refused.getStatus().getDetails().getCauses()).extracting(StatusCause::getReason)
                .containsExactly("DisruptionBudget");

        find("b").patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"minAvailable\":0}}");
        eventuallyIgnoringExceptions(() -> assertThat(status("b").getDisruptionsAllowed()).isEqualTo(1));
        evict(only);
        eventuallyIgnoringExceptions(() -> assertThat(client.pods().resource(only).get()).isNull());
    }

    @Test
    @DisplayName("an evicted pod says why it ends, and is not counted as healthy any more")
    void evictedPodsAreMarked() {
        Pod first = pod("a", "");
        Pod second = pod("b", "");
        hold(first, "[\"x.io/hold\"]");
        budget("b", 1);
        eventuallyIgnoringExceptions(() -> assertThat(status("b").getDisruptionsAllowed()).isEqualTo(1));
        evict(first);
        assertThat(client.pods().resource(first).get().getStatus().getConditions())
                .filteredOn(condition -> condition.getType().equals("DisruptionTarget"))
                .extracting(PodCondition::getReason).containsExactly("EvictionByEvictionAPI");
        assertThat(refusalToEvict(second).getCode()).isEqualTo(429);
        eventuallyIgnoringExceptions(() -> assertThat(status("b").getCurrentHealthy()).isEqualTo(1));
        hold(first, "null");
    }

    @Test
    @DisplayName("a dry run of an eviction is refused like the eviction and takes nothing")
    void dryRunTakesNothing() {
        Pod first = pod("a", "");
        pod("b", "");
        budget("b", 1);
        eventuallyIgnoringExceptions(() -> assertThat(status("b").getDisruptionsAllowed()).isEqualTo(1));
        String version = find("b").get().getMetadata().getResourceVersion();
        client.raw(eviction(first), "POST", "{\"deleteOptions\":{\"dryRun\":[\"All\"]}}");
        assertThat(find("b").get().getMetadata().getResourceVersion()).isEqualTo(version);
        assertThat(client.pods().resource(first).get().getMetadata().getDeletionTimestamp()).isNull();
    }

    @Test
    @DisplayName("the pods of a deployment are counted against its replicas")
    void percentagesAreOfTheScale() {
        client.raw("/apis/apps/v1/namespaces/" + namespace + "/deployments", "POST", """
                {"metadata":{"name":"d"},"spec":{"replicas":4,"selector":{"matchLabels":{"app":"x"}},"template":{
                "metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"main","image":"i:1"}]}}}}""");
        client.policy().v1().podDisruptionBudget().inNamespace(namespace).resource(new PodDisruptionBudgetBuilder()
                .withNewMetadata().withName("b").endMetadata().withNewSpec().withMaxUnavailable(new IntOrString("30%"))
                .withNewSelector().addToMatchLabels("app", "x").endSelector().endSpec().build()).create();
        eventuallyIgnoringExceptions(() -> {
            assertThat(status("b").getExpectedPods()).isEqualTo(4);
            assertThat(status("b").getDesiredHealthy()).isEqualTo(2);
            assertThat(status("b").getDisruptionsAllowed()).isEqualTo(2);
        });
    }

    private void hold(Pod pod, String finalizers) {
        client.pods().resource(pod).patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"finalizers\":" + finalizers + "}}");
    }

    private KubernetesClientException refusalToEvict(Pod pod) {
        return catchThrowableOfType(KubernetesClientException.class, () -> evict(pod));
    }

    private void evict(Pod pod) {
        client.raw(eviction(pod), "POST", "{\"metadata\":{\"name\":\"" + pod.getMetadata().getName() + "\"}}");
    }

    private String eviction(Pod pod) {
        return "/api/v1/namespaces/" + namespace + "/pods/" + pod.getMetadata().getName() + "/eviction";
    }

    /** A pod that the budgets select. It becomes ready unless {@code outcome} says otherwise. */
    private Pod pod(String name, String outcome) {
        Pod pod = client.pods().inNamespace(namespace).resource(new PodBuilder().withNewMetadata().withName(name)
                .addToLabels("app", "x").addToLabels("outcome", outcome).endMetadata().withNewSpec()
                .withTerminationGracePeriodSeconds(1L).addNewContainer().withName("main").withImage("i:1")
                .endContainer().endSpec().build()).create();
        if (outcome.isEmpty()) {
            eventuallyIgnoringExceptions(
                    () -> assertThat(client.pods().resource(pod).get().getStatus().getPhase()).isEqualTo("Running"));
        }
        return pod;
    }

    private void budget(String name, int least) {
        client.policy().v1().podDisruptionBudget().inNamespace(namespace).resource(new PodDisruptionBudgetBuilder()
                .withNewMetadata().withName(name).addToLabels("of", namespace).endMetadata().withNewSpec()
                .withMinAvailable(new IntOrString(least)).withNewSelector().addToMatchLabels("app", "x").endSelector()
                .endSpec().build()).create();
    }

    private Resource<PodDisruptionBudget> find(String name) {
        return client.policy().v1().podDisruptionBudget().inNamespace(namespace).withName(name);
    }

    private PodDisruptionBudgetStatus status(String name) {
        return find(name).require().getStatus();
    }
}
