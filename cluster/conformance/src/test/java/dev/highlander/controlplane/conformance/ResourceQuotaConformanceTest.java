package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' ResourceQuota conformance tests, and adds further quota tests. */
@Tag("conformance")
@DisplayName("ResourceQuota")
@ExtendWith(SharedCluster.class)
@Tag("long")
class ResourceQuotaConformanceTest {
    private static final AtomicInteger NUMBER = new AtomicInteger();
    private static final String TEMPLATE = """
            {"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"main","image":"i:1"}]}}""";

    private final SimulatedCluster cluster;
    private final KubernetesClient client;
    private String namespace;

    ResourceQuotaConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.client();
    }

    @BeforeEach
    void ownNamespace() {
        namespace = cluster.namespace("quota-" + NUMBER.incrementAndGet());
    }

    @Test
    @DisplayName("should apply changes to a resourcequota status")
    void statusMayBeWritten() {
        quota("q", Map.of("pods", "5"), List.of());
        used("q", Map.of("pods", "0"));
        ResourceQuota patched = client.resourceQuotas().inNamespace(namespace).withName("q").subresource("status")
                .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"status\":{\"hard\":{\"pods\":\"9\"}}}");
        assertThat(patched.getStatus().getHard()).containsEntry("pods", new Quantity("9"));
        // The controller owns the status and resets it from the spec.
        eventuallyIgnoringExceptions(
                () -> assertThat(find("q").getStatus().getHard()).containsEntry("pods", new Quantity("5")));
    }

    @Test
    @DisplayName("should be able to update and delete ResourceQuota.")
    void updates() {
        quota("q", Map.of("cpu", "1", "memory", "500Mi"), List.of());
        client.resourceQuotas().inNamespace(namespace).withName("q").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"spec\":{\"hard\":{\"cpu\":\"2\"}}}");
        eventuallyIgnoringExceptions(
                () -> assertThat(find("q").getStatus().getHard()).containsEntry("cpu", new Quantity("2"))
                        .containsEntry("memory", new Quantity("500Mi")));
        client.resourceQuotas().inNamespace(namespace).withName("q").delete();
        assertThat(find("q")).isNull();
    }

    @Test
    @DisplayName("should create a ResourceQuota and capture the life of a configMap.")
    void configMaps() {
        eventuallyIgnoringExceptions(
                () -> assertThat(client.configMaps().inNamespace(namespace).list().getItems()).hasSize(1));
        quota("q", Map.of("configmaps", "2"), List.of());
        used("q", Map.of("configmaps", "1"));
        client.configMaps().inNamespace(namespace).resource(map("a")).create();
        used("q", Map.of("configmaps", "2"));
        assertThat(refusal(() -> client.configMaps().inNamespace(namespace).resource(map("b")).create()))
                .isEqualTo("configmaps \"b\" is forbidden: exceeded quota: q, requested: configmaps=1, used: "
                        + "configmaps=2, limited: configmaps=2");
        client.configMaps().inNamespace(namespace).withName("a").delete();
        used("q", Map.of("configmaps", "1"));
    }

    @Test
    @DisplayName("should create a ResourceQuota and capture the life of a pod.")
    void pods() {
        quota("q", Map.of("pods", "5", "cpu", "1", "memory", "500Mi", "requests.example.com/dongle", "3"), List.of());
        used("q", Map.of("pods", "0", "cpu", "0", "memory", "0"));
        Pod pod = pod("p", Map.of("cpu", "500m", "memory", "252Mi", "example.com/dongle", "2"), null);
        used("q", Map.of("pods", "1", "cpu", "500m", "memory", "252Mi", "requests.example.com/dongle", "2"));

        assertThat(refusal(() -> pod("fat", Map.of("cpu", "600m", "memory", "100Mi"), null)))
                .contains("exceeded quota: q, requested: cpu=600m, used: cpu=500m, limited: cpu=1");
        assertThat(refusal(() -> pod("many", Map.of("cpu", "1m", "memory", "1Mi", "example.com/dongle", "2"), null)))
                .contains("requested: requests.example.com/dongle=2");
        assertThat(refusal(() -> pod("silent", Map.of(), null)))
                .contains("failed quota: q: must specify cpu for: main; memory for: main");

        client.pods().resource(pod).withGracePeriod(0).delete();
        used("q", Map.of("pods", "0", "cpu", "0", "memory", "0", "requests.example.com/dongle", "0"));
    }

    @Test
    @DisplayName("should create a ResourceQuota and capture the life of a replica set.")
    void replicaSets() {
        quota("q", Map.of("count/replicasets.apps", "1"), List.of());
        used("q", Map.of("count/replicasets.apps", "0"));
        String path = "/apis/apps/v1/namespaces/" + namespace + "/replicasets";
        client.raw(path, "POST",
                "{\"metadata\":{\"name\":\"r\"},\"spec\":{\"replicas\":0,\"selector\":{\"matchLabels\":"
                        + "{\"app\":\"x\"}},\"template\":" + TEMPLATE + "}}");
        used("q", Map.of("count/replicasets.apps", "1"));
        client.raw(path + "/r", "DELETE", null);
        used("q", Map.of("count/replicasets.apps", "0"));
    }

    @Test
    @DisplayName("should create a ResourceQuota and capture the life of a replication controller.")
    void replicationControllers() {
        quota("q", Map.of("replicationcontrollers", "1"), List.of());
        used("q", Map.of("replicationcontrollers", "0"));
        String path = "/api/v1/namespaces/" + namespace + "/replicationcontrollers";
        client.raw(path, "POST", "{\"metadata\":{\"name\":\"r\"},\"spec\":{\"replicas\":0,\"selector\":{\"app\":\"x\"},"
                + "\"template\":" + TEMPLATE + "}}");
        used("q", Map.of("replicationcontrollers", "1"));
        client.raw(path + "/r", "DELETE", null);
        used("q", Map.of("replicationcontrollers", "0"));
    }

    @Test
    @DisplayName("should create a ResourceQuota and capture the life of a secret.")
    void secrets() {
        quota("q", Map.of("secrets", "1"), List.of());
        used("q", Map.of("secrets", "0"));
        client.secrets().inNamespace(namespace)
                .resource(new SecretBuilder().withNewMetadata().withName("s").endMetadata().build()).create();
        used("q", Map.of("secrets", "1"));
        client.secrets().inNamespace(namespace).withName("s").delete();
        used("q", Map.of("secrets", "0"));
    }

    @Test
    @DisplayName("should create a ResourceQuota and capture the life of a service.")
    void services() {
        quota("q", Map.of("services", "2", "services.nodeports", "1", "services.loadbalancers", "0"), List.of());
        used("q", Map.of("services", "0", "services.nodeports", "0", "services.loadbalancers", "0"));
        service("plain", "ClusterIP");
        service("open", "NodePort");
        used("q", Map.of("services", "2", "services.nodeports", "1", "services.loadbalancers", "0"));
        assertThat(refusal(() -> service("more", "NodePort"))).contains("services=1").contains("services.nodeports=1");

        client.services().inNamespace(namespace).withName("open").edit(found -> new ServiceBuilder(found).editSpec()
                .withType("ClusterIP").endSpec().build());
        used("q", Map.of("services", "2", "services.nodeports", "0", "services.loadbalancers", "0"));
        assertThat(refusal(() -> client.services().inNamespace(namespace).withName("open")
                .edit(found -> new ServiceBuilder(
                        found).editSpec().withType("LoadBalancer").endSpec().build())))
                .contains("services.loadbalancers=1");
        client.services().inNamespace(namespace).withName("open").delete();
        used("q", Map.of("services", "1", "services.nodeports", "0", "services.loadbalancers", "0"));
    }

    @Test
    @DisplayName("should create a ResourceQuota and ensure its status is promptly calculated.")
    void statusComesSoon() {
        quota("q", Map.of("services", "1"), List.of());
        used("q", Map.of("services", "0"));
        assertThat(find("q").getStatus().getHard()).containsEntry("services", new Quantity("1"));
    }

    @Test
    @DisplayName("should manage the lifecycle of a ResourceQuota")
    void lifecycle() {
        quota("q", Map.of("pods", "1"), List.of());
        assertThat(client.resourceQuotas().inAnyNamespace().withLabel("of", namespace).list().getItems()).hasSize(1);
        client.resourceQuotas().inNamespace(namespace).withName("q").patch(PatchContext.of(PatchType.STRATEGIC_MERGE),
                "{\"metadata\":{\"labels\":{\"patched\":\"yes\"}},\"spec\":{\"hard\":{\"pods\":\"3\"}}}");
        assertThat(find("q").getSpec().getHard()).containsEntry("pods", new Quantity("3"));
        client.resourceQuotas().inNamespace(namespace).withLabel("patched", "yes").delete();
        assertThat(client.resourceQuotas().inNamespace(namespace).list().getItems()).isEmpty();
    }

    @Test
    @DisplayName("should verify ResourceQuota with best effort scope.")
    void bestEffort() {
        quota("best", Map.of("pods", "5"), List.of("BestEffort"));
        quota("other", Map.of("pods", "5"), List.of("NotBestEffort"));
        used("best", Map.of("pods", "0"));
        used("other", Map.of("pods", "0"));
        pod("b", Map.of(), null);
        used("best", Map.of("pods", "1"));
        used("other", Map.of("pods", "0"));
        pod("n", Map.of("cpu", "100m"), null);
        used("other", Map.of("pods", "1"));
        used("best", Map.of("pods", "1"));
    }

    @Test
    @DisplayName("should verify ResourceQuota with terminating scopes.")
    void terminating() {
        quota("ending", Map.of("pods", "5"), List.of("Terminating"));
        quota("lasting", Map.of("pods", "5"), List.of("NotTerminating"));
        used("ending", Map.of("pods", "0"));
        used("lasting", Map.of("pods", "0"));
        pod("l", Map.of(), null);
        used("lasting", Map.of("pods", "1"));
        pod("e", Map.of(), 3600L);
        used("ending", Map.of("pods", "1"));
        used("lasting", Map.of("pods", "1"));
    }

    @Test
    @DisplayName("many who create at once never get beyond the quota, and what is given back can be used again")
    void neverExceeded() {
        quota("q", Map.of("count/secrets", "10"), List.of());
        used("q", Map.of("count/secrets", "0"));
        for (int round = 0; round < 2; round++) {
            AtomicInteger created = new AtomicInteger();
            AtomicInteger refused = new AtomicInteger();
            List<Thread> all = IntStream.range(0, 40).mapToObj(i -> Thread.startVirtualThread(() -> {
                try {
                    client.secrets().inNamespace(namespace).resource(new SecretBuilder().withNewMetadata()
                            .withName("s" + i).endMetadata().build()).create();
                    created.incrementAndGet();
                } catch (KubernetesClientException e) {
                    refused.addAndGet(e.getCode() == 403 ? 1 : 0);
                }
            })).toList();
            all.forEach(ResourceQuotaConformanceTest::join);
            assertThat(created).hasValue(10);
            assertThat(refused).hasValue(30);
            client.secrets().inNamespace(namespace).delete();
            used("q", Map.of("count/secrets", "0"));
        }
    }

    @Test
    @DisplayName("what the API server adds for a pod is what the controller counts")
    void addedAsCounted() {
        Map<String, String> hard = Map.of("pods", "9", "count/pods", "9", "cpu", "9", "requests.cpu", "9",
                "limits.cpu", "9", "memory", "9Gi", "limits.memory", "9Gi", "persistentvolumeclaims", "9",
                "requests.storage", "9Gi", "fast.storageclass.storage.k8s.io/requests.storage", "9Gi");
        quota("first", hard, List.of());
        used("first", Map.of("pods", "0", "requests.storage", "0"));
        // The sidecar runs beside the first init container (2 + 1) and beside the main container (2 + 500m).
        client.raw("/api/v1/namespaces/" + namespace + "/pods", "POST",
                """
                        {"metadata":{"name":"p"},"spec":{"containers":[{"name":"main","image":"i","resources":{
                        "limits":{"cpu":"500m","memory":"1Gi"}}}],"initContainers":[
                        {"name":"side","image":"i","restartPolicy":"Always","resources":{"limits":{"cpu":"2","memory":"512Mi"}}},
                        {"name":"early","image":"i","resources":{"limits":{"cpu":"1","memory":"128Mi"}}}]}}""");
        client.raw("/api/v1/namespaces/" + namespace + "/persistentvolumeclaims", "POST", """
                {"metadata":{"name":"c"},"spec":{"storageClassName":"fast","accessModes":["ReadWriteOnce"],
                "resources":{"requests":{"storage":"3Gi"}}}}""");
        Map<String, Quantity> added = find("first").getStatus().getUsed();
        assertThat(added).containsAllEntriesOf(amounts(Map.of("pods", "1", "cpu", "3", "limits.cpu", "3", "memory",
                "1536Mi", "requests.storage", "3Gi")));
        quota("second", hard, List.of());
        eventuallyIgnoringExceptions(() -> assertThat(find("second").getStatus().getUsed()).isEqualTo(added));
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String refusal(ThrowingCallable write) {
        KubernetesClientException refused = catchThrowableOfType(KubernetesClientException.class, write);
        assertThat(refused.getCode()).isEqualTo(403);
        return refused.getStatus().getMessage();
    }

    private void quota(String name, Map<String, String> hard, List<String> scopes) {
        client.resourceQuotas().inNamespace(namespace).resource(new ResourceQuotaBuilder().withNewMetadata()
                .withName(name).addToLabels("of", namespace).endMetadata().withNewSpec().withHard(amounts(hard))
                .withScopes(scopes).endSpec().build()).create();
    }

    private ResourceQuota find(String name) {
        return client.resourceQuotas().inNamespace(namespace).withName(name).get();
    }

    private void used(String quota, Map<String, String> amounts) {
        eventuallyIgnoringExceptions(
                () -> assertThat(find(quota).getStatus().getUsed()).containsAllEntriesOf(amounts(amounts)));
    }

    private static Map<String, Quantity> amounts(Map<String, String> texts) {
        Map<String, Quantity> amounts = new HashMap<>();
        texts.forEach((name, amount) -> amounts.put(name, new Quantity(amount)));
        return amounts;
    }

    private Pod pod(String name, Map<String, String> requests, @Nullable Long deadline) {
        Map<String, String> limits = new HashMap<>(requests);
        limits.keySet().removeIf(resource -> !resource.contains("/"));
        return client.pods().inNamespace(namespace).resource(new PodBuilder().withNewMetadata().withName(name)
                .endMetadata().withNewSpec().withActiveDeadlineSeconds(deadline).withTerminationGracePeriodSeconds(0L)
                .addNewContainer().withName("main").withImage("i:1").withNewResources()
                .withRequests(amounts(requests)).withLimits(amounts(limits)).endResources().endContainer().endSpec()
                .build()).create();
    }

    private Service service(String name, String type) {
        return client.services().inNamespace(namespace).resource(new ServiceBuilder().withNewMetadata().withName(name)
                .endMetadata().withNewSpec().withType(type).addNewPort().withPort(80).endPort().endSpec().build())
                .create();
    }

    private static ConfigMap map(String name) {
        return new ConfigMapBuilder().withNewMetadata().withName(name).endMetadata().build();
    }
}
