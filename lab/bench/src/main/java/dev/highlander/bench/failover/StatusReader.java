package dev.highlander.bench.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.bench.failover.StatusChecker.Reported;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** Reads pods and statuses from the API server and the leader's console. It has no cache and repeats no request, so a reading is never stale. */
final class StatusReader implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final KubernetesClient client;
    private final String namespace;
    private final String token;
    private final HttpClient http = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY)
            .version(HttpClient.Version.HTTP_1_1).build();
    private volatile String lastLeader = "";

    /** A snapshot of the pods and statuses, taken while there is an API server and a leader. */
    record Reading(List<Pod> pods, Pod leader, List<Status> statuses) {
        List<Pod> controllers() {
            return pods.stream().filter(StatusReader::isController).toList();
        }

        List<Pod> podsOf(SoakWorkload workload) {
            return pods.stream().filter(pod -> workload.id().equals(pod.getMetadata().getLabels().get("witness")))
                    .toList();
        }

        /** Kubernetes may declare a node not ready half a minute after an outage has ended, and then marks its pods so. */
        boolean isUnreadyWithItsNode(String podName) {
            return pods.stream().filter(pod -> pod.getMetadata().getName().equals(podName))
                    .anyMatch(
                            pod -> hasCondition(pod, "ContainersReady", "True") && hasCondition(pod, "Ready", "False"));
        }

        private static boolean hasCondition(Pod pod, String type, String status) {
            return pod.getStatus().getConditions().stream()
                    .anyMatch(condition -> type.equals(condition.getType()) && status.equals(condition.getStatus()));
        }
    }

    /** A workload's status in one source: its custom resource, or the console. */
    record Status(SoakWorkload workload, String source, String phase, Reported reported) {
        String subject() {
            return workload.id() + " (" + source + ")";
        }
    }

    StatusReader(ClusterView view, String token) {
        this.client = view.client().newClient(new RequestConfigBuilder().withRequestRetryBackoffLimit(0)
                .withRequestTimeout((int) TIMEOUT.toMillis()).build()).adapt(KubernetesClient.class);
        this.namespace = view.namespace();
        this.token = token;
    }

    /** Fails with the cause if the API server or the leader does not respond. */
    Reading read() throws IOException, InterruptedException {
        try {
            List<Pod> pods = client.pods().inNamespace(namespace).list().getItems();
            Pod leader = leader(pods);
            JsonNode console = request(leader, "GET", "/api/workloads").path("data");
            List<Status> statuses = new ArrayList<>();
            for (SoakWorkload workload : SoakWorkload.values()) {
                JsonNode shown = console.valueStream().filter(kind -> kind.has(workload.id())).findFirst()
                        .orElse(console).path(workload.id());
                statuses.add(status(workload, "console", shown, "/details/holder"));
                if (workload.resource().isPresent()) {
                    String resource = client.raw("/apis/highlander.plexobject.io/v1/namespaces/%s/%s/%s"
                            .formatted(namespace, workload.resource().get(), workload.id()));
                    statuses.add(status(workload, "resource",
                            JSON.readTree(Objects.requireNonNullElse(resource, "{}")).path("status"), "/guard/holder"));
                }
            }
            return new Reading(pods, leader, statuses);
        } catch (KubernetesClientException e) {
            throw new IOException("the API server does not respond", e);
        }
    }

    void stepDown(Pod leader, Pod successor) throws IOException, InterruptedException {
        request(leader, "POST", "/api/step-down?successor=" + successor.getMetadata().getName());
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

    /** Asks the last leader first, so that a controller on a lost node does not delay every reading. */
    private Pod leader(List<Pod> pods) throws IOException, InterruptedException {
        IOException none = new IOException("no controller leads");
        for (Pod pod : pods.stream().filter(pod -> isController(pod) && pod.getStatus().getPodIP() != null)
                .sorted(Comparator.comparing(pod -> !pod.getMetadata().getName().equals(lastLeader))).toList()) {
            try {
                if (request(pod, "GET", "/status").path("isLeader").asBoolean()) {
                    lastLeader = pod.getMetadata().getName();
                    return pod;
                }
            } catch (IOException e) {
                none.addSuppressed(e);
            }
        }
        throw none;
    }

    private JsonNode request(Pod controller, String method, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://" + controller.getStatus().getPodIP() + ":8080" + path))
                        .method(method, HttpRequest.BodyPublishers.noBody()).header("Authorization", "Bearer " + token)
                        .header("X-Highlander-Intent", "step-down").timeout(TIMEOUT).build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(method + " " + path + " of controller " + controller.getMetadata().getName()
                    + " returned " + response.statusCode() + ": " + response.body());
        }
        return JSON.readTree(response.body());
    }

    private static Status status(SoakWorkload workload, String source, JsonNode status, String holder) {
        return new Status(workload, source, status.path("phase").asText("Unknown"), new Reported(
                status.at(holder).asText(""), status.path("active").asBoolean(), status.path("healthy").asBoolean()));
    }

    private static boolean isController(Pod pod) {
        return pod.getMetadata().getLabels().containsKey("highlander.plexobject.io/controls");
    }
}
