package dev.highlander.workloads.internal.guard.provision;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.internal.guard.pod.ImagePins;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides from the nodes' image caches whether a pinned digest may be removed. A pull by digest does not update the tag
 * in a node's cache, so without the pin the node runs what it had under the tag before.
 */
public record NodeImages(KubernetesApi api) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int NODES_PER_PAGE = 25;
    private static final int MAX_NODES = 500;
    /** The kubelet's default nodeStatusMaxImages. A node that reports as many may have more. */
    private static final int MAX_REPORTED_IMAGES = 50;

    /**
     * Why removing these pins could start an older program, with the remedy. Empty if it cannot.
     *
     * @param pins the pinned digest of each tag
     */
    public Optional<String> downgradeRisk(Map<String, String> pins) throws IOException {
        if (pins.isEmpty()) {
            return Optional.empty();
        }
        String next = "";
        for (int read = 0; read < MAX_NODES; read += NODES_PER_PAGE) {
            JsonNode page = JSON.readTree(api.send("GET",
                    "/api/v1/nodes?limit=" + NODES_PER_PAGE + "&continue=" + URLEncoder.encode(next, UTF_8), "")
                    .succeeded());
            Optional<String> risk = page.path("items").valueStream()
                    .flatMap(node -> pins.entrySet().stream().flatMap(pin -> riskOn(node, pin).stream())).findFirst();
            next = page.at("/metadata/continue").asText();
            if (risk.isPresent() || next.isEmpty()) {
                return risk;
            }
        }
        return pins.entrySet().stream().findFirst()
                .map(pin -> message(pin, "only " + MAX_NODES + " of the nodes can be checked for another image"));
    }

    private static Optional<String> riskOn(JsonNode node, Map.Entry<String, String> pin) {
        String name = node.at("/metadata/name").asText();
        JsonNode images = node.at("/status/images");
        for (JsonNode image : images) {
            List<String> names = image.path("names").valueStream().map(JsonNode::asText).toList();
            if (names.stream().map(ImagePins::canonical).anyMatch(ImagePins.canonical(pin.getKey())::equals)) {
                return names.stream().anyMatch(each -> each.endsWith("@" + pin.getValue()))
                        ? Optional.empty()
                        : Optional.of(message(pin, "node " + name + " has another image"));
            }
        }
        return images.size() < MAX_REPORTED_IMAGES
                ? Optional.empty()
                : Optional.of(message(pin,
                        "node " + name + " reports only its " + images.size()
                                + " largest images, and may have another"));
    }

    private static String message(Map.Entry<String, String> pin, String finding) {
        return "this change unpins " + pin.getKey() + ", and " + finding + " under that tag, so an older program could"
                + " start on newer data. In the same change, set `imagePullPolicy: Always`, or set the image to "
                + pin.getKey() + "@" + pin.getValue();
    }
}
