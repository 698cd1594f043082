package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares our controllers with Kubernetes' when a node stops sending heartbeats for 65 s and then returns. */
@Tag("integration")
class SettledNodesTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SILENT = "node-c";
    private static final Duration SILENCE = Duration.ofSeconds(65);
    /** Short enough for the other nodes to send heartbeats between steps. */
    private static final Duration STRIDE = Duration.ofSeconds(5);
    private static final Duration HEARTBEAT = Duration.ofSeconds(10);

    @Test
    void aSilentNodeIsTaintedAndItsPodsAreNotReadyUntilItIsBack(@TempDir Path directory) throws IOException {
        try (FastForwardTime hurried = new FastForwardTime();
                SimulatedCluster cluster = new SimulatedCluster(directory, hurried.time(), hurried.time().clock())) {
            JsonNode steps = SettledStates.read("nodes").path("steps");
            SettledStates here = new SettledStates(cluster, cluster.namespace("settled-nodes"));
            here.replay("nodes", steps.path(0));
            JsonNode recorded = steps.path(1);
            expect(cluster, recorded.at("/node/before"));

            cluster.silence(SILENT);
            onlyReadyWasReported(cluster);
            for (Duration passed = Duration.ZERO; passed.compareTo(SILENCE) < 0; passed = passed.plus(STRIDE)) {
                hurried.pass(STRIDE);
                theOthersAreHeard(cluster, hurried);
            }
            expect(cluster, recorded.at("/node/after 65 s"));
            eventuallyIgnoringExceptions(
                    () -> assertThat(
                            SettledStates.texts(RecordingNormalizer.of("pods", pods(cluster, here.namespace()))))
                            .isEqualTo(SettledStates
                                    .texts(RecordingNormalizer.recorded("pods",
                                            recorded.path("its pods after 65 s")))));

            cluster.startNode(SILENT);
            expect(cluster, recorded.at("/node/back"));
            eventuallyIgnoringExceptions(() -> assertThat(here.missingEvents(recorded)).isEmpty());
        }
    }

    /** The nodes in the recording never reported memory, disk or PID pressure conditions. */
    private static void onlyReadyWasReported(SimulatedCluster cluster) {
        cluster.client().nodes().withName(SILENT).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"status\":{\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\",\"reason\":\"KubeletReady\"}]}}");
    }

    private static void theOthersAreHeard(SimulatedCluster cluster, FastForwardTime hurried) {
        for (String node : SimulatedCluster.NODES) {
            if (!node.equals(SILENT)) {
                eventuallyIgnoringExceptions(
                        () -> assertThat(cluster.client().leases().inNamespace("kube-node-lease").withName(node)
                                .get().getSpec().getRenewTime().toInstant())
                                .isAfter(now(hurried).minus(HEARTBEAT.plus(STRIDE))));
            }
        }
    }

    private static Instant now(FastForwardTime hurried) {
        return hurried.time().clock().instant();
    }

    private static JsonNode pods(SimulatedCluster cluster, String namespace) throws IOException {
        return JSON.readTree(cluster.client().raw("/api/v1/namespaces/" + namespace
                + "/pods?fieldSelector=spec.nodeName%3D" + SILENT)).path("items");
    }

    private static void expect(SimulatedCluster cluster, JsonNode recorded) {
        eventuallyIgnoringExceptions(() -> assertThat(RecordingNormalizer.canonical(seen(cluster, recorded)))
                .isEqualTo(RecordingNormalizer.canonical(recorded)));
    }

    /** Normalizes the node, keeping only the conditions in the recording. */
    private static JsonNode seen(SimulatedCluster cluster, JsonNode recorded) throws IOException {
        JsonNode node = JSON.readTree(cluster.client().raw("/api/v1/nodes/" + SILENT));
        ObjectNode like = JsonNodeFactory.instance.objectNode();
        ObjectNode spec = like.putObject("spec");
        if (node.at("/spec/taints") instanceof ArrayNode taints) {
            taints.forEach(taint -> ((ObjectNode) taint).put("timeAdded", "<time>"));
            spec.set("taints", taints);
        }
        Set<String> types = StreamSupport.stream(recorded.path("conditions").spliterator(), false)
                .map(condition -> condition.path("type").asText()).collect(Collectors.toSet());
        ArrayNode conditions = like.putArray("conditions");
        node.at("/status/conditions").forEach(condition -> {
            if (types.contains(condition.path("type").asText())) {
                conditions.add(((ObjectNode) condition).retain(List.of("type", "status", "reason")));
            }
        });
        return like;
    }
}
