package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.awaitility.core.ConditionTimeoutException;

/** Replays a recording in a namespace and compares the resulting states. */
record SettledStates(SimulatedCluster cluster, String namespace) {
    private static final Duration BOUND = Duration.ofSeconds(30);
    private static final String START_CLAIMED = "highlander.plexobject.io/StartClaimed";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Sends a step's requests and waits for the recorded state. */
    void replay(String scenario, JsonNode step) {
        for (JsonNode request : step.path("do")) {
            send(request);
        }
        // Later steps depend on this one, so fail at the first difference.
        assertThat(settle(step)).as("%s, step '%s': settles otherwise than in Kubernetes", scenario,
                step.path("note").asText()).isEmpty();
    }

    /** A recording by its name. */
    static JsonNode read(String scenario) {
        String file = "/settled/settled-" + scenario + ".json";
        try (InputStream in = SettledStates.class.getResourceAsStream(file)) {
            return JSON.readTree(in);
        } catch (IOException e) {
            throw new UncheckedIOException(file, e);
        }
    }

    private void send(JsonNode request) {
        String resource = request.path("resource").asText();
        String path = collection(resource)
                + (request.has("name") ? "/" + request.path("name").asText() : "");
        String method = request.path("method").asText();
        try {
            if (method.equals("PATCH")) {
                cluster.client().genericKubernetesResources(version(resource), kind(resource)).inNamespace(namespace)
                        .withName(request.path("name").asText())
                        .patch(PatchContext
                                .of(PatchType.STRATEGIC_MERGE),
                                request.path("body").toString());
            } else {
                cluster.client().raw(path, method, request.has("body") ? request.path("body") : null);
            }
        } catch (KubernetesClientException e) {
            throw new AssertionError(method + " " + path + " was refused: " + e.getMessage(), e);
        }
    }

    /** Waits until all recorded kinds match the recording. Returns the differences if they do not. */
    private String settle(JsonNode step) {
        String[] difference = {""};
        try {
            await().atMost(BOUND).pollInterval(Duration.ofMillis(50)).until(() -> {
                difference[0] = difference(step);
                return difference[0].isEmpty();
            });
            return "";
        } catch (ConditionTimeoutException _) {
            return difference[0];
        }
    }

    private String difference(JsonNode step) throws IOException {
        StringBuilder found = new StringBuilder();
        for (Map.Entry<String, JsonNode> kind : step.path("settled").properties()) {
            JsonNode items = JSON.readTree(cluster.client().raw(collection(kind.getKey()))).path("items");
            items.forEach(SettledStates::removeStartClaim);
            List<String> ours = texts(RecordingNormalizer.of(kind.getKey(), items));
            List<String> theirs = texts(RecordingNormalizer.recorded(kind.getKey(), kind.getValue()));
            if (!ours.equals(theirs)) {
                found.append("  ").append(kind.getKey()).append("\n    recorded ").append(without(theirs, ours))
                        .append("\n    found    ").append(without(ours, theirs)).append('\n');
            }
        }
        TreeSet<String> missing = missingEvents(step);
        if (!missing.isEmpty()) {
            found.append("  events missing: ").append(missing).append('\n');
        }
        return found.toString();
    }

    /** The claim of a Job's pod is a difference that docs/cluster/compatibility.md lists. */
    private static void removeStartClaim(JsonNode object) {
        if (object.at("/status/conditions") instanceof ArrayNode conditions) {
            conditions.removeIf(condition -> condition.path("type").asText().equals(START_CLAIMED));
        }
    }

    /** The recorded events of a step that were not emitted. */
    TreeSet<String> missingEvents(JsonNode step) {
        // Events are matched by kind and reason. Additional events depend on timing and are ignored.
        TreeSet<String> missing = new TreeSet<>();
        step.path("events").forEach(event -> missing.add(event.asText()));
        // Emitted only if the controller reconciles a budget before its first pod exists.
        missing.remove("Normal PodDisruptionBudget NoPods controllermanager");
        if (!missing.isEmpty()) {
            cluster.client().v1().events().inNamespace(namespace).list().getItems()
                    .forEach(event -> missing.remove(event.getType() + " " + event.getInvolvedObject().getKind() + " "
                            + event.getReason() + " " + event.getSource().getComponent()));
        }
        return missing;
    }

    /** Each item as its canonical text. */
    static List<String> texts(JsonNode items) {
        List<String> texts = new ArrayList<>();
        items.forEach(item -> texts.add(RecordingNormalizer.canonical(item)));
        return texts;
    }

    private static List<String> without(List<String> all, List<String> known) {
        List<String> rest = new ArrayList<>(all);
        known.forEach(rest::remove);
        return rest;
    }

    private String collection(String resource) {
        String version = version(resource);
        return (version.equals("v1") ? "/api/" : "/apis/") + version + "/namespaces/" + namespace + "/" + resource;
    }

    private static String version(String resource) {
        return switch (resource) {
            case "deployments", "replicasets", "statefulsets", "daemonsets", "controllerrevisions" -> "apps/v1";
            case "jobs", "cronjobs" -> "batch/v1";
            case "poddisruptionbudgets" -> "policy/v1";
            case "endpointslices" -> "discovery.k8s.io/v1";
            default -> "v1";
        };
    }

    private static String kind(String resource) {
        return switch (resource) {
            case "deployments" -> "Deployment";
            case "replicasets" -> "ReplicaSet";
            case "daemonsets" -> "DaemonSet";
            case "statefulsets" -> "StatefulSet";
            case "jobs" -> "Job";
            case "pods" -> "Pod";
            default -> throw new IllegalArgumentException("no recording patches " + resource);
        };
    }
}
