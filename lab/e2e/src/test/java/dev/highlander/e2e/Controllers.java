package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One tenant's controllers, however they were installed.
 *
 * @param namespace where their pods are
 * @param workload their Deployment or StatefulSet, such as {@code deployment/k8-highlander}
 * @param workloadNamespace their setting {@code namespace}: where the fence is, and workloads that name no other
 */
record Controllers(Cluster cluster, String namespace, String workload, String tenant, String workloadNamespace) {
    /** The image has bash and no HTTP client, and a console may listen on the pod's loopback only. */
    private static final String HTTP_GET = """
            token=/etc/highlander/console/read
            exec 3<>/dev/tcp/127.0.0.1/8080
            printf 'GET %s HTTP/1.0\\r\\nHost: localhost\\r\\n' "$0" >&3
            [ ! -f $token ] || printf 'Authorization: Bearer %s\\r\\n' "$(<$token)" >&3
            printf '\\r\\n' >&3
            while read -r line <&3 && [ "$line" != $'\\r' ]; do :; done
            IFS= read -r -d '' body <&3
            printf %s "$body"
            """;

    /** Waits until all are up to date and ready, and one leads. */
    Controllers awaitReady() {
        cluster.kubectl("rollout status " + workload + " -n " + namespace + " --timeout=4m");
        leader();
        return this;
    }

    /** Scales them to 0, and waits until their pods are gone. */
    void stop() {
        cluster.kubectl("scale --replicas=0 " + workload + " -n " + namespace);
        await("no controller").until(() -> cluster.pods(namespace, "app").isEmpty());
    }

    /** Scales them up again, and waits until one leads. */
    void start(int replicas) {
        cluster.kubectl("scale --replicas=" + replicas + " " + workload + " -n " + namespace);
        awaitReady();
    }

    /** Their pods, without terminating ones. */
    List<Pod> pods() {
        String name = workload.substring(workload.indexOf('/') + 1);
        return cluster.client().pods().inNamespace(namespace).withoutLabel("managed-by").list().getItems().stream()
                .filter(pod -> Cluster.name(pod).startsWith(name + "-") && !pod.isMarkedForDeletion()).toList();
    }

    /** The name of the pod that has last raised the fence; waits until that is a live one. */
    String leader() {
        return await("a leader of tenant " + tenant).until(() -> fence("holder").map(holder -> holder.split("#", -1)[0])
                .filter(holder -> pods().stream().map(Cluster::name).anyMatch(holder::equals)), Optional::isPresent)
                .orElseThrow();
    }

    String leaderNode() {
        return cluster.client().pods().inNamespace(namespace).withName(leader()).require().getSpec().getNodeName();
    }

    /** Waits until every node has a ready one. */
    void awaitSpread() {
        await("a controller on each node").untilAsserted(() -> assertThat(pods()).allMatch(Readiness::isPodReady)
                .extracting(pod -> pod.getSpec().getNodeName()).containsAll(cluster.nodes()));
    }

    long epoch() {
        return fence("epoch").map(Long::parseLong).orElse(0L);
    }

    /** Deletes the leader's pod and waits until another controller has taken over. */
    void handOver() {
        String leader = leader();
        long epoch = epoch();
        cluster.client().pods().inNamespace(namespace).withName(leader).delete();
        await("a successor of " + leader).until(() -> epoch() > epoch);
    }

    /** Runs {@code highlander ARGUMENTS} in the leader's pod and returns its output. */
    String highlander(String arguments) {
        return cluster.kubectl("exec -n " + namespace + " " + leader() + " -- highlander " + arguments);
    }

    /** The body of a page of the leader's console, such as {@code /metrics}. */
    String get(String path) {
        return cluster.kubectl("exec -n " + namespace + " " + leader() + " -- bash -c", HTTP_GET, path);
    }

    /** What the leader reports of each workload, by name: {@code healthy}, {@code phase} and the rest of {@code /api/workloads}. */
    Map<String, JsonNode> workloads() {
        Map<String, JsonNode> workloads = new TreeMap<>();
        cluster.client().getKubernetesSerialization().unmarshal(get("/api/workloads"), JsonNode.class).path("data")
                .forEach(kind -> kind.forEach(each -> workloads.put(each.path("name").asText(), each)));
        return workloads;
    }

    /** Waits until the leader reports these workloads, of the file or custom resources, as healthy. */
    void awaitHealthy(String... names) {
        await("healthy workloads").untilAsserted(() -> {
            Map<String, JsonNode> workloads = workloads();
            assertThat(workloads).containsKeys(names);
            assertThat(names).allSatisfy(name -> assertThat(workloads).extractingByKey(name)
                    .matches(status -> status.path("healthy").asBoolean(), "healthy"));
        });
    }

    /** Fails if a controller has crashed, or has been denied a request by RBAC or by the fencing policies. */
    void assertNoCrashOrDenial() {
        for (Pod pod : pods()) {
            assertThat(Cluster.restarts(pod)).as(() -> "restarts of " + Cluster.name(pod) + ", which last said:\n"
                    + cluster.tryKubectl("logs --previous --tail=20 -n " + namespace + " " + Cluster.name(pod))
                            .output())
                    .isZero();
            if (pod.getStatus().getPhase().equals("Running")) {
                assertThat(cluster.kubectl("logs -n " + namespace + " " + Cluster.name(pod)).lines())
                        .as("log of %s", Cluster.name(pod))
                        .filteredOn(line -> !line.matches(".*(violates PodSecurity|cannot be expanded).*")) // the workload's fault
                        .filteredOn(line -> !isAboutNewCrd(line))
                        .noneMatch(line -> line.matches("(?i).*(forbidden|denied request|missing permission).*"));
            }
        }
    }

    /**
     * For up to 30 s after a CRD is installed, the API server forbids owner references to its objects, whatever the account's rights. The
     * controller retries, and reports the rejection in its log and as an event.
     */
    static boolean isAboutNewCrd(String line) {
        return line.contains("cannot find RESTMapping");
    }

    private Optional<String> fence(String key) {
        ConfigMap fence = cluster.client().configMaps().inNamespace(workloadNamespace)
                .withName("highlander-fence-" + tenant).get();
        return Optional.ofNullable(fence).map(map -> map.getData().get(key));
    }
}
