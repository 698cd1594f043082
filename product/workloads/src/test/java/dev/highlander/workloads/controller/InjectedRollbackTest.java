package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollbacks of injected objects to an unguarded revision. At no time may an unguarded pod have a node beside another pod. */
@Tag("integration")
class InjectedRollbackTest {
    private static final String REMOVE_FIRST = "{type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}";

    private final WorkloadCluster cluster;
    private final FakeScheduler scheduler;

    /** Who wrote a template. */
    enum Author {
        USER, INJECT
    }

    InjectedRollbackTest() throws InterruptedException {
        cluster = new WorkloadCluster();
        scheduler = new FakeScheduler(cluster.client);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "StatefulSet"})
    void anObjectThatIsAppliedWithoutItsGuardGetsAWarning(String kind) {
        install(kind);
        replace(object(kind, Author.INJECT, "v2", REMOVE_FIRST), "/metadata/labels", "/spec/template");
        until("the update is complete", () -> runsOnly("v2"));
        assertThat(cluster.all(Event.class)).noneMatch(event -> event.getReason().equals("GuardRemoved"));

        HasMetadata plain = object(kind, Author.USER, "v2", REMOVE_FIRST);
        plain.getMetadata().setLabels(Map.of("app", "web"));
        replace(plain, "/metadata/labels", "/spec/template");
        until("the object has a Warning", () -> cluster.all(Event.class).stream()
                .anyMatch(event -> event.getReason().equals("GuardRemoved") && event.getType().equals("Warning")
                        && event.getInvolvedObject().getKind().equals(kind)));
    }

    /** No guarded pod is left if nobody has led since the undo. */
    @ParameterizedTest
    @CsvSource({"Deployment, 2", "Deployment, 0", "StatefulSet, 1", "StatefulSet, 0"})
    void theGuardCanBeAppliedAgainAfterAnUndo(String kind, int guardedPods) {
        cluster.failing = request -> guardedPods == 0 && request.method().equals("POST")
                && request.rawPath().matches(".*/(replicasets|pods)");
        HasMetadata guarded = object(kind, Author.INJECT, "v1", REMOVE_FIRST);
        cluster.client.resource(guarded).fieldManager("helm").serverSideApply();
        await().until(() -> pods("app").size() >= guardedPods);
        assertThat(pods("app").isEmpty()).isEqualTo(guardedPods == 0);
        replace(object(kind, Author.USER, "v1", REMOVE_FIRST), "/spec/template");
        cluster.lead();

        await().untilAsserted(() -> assertThatCode(
                () -> cluster.client.resource(guarded).fieldManager("helm").forceConflicts().serverSideApply())
                .as(() -> "an apply over " + tree(cluster.client.resource(guarded).get())
                        + ", of which the leader reports " + cluster.leader().queries().injectedReports())
                .doesNotThrowAnyException());

        JsonNode applied = tree(cluster.client.resource(guarded).get());
        assertThat(applied.at("/spec/template/spec/containers/0/readinessProbe").has("httpGet")).isFalse();
    }

    private void install(String kind) {
        cluster.client.resource(object(kind, Author.INJECT, "v1", REMOVE_FIRST)).create();
        cluster.client.resource(new LeaseBuilder().withNewMetadata().withNamespace("default").withName(lease(kind))
                .addToLabels(LeaseRecord.LABEL, "true").endMetadata().withNewSpec().endSpec().build()).create();
        until("two pods run", () -> running().size() == 2);
        cluster.lead();
    }

    private void until(String what, BooleanSupplier condition) {
        await(what).pollInSameThread().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(1)).until(() -> {
            cluster.pass(Duration.ofMillis(100));
            scheduler.step();
            List<Pod> running = running();
            assertThat(running).allMatch(pod -> isGuarded(pod) || running.size() == 1, "is guarded or alone");
            return condition.getAsBoolean();
        });
    }

    private void replace(HasMetadata next, String... fields) {
        JsonNode tree = tree(next);
        cluster.client.resource(next).patch(
                new PatchContext.Builder().withPatchType(PatchType.JSON).withFieldManager("kubectl").build(),
                cluster.client.getKubernetesSerialization().asJson(List.of(fields).stream()
                        .filter(field -> !tree.at(field).isMissingNode())
                        .map(field -> Map.of("op", "add", "path", field, "value", tree.at(field))).toList()));
    }

    private HasMetadata object(String kind, Author author, String image, String strategy) {
        boolean labelled = author == Author.INJECT;
        String label = labelled ? InjectedMarks.INJECTED + ": 'true'" : "";
        String agent = "initContainers: [{name: %s, image: guard, env: [{name: GUARD_LEASE, value: %s}]}],"
                .formatted(GuardedPod.AGENT, lease(kind));
        String exclusion = """
                affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/os,
                  labelSelector: {matchLabels: {app: web}, matchExpressions: [{key: %s, operator: DoesNotExist}]}}]}},"""
                .formatted(InjectedMarks.INJECTED);
        return parse("""
                {apiVersion: apps/v1, kind: %s, metadata: {name: web, namespace: default, labels: {%s}}, spec: {
                  replicas: 2, %s, selector: {matchLabels: {app: web}},
                  template: {metadata: {labels: {app: web, %2$s}},
                    spec: {%s %s containers: [{name: main, image: %s, readinessProbe: {%s}}]}}}}"""
                .formatted(kind, label, kind.equals("Deployment") ? "strategy: " + strategy : "serviceName: web",
                        author == Author.USER ? "" : agent, labelled ? exclusion : "", image,
                        author == Author.USER ? "httpGet: {port: 80}" : "exec: {command: [probe]}"));
    }

    private HasMetadata parse(String yaml) {
        return cluster.client.getKubernetesSerialization().unmarshal("---\n" + yaml);
    }

    private JsonNode tree(HasMetadata object) {
        return cluster.client.getKubernetesSerialization().convertValue(object, ObjectNode.class);
    }

    private boolean runsOnly(String image) {
        return running().stream().map(pod -> pod.getSpec().getContainers().getFirst().getImage()).toList()
                .equals(List.of(image, image));
    }

    private List<Pod> running() {
        return pods("app").stream()
                .filter(pod -> FakeScheduler.isBound(pod) && pod.getMetadata().getName().startsWith("web-")).toList();
    }

    private List<Pod> pods(String label) {
        return cluster.client.pods().inNamespace("default").withLabel(label).list().getItems();
    }

    private static boolean isGuarded(Pod pod) {
        return GuardedPod.isGuarded(pod.getSpec());
    }

    private static String lease(String kind) {
        return "guard." + kind.toLowerCase(Locale.ROOT) + ".web";
    }
}
