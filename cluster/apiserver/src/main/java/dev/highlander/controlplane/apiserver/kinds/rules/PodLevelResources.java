package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import java.util.List;

/** Defaults and validates a pod's own {@code spec.resources}, and its claims of devices. */
final class PodLevelResources {
    private static final List<String> RESOURCES = List.of("cpu", "memory");

    private PodLevelResources() {}

    /** A new pod with limits requests what its containers request together, or else its limit. */
    static void fillRequests(ObjectNode spec) {
        JsonNode limits = spec.path("resources").path("limits");
        if (limits.isEmpty()) {
            return;
        }
        ObjectNode requests = spec.withObject("/resources/requests");
        for (String name : RESOURCES) {
            Quantity together = containerRequests(spec, name);
            if (together.signum() > 0) {
                Tree.orText(requests, name, together.toString());
            }
        }
        limits.forEachEntry(requests::putIfAbsent);
    }

    /** An update may omit the defaulted requests. They are not computed again, because a pod of an earlier version has none. */
    static void keepRequests(ObjectNode spec, ObjectNode old) {
        if (spec.path("resources").has("limits")) {
            old.path("resources").path("requests").forEachEntry(spec.withObject("/resources/requests")::putIfAbsent);
        }
    }

    static void check(ObjectNode spec, FieldPath path, Problems problems) {
        if (!(spec.get("resources") instanceof ObjectNode resources)) {
            return;
        }
        FieldPath here = path.field("resources");
        Check.absent(resources, "claims", here, problems, "claims may not be set for Resources at pod-level");
        ResourceRules.requirements(resources, here, problems);
        for (String side : List.of("limits", "requests")) {
            resources.path(side).fieldNames().forEachRemaining(name -> {
                if (!RESOURCES.contains(name) && !name.startsWith("hugepages-")) {
                    problems.notSupported(here.field(side).key(name), TextNode.valueOf(name),
                            List.of("cpu", "hugepages-", "memory"));
                }
            });
        }
        resources.path("requests").forEachEntry((name, request) -> {
            Quantity together = containerRequests(spec, name);
            if (together.compareTo(amount(spec, "requests", name)) > 0) {
                problems.invalid(here.field("requests").key(name), request,
                        "must be greater than or equal to aggregate container requests of " + together);
            }
        });
        resources.path("limits").forEachEntry((name, limit) -> Check.each(spec, "containers", here, (container, at) -> {
            Quantity own = amount(container, "limits", name);
            if (own.compareTo(amount(spec, "limits", name)) > 0) {
                problems.invalid(at.key(name).field("limits"), own.toString(),
                        "must be less than or equal to pod limits of " + limit.asText());
            }
        }));
    }

    static void checkClaims(ObjectNode spec, FieldPath path, Problems problems) {
        Check.uniqueNames(spec, "resourceClaims", path, problems);
        Check.each(spec, "resourceClaims", path, (claim, at) -> {
            if (claim.has("resourceClaimName") == claim.has("resourceClaimTemplateName")) {
                problems.invalid(at, claim,
                        "must specify exactly one of: `resourceClaimName`, `resourceClaimTemplateName`");
            }
            Check.formatIfPresent(claim, "resourceClaimName", at, problems, NameFormats::dnsSubdomain);
            Check.formatIfPresent(claim, "resourceClaimTemplateName", at, problems, NameFormats::dnsSubdomain);
        });
    }

    /** A container may use only the claims of its pod. */
    static void checkClaimsOf(JsonNode container, ObjectNode spec, FieldPath path, Problems problems) {
        if (!container.path("resources").has("claims")) {
            return;
        }
        Check.distinct(container.path("resources"), "claims", path.field("resources"), problems);
        Check.each(container.path("resources"), "claims", path.field("resources"), (claim, at) -> {
            Check.formatIfGiven(claim, "request", at, problems, NameFormats::dnsLabel);
            if (!spec.path("resourceClaims").findValues("name").contains(claim.path("name"))) {
                problems.notFound(at, claim.path("name"));
            }
        });
    }

    /** The peak of the containers' requests. A sidecar runs beside all containers that start after it. */
    private static Quantity containerRequests(ObjectNode spec, String name) {
        Quantity running = Quantity.ZERO;
        Quantity peak = Quantity.ZERO;
        for (String list : List.of("initContainers", "containers")) {
            for (JsonNode container : spec.path(list)) {
                Quantity withThis = running.add(amount(container, "requests", name));
                peak = withThis.compareTo(peak) > 0 ? withThis : peak;
                if (list.equals("containers") || Tree.text(container, "restartPolicy").equals("Always")) {
                    running = withThis;
                }
            }
        }
        return peak;
    }

    private static Quantity amount(JsonNode owner, String side, String name) {
        return Quantity.parse(owner.path("resources").path(side).path(name).asText("0"));
    }
}
