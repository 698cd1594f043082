package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Defaulting for pods, pod specs, containers and volumes. */
final class PodDefaults {
    private static final List<String> CONTAINERS = List.of("containers", "initContainers");

    private static final String NAME = "[a-z0-9]++(?:(?:__|[._]|-++)[a-z0-9]++)*+";
    private static final Pattern IMAGE = Pattern
            .compile("(?:\\p{Alnum}[-.\\p{Alnum}]*+(?::\\d++)?/)?" + NAME + "(?:/" + NAME
                    + ")*+(?::(?<tag>\\w[-.\\w]{0,127}))?(?<digest>@\\w++:\\p{XDigit}{32,})?");
    private static final int MAX_IMAGE = 512;

    private PodDefaults() {}

    /**
     * Applies the defaults for pods that do not apply to templates: requests from limits, host ports and service links.
     */
    static void pod(ObjectNode pod) {
        ObjectNode spec = Tree.object(pod, "spec");
        if (spec == null) {
            return;
        }
        boolean hostNetwork = Tree.flag(spec, "hostNetwork");
        for (String list : CONTAINERS) {
            for (JsonNode container : Tree.list(spec, list)) {
                requestsFollowLimits(container);
                if (hostNetwork) {
                    hostPortsFollowPorts(container);
                }
            }
        }
        if (!Tree.has(spec, "enableServiceLinks")) {
            spec.put("enableServiceLinks", true);
        }
    }

    /** Syncs {@code serviceAccountName} with its deprecated alias {@code serviceAccount}. */
    static void podSpec(ObjectNode spec) {
        String account = Tree.text(spec, "serviceAccountName");
        String alias = Tree.text(spec, "serviceAccount");
        if (account.isEmpty() && !alias.isEmpty()) {
            spec.put("serviceAccountName", alias);
        } else if (!account.equals(alias)) {
            spec.put("serviceAccount", account);
        }
    }

    static void container(ObjectNode container) {
        if (Tree.text(container, "imagePullPolicy").isEmpty()) {
            container.put("imagePullPolicy", pullPolicy(Tree.text(container, "image")));
        }
    }

    static void volume(ObjectNode volume) {
        // Kubernetes drops these feature-gated sources, so they do not conflict with another one.
        if (volume.size() > 2) {
            volume.remove("image");
        }
        for (JsonNode source : volume.path("projected").path("sources")) {
            if (source instanceof ObjectNode projection && projection.size() > 1) {
                projection.remove(List.of("clusterTrustBundle", "podCertificate"));
            }
        }
        ObjectNode image = Tree.object(volume, "image");
        if (image != null && Tree.text(image, "pullPolicy").isEmpty()) {
            image.put("pullPolicy", pullPolicy(Tree.text(image, "reference")));
        }
        for (Map.Entry<String, JsonNode> field : volume.properties()) {
            if (!field.getKey().equals("name") && !field.getValue().isNull()) {
                return;
            }
        }
        volume.putObject("emptyDir");
    }

    /**
     * Returns the default pull policy: Always for {@code :latest} or an image with no tag or digest, else IfNotPresent.
     */
    private static String pullPolicy(String image) {
        Matcher reference = IMAGE.matcher(image);
        if (image.length() > MAX_IMAGE || !reference.matches() || image.matches("[0-9a-f]{64}")) {
            return "IfNotPresent";
        }
        String tag = reference.group("tag");
        return "latest".equals(tag) || (tag == null && reference.group("digest") == null) ? "Always" : "IfNotPresent";
    }

    private static void requestsFollowLimits(JsonNode container) {
        ObjectNode resources = Tree.object(container, "resources");
        if (resources == null || !(resources.get("limits") instanceof ObjectNode limits)
                || limits.isEmpty()) {
            return;
        }
        ObjectNode requests = Tree.make(resources, "requests");
        for (Map.Entry<String, JsonNode> limit : limits.properties()) {
            if (!requests.has(limit.getKey())) {
                requests.set(limit.getKey(), limit.getValue());
            }
        }
    }

    private static void hostPortsFollowPorts(JsonNode container) {
        for (JsonNode port : Tree.list(container, "ports")) {
            if (port instanceof ObjectNode found && Tree.number(found, "hostPort") == 0 && found.has("containerPort")) {
                found.set("hostPort", found.get("containerPort"));
            }
        }
    }
}
