package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Validates the kinds that the cluster stores but does not act on. Of the device kinds, only the outline is checked. */
final class StoredOnlyRules {
    private static final FieldPath SPEC = FieldPath.of("spec");

    private StoredOnlyRules() {}

    static void serviceCidr(ObjectNode object, Problems problems) {
        ObjectNode spec = Tree.view(object, "spec");
        Check.notEmpty(spec, "cidrs", SPEC, problems);
        Check.each(spec, "cidrs", SPEC, (cidr, path) -> IpRules.range(cidr.asText(), path, problems));
        IpRules.onePerFamily(Tree.texts(spec, "cidrs"), spec.path("cidrs"), SPEC.field("cidrs"), problems);
    }

    /** A second IP family may be added. */
    static void serviceCidrChange(ObjectNode updated, ObjectNode old, Problems problems) {
        List<String> now = Tree.texts(updated.path("spec"), "cidrs");
        List<String> before = Tree.texts(old.path("spec"), "cidrs");
        Check.invalidIf(now.size() < before.size() || !now.subList(0, before.size()).equals(before),
                updated.path("spec"), "cidrs", SPEC, problems, "field is immutable");
    }

    static void ipAddress(ObjectNode object, Problems problems) {
        IpRules.address(Tree.text(object.path("metadata"), "name"), FieldPath.of("metadata", "name"), problems);
        FieldPath path = SPEC.field("parentRef");
        if (!(object.path("spec").get("parentRef") instanceof ObjectNode parent)) {
            problems.required(path, "");
            return;
        }
        Check.formatIfGiven(parent, "group", path, problems, NameFormats::dnsSubdomain);
        Check.format(parent, "resource", path, problems, NameFormats::pathSegment);
        Check.format(parent, "name", path, problems, NameFormats::pathSegment);
        Check.formatIfGiven(parent, "namespace", path, problems, NameFormats::pathSegment);
    }

    static void volumeAttributesClass(ObjectNode object, Problems problems) {
        Check.format(object, "driverName", FieldPath.ROOT, problems,
                name -> NameFormats.qualifiedName(name.toLowerCase(Locale.ROOT)));
        if (object.path("parameters").isEmpty()) {
            problems.required(FieldPath.of("parameters"), "must contain at least one key/value pair");
        }
        Check.invalidIf(object.path("parameters").has(""), object, "parameters", FieldPath.ROOT, problems,
                "a key must not be empty");
    }

    static void deviceClass(ObjectNode deviceClass, Problems problems) {
        selectorsAndConfig(deviceClass.path("spec"), SPEC, problems);
    }

    private static void selectorsAndConfig(JsonNode owner, FieldPath path, Problems problems) {
        Check.each(owner, "selectors", path,
                (selector, at) -> Check.required(selector.path("cel"), "expression", at.field("cel"), problems));
        Check.each(owner, "config", path, (config, at) -> {
            ObjectNode opaque = Tree.view(config, "opaque");
            DiskRules.driverName(opaque, "driver", at.field("opaque"), problems);
            Check.invalidIf(!opaque.path("parameters").isObject(), opaque, "parameters", at.field("opaque"), problems,
                    "must be a JSON object");
        });
    }

    static void resourceClaim(ObjectNode claim, Problems problems) {
        deviceRequests(claim.at("/spec/devices"), SPEC.field("devices"), problems);
    }

    static void resourceClaimStatus(ObjectNode claim, Problems problems) {
        if (!claim.path("status").has("allocation")) {
            for (String field : List.of("reservedFor", "devices")) {
                Check.absent(claim.path("status"), field, FieldPath.of("status"), problems,
                        "may not be specified when `allocation` is not set");
            }
        }
    }

    static void resourceClaimTemplate(ObjectNode template, Problems problems) {
        deviceRequests(template.at("/spec/spec/devices"), SPEC.field("spec").field("devices"), problems);
    }

    private static void deviceRequests(JsonNode devices, FieldPath path, Problems problems) {
        Check.uniqueNames(devices, "requests", path, problems);
        selectorsAndConfig(devices, path, problems);
        Check.each(devices, "requests", path, (request, at) -> {
            if (request.has("exactly") == request.has("firstAvailable")) {
                problems.required(at, "exactly one of `exactly` or `firstAvailable` is required");
            } else if (request.has("exactly")) {
                deviceRequest(request.path("exactly"), at.field("exactly"), problems);
            } else {
                Check.uniqueNames(request, "firstAvailable", at, problems);
                Check.each(request, "firstAvailable", at, (choice, here) -> deviceRequest(choice, here, problems));
            }
        });
    }

    private static void deviceRequest(JsonNode request, FieldPath path, Problems problems) {
        selectorsAndConfig(request, path, problems);
        Check.format(request, "deviceClassName", path, problems, NameFormats::dnsSubdomain);
        Check.oneOf(request, "allocationMode", path, problems, List.of("All", "ExactCount"));
        Check.atLeast(request, "count", 1, path, problems, "must be greater than zero");
        Check.invalidIf(request.has("count") && Tree.text(request, "allocationMode").equals("All"), request, "count",
                path, problems, "must not be specified when allocationMode is 'All'");
    }

    static void resourceSlice(ObjectNode slice, Problems problems) {
        ObjectNode spec = Tree.view(slice, "spec");
        DiskRules.driverName(spec, "driver", SPEC, problems);
        Check.format(spec.path("pool"), "name", SPEC.field("pool"), problems,
                name -> NameFormats.dnsSubdomain(name.replace('/', '.')));
        Check.notNegative(spec.path("pool"), "generation", SPEC.field("pool"), problems);
        Check.atLeast(spec.path("pool"), "resourceSliceCount", 1, SPEC.field("pool"), problems,
                "must be greater than zero");
        if (Stream.of("nodeName", "nodeSelector", "allNodes").filter(spec::has).count() != 1) {
            problems.required(SPEC, "exactly one of `nodeName`, `nodeSelector` or `allNodes` is required");
        }
        Check.formatIfPresent(spec, "nodeName", SPEC, problems, NameFormats::dnsSubdomain);
        Check.uniqueNames(spec, "devices", SPEC, problems);
    }

    static void resourceSliceChange(ObjectNode updated, ObjectNode old, Problems problems) {
        ObjectNode now = Tree.view(updated, "spec");
        ObjectNode before = Tree.view(old, "spec");
        Check.unchanged(now, before, "driver", SPEC, problems);
        Check.unchanged(now, before, "nodeName", SPEC, problems);
        Check.unchanged(Tree.view(now, "pool"), Tree.view(before, "pool"), "name", SPEC.field("pool"), problems);
    }

    static RuleSet.Changes immutable(String... fields) {
        return (updated, old, problems) -> List.of(fields)
                .forEach(field -> Check.unchanged(updated, old, field, FieldPath.ROOT, problems));
    }
}
