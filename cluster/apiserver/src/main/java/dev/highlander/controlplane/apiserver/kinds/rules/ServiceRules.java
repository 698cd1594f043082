package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Addresses;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates Services, and keeps their cluster IP and IP family fields consistent. */
final class ServiceRules {
    private static final FieldPath SPEC = FieldPath.of("spec");
    private static final FieldPath PORTS = SPEC.field("ports");
    private static final List<String> TYPES = List.of("ClusterIP", "ExternalName", "LoadBalancer", "NodePort");
    private static final List<String> POLICIES = List.of("Cluster", "Local");
    private static final int LONGEST_AFFINITY = 86_400;

    private ServiceRules() {}

    /** Defaults {@code clusterIPs}, {@code ipFamilies} and {@code ipFamilyPolicy}. The cluster is IPv4 single-stack. */
    static void created(ObjectNode service) {
        ObjectNode spec = Tree.make(service, "spec");
        service.putObject("status").putObject("loadBalancer");
        if (Tree.text(spec, "type").equals("ExternalName")) {
            return;
        }
        String address = Tree.text(spec, "clusterIP");
        if (!address.isEmpty() && Tree.list(spec, "clusterIPs").isEmpty()) {
            spec.putArray("clusterIPs").add(address);
        }
        boolean anywhere = address.equals("None") && Tree.view(spec, "selector").isEmpty();
        if (Tree.list(spec, "ipFamilies").isEmpty()) {
            spec.putArray("ipFamilies").add(Addresses.isV6(address) ? "IPv6" : "IPv4");
        }
        Tree.orText(spec, "ipFamilyPolicy", anywhere ? "RequireDualStack" : "SingleStack");
        ArrayNode families = Tree.list(spec, "ipFamilies");
        if (anywhere && families.size() == 1 && !Tree.text(spec, "ipFamilyPolicy").equals("SingleStack")) {
            // A headless Service without a selector has manually managed endpoints, which may be of either family.
            families.add(families.get(0).asText().equals("IPv4") ? "IPv6" : "IPv4");
        }
    }

    /** Syncs {@code clusterIP} with {@code clusterIPs}, and carries over the IP fields that the update leaves unset. */
    static void updated(ObjectNode updated, ObjectNode old) {
        ObjectNode spec = Tree.make(updated, "spec");
        ObjectNode before = Tree.view(old, "spec");
        dropTypeSpecificFields(spec, before);
        String now = Tree.text(spec, "clusterIP");
        if (Tree.text(spec, "type").equals("ExternalName")) {
            if (!Tree.text(before, "type").equals("ExternalName")) {
                spec.remove(
                        List.of("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy", "internalTrafficPolicy"));
            }
            return;
        }
        boolean listUntouched = Tree.same(spec.get("clusterIPs"), before.get("clusterIPs"));
        if (!now.equals(Tree.text(before, "clusterIP")) && listUntouched && !now.isEmpty()) {
            ArrayNode addresses = spec.putArray("clusterIPs").add(now);
            for (int i = 1; i < Tree.list(before, "clusterIPs").size(); i++) {
                addresses.add(Tree.list(before, "clusterIPs").get(i));
            }
        }
        for (String field : List.of("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy")) {
            if (!Tree.has(spec, field) && Tree.has(before, field)) {
                spec.set(field, before.path(field).deepCopy());
            }
        }
    }

    /**
     * On a type change, drops unchanged fields that the new type does not allow. Changed ones are left for validation
     * to reject.
     */
    private static void dropTypeSpecificFields(ObjectNode spec, ObjectNode before) {
        if (ServiceAddresses.hasNodePorts(before) && !ServiceAddresses.hasNodePorts(spec)) {
            ArrayNode had = Tree.list(before, "ports");
            for (int i = 0; i < Tree.list(spec, "ports").size(); i++) {
                if (Tree.list(spec, "ports").get(i) instanceof ObjectNode port
                        && Tree.same(port.get("nodePort"), had.path(i).get("nodePort"))) {
                    port.remove("nodePort");
                }
            }
        }
        if (isExternallyAccessible(before) && !isExternallyAccessible(spec)) {
            dropUnchanged(spec, before, "externalTrafficPolicy");
        }
        if (needsHealthCheck(before) && !needsHealthCheck(spec)) {
            dropUnchanged(spec, before, "healthCheckNodePort");
        }
        if (!Tree.text(spec, "type").equals("LoadBalancer")) {
            dropUnchanged(spec, before, "allocateLoadBalancerNodePorts");
            dropUnchanged(spec, before, "loadBalancerClass");
        }
    }

    private static boolean isExternallyAccessible(ObjectNode spec) {
        return ServiceAddresses.hasNodePorts(spec)
                || (Tree.text(spec, "type").equals("ClusterIP") && spec.has("externalIPs"));
    }

    /** Whether the Service needs a {@code healthCheckNodePort}. */
    static boolean needsHealthCheck(ObjectNode spec) {
        return Tree.text(spec, "type").equals("LoadBalancer")
                && Tree.text(spec, "externalTrafficPolicy").equals("Local");
    }

    private static void dropUnchanged(ObjectNode spec, ObjectNode before, String field) {
        if (Tree.same(spec.get(field), before.get(field))) {
            spec.remove(field);
        }
    }

    static void service(ObjectNode service, Problems problems) {
        ObjectNode spec = Tree.view(service, "spec");
        String type = Tree.text(spec, "type");
        boolean headless = Tree.text(spec, "clusterIP").equals("None");
        ArrayNode ports = Tree.list(spec, "ports");
        if (ports.isEmpty() && !headless && !type.equals("ExternalName")) {
            problems.required(PORTS, "");
        }
        if (headless && (type.equals("LoadBalancer") || type.equals("NodePort"))) {
            problems.invalid(SPEC.field("clusterIPs").index(0), "None",
                    "may not be set to 'None' for " + type + " services");
        }
        if (type.equals("ExternalName")) {
            externalName(spec, problems);
        } else {
            families(spec, problems);
        }
        ports(ports, problems);
        MetadataRules.labels(Tree.view(spec, "selector"), SPEC.field("selector"), problems);
        affinity(spec, problems);
        addresses(spec, problems);
        if (Check.oneOf(spec, "type", SPEC, problems, TYPES) && type.equals("ClusterIP")) {
            for (int i = 0; i < ports.size(); i++) {
                if (Tree.number(ports.get(i), "nodePort") != 0) {
                    problems.forbidden(PORTS.index(i).field("nodePort"), "may not be used when `type` is 'ClusterIP'");
                }
            }
        }
        duplicates(ports, problems);
        policies(spec, type, problems);
    }

    static void serviceChange(ObjectNode updated, ObjectNode old, Problems problems) {
        ObjectNode now = Tree.view(updated, "spec");
        ObjectNode before = Tree.view(old, "spec");
        boolean outside = Tree.text(now, "type").equals("ExternalName")
                || Tree.text(before, "type").equals("ExternalName");
        ArrayNode had = Tree.list(before, "clusterIPs");
        if (!outside && !had.isEmpty() && !had.get(0).equals(Tree.list(now, "clusterIPs").get(0))) {
            problems.invalid(SPEC.field("clusterIPs").index(0), now.path("clusterIPs"), "may not change once set");
        }
        if (needsHealthCheck(now) && before.has("healthCheckNodePort")
                && !Tree.same(now.get("healthCheckNodePort"), before.get("healthCheckNodePort"))) {
            problems.forbidden(SPEC.field("healthCheckNodePort"), "field is immutable");
        }
        if (Tree.text(before, "type").equals("LoadBalancer") && Tree.text(now, "type").equals("LoadBalancer")) {
            Check.unchanged(now, before, "loadBalancerClass", SPEC, problems);
        }
    }

    private static void externalName(ObjectNode spec, Problems problems) {
        if (spec.has("clusterIP") || spec.has("clusterIPs")) {
            problems.forbidden(SPEC.field("clusterIPs"), "may not be set for ExternalName services");
        }
        for (String field : List.of("ipFamilies", "ipFamilyPolicy")) {
            Check.absent(spec, field, SPEC, problems, "may not be set for ExternalName services");
        }
        String name = Tree.text(spec, "externalName");
        if (name.isEmpty()) {
            problems.required(SPEC.field("externalName"), "");
        } else {
            Check.format(name.endsWith(".") ? name.substring(0, name.length() - 1) : name, SPEC.field("externalName"),
                    problems, NameFormats::dnsSubdomain);
        }
    }

    private static void ports(ArrayNode ports, Problems problems) {
        Set<String> names = new HashSet<>();
        for (int i = 0; i < ports.size(); i++) {
            JsonNode port = ports.get(i);
            FieldPath here = PORTS.index(i);
            String name = Tree.text(port, "name");
            if (name.isEmpty() && ports.size() > 1) {
                problems.required(here.field("name"), "");
            } else if (!name.isEmpty()) {
                Check.format(name, here.field("name"), problems, NameFormats::dnsLabel);
                if (!names.add(name)) {
                    problems.duplicate(here.field("name"), port.path("name"));
                }
            }
            for (String message : NameFormats.port(Tree.number(port, "port"))) {
                problems.invalid(here.field("port"), JsonNodeFactory.instance.numberNode(Tree.number(port, "port")),
                        message);
            }
            Check.oneOf(port, "protocol", here, problems, ContainerRules.PROTOCOLS);
            Check.portNumberOrName(port, "targetPort", here, problems);
            Check.formatIfPresent(port, "appProtocol", here, problems, NameFormats::qualifiedName);
        }
    }

    private static void affinity(ObjectNode spec, Problems problems) {
        Check.oneOf(spec, "sessionAffinity", SPEC, problems, List.of("ClientIP", "None"));
        ObjectNode client = Tree.view(Tree.view(spec, "sessionAffinityConfig"), "clientIP");
        FieldPath path = SPEC.field("sessionAffinityConfig");
        if (Tree.text(spec, "sessionAffinity").equals("ClientIP")) {
            long seconds = Tree.number(client, "timeoutSeconds");
            if (seconds <= 0 || seconds > LONGEST_AFFINITY) {
                problems.invalid(path.field("clientIP").field("timeoutSeconds"), client.path("timeoutSeconds"),
                        "must be greater than 0 and less than or equal to 86400");
            }
        }
    }

    private static void addresses(ObjectNode spec, Problems problems) {
        ArrayNode list = Tree.list(spec, "clusterIPs");
        String first = Tree.text(spec, "clusterIP");
        if (!list.isEmpty() && !list.get(0).asText().equals(first)) {
            problems.invalid(SPEC.field("clusterIPs"), list, "first value must match `clusterIP`");
        }
        for (int i = 0; i < list.size(); i++) {
            String address = list.get(i).asText();
            if (address.equals("None")) {
                if (list.size() > 1) {
                    problems.invalid(SPEC.field("clusterIPs").index(i), address,
                            "'None' must be the first and only value");
                }
            } else {
                IpRules.address(address, SPEC.field("clusterIPs").index(i), problems);
            }
        }
        ArrayNode external = Tree.list(spec, "externalIPs");
        for (int i = 0; i < external.size(); i++) {
            IpRules.hostAddress(external.get(i).asText(), SPEC.field("externalIPs").index(i), problems);
        }
        ArrayNode ranges = Tree.list(spec, "loadBalancerSourceRanges");
        for (int i = 0; i < ranges.size(); i++) {
            IpRules.range(ranges.get(i).asText().strip(), SPEC.field("loadBalancerSourceRanges").index(i), problems);
        }
    }

    private static void duplicates(ArrayNode ports, Problems problems) {
        Set<String> nodePorts = new HashSet<>();
        Set<String> numbers = new HashSet<>();
        for (int i = 0; i < ports.size(); i++) {
            JsonNode port = ports.get(i);
            String protocol = Tree.text(port, "protocol");
            long node = Tree.number(port, "nodePort");
            if (node != 0 && !nodePorts.add(protocol + node)) {
                problems.duplicate(PORTS.index(i).field("nodePort"), port.path("nodePort"));
            }
        }
        for (int i = 0; i < ports.size(); i++) {
            JsonNode port = ports.get(i);
            if (!numbers.add(Tree.text(port, "protocol") + Tree.number(port, "port"))) {
                ObjectNode key = JsonNodeFactory.instance.objectNode();
                key.set("protocol", port.path("protocol"));
                key.set("port", port.path("port"));
                problems.duplicate(PORTS.index(i), key);
            }
        }
    }

    private static void policies(ObjectNode spec, String type, Problems problems) {
        if (isExternallyAccessible(spec)) {
            Check.oneOf(spec, "externalTrafficPolicy", SPEC, problems, POLICIES);
        } else {
            Check.invalidIf(spec.has("externalTrafficPolicy"), spec, "externalTrafficPolicy", SPEC, problems,
                    "may only be set for externally-accessible services");
        }
        Check.invalidIf(spec.has("healthCheckNodePort") && !needsHealthCheck(spec), spec, "healthCheckNodePort", SPEC,
                problems,
                "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'");
        Check.oneOfIfGiven(spec, "internalTrafficPolicy", SPEC, problems, POLICIES);
        Check.oneOfIfGiven(spec, "trafficDistribution", SPEC, problems,
                List.of("PreferClose", "PreferSameZone", "PreferSameNode"));
        if (type.equals("LoadBalancer")) {
            Check.formatIfPresent(spec, "loadBalancerClass", SPEC, problems, NameFormats::qualifiedName);
        } else {
            for (String field : List.of("loadBalancerClass", "allocateLoadBalancerNodePorts",
                    "loadBalancerSourceRanges")) {
                Check.absent(spec, field, SPEC, problems, "may only be used when `type` is 'LoadBalancer'");
            }
        }
    }

    /** Rejects IPv6 and dual-stack, except for a headless Service without a selector, which needs no address. */
    private static void families(ObjectNode spec, Problems problems) {
        Check.oneOfIfGiven(spec, "ipFamilyPolicy", SPEC, problems,
                List.of("PreferDualStack", "RequireDualStack", "SingleStack"));
        Check.distinct(spec, "ipFamilies", SPEC, problems);
        Check.each(spec, "ipFamilies", SPEC, (family, path) -> {
            if (!family.asText().matches("IPv[46]")) {
                problems.notSupported(path, family, List.of("IPv4", "IPv6"));
            }
        });
        if (Tree.text(spec, "clusterIP").equals("None") && !spec.has("selector")) {
            return;
        }
        Check.invalidIf(Tree.text(spec, "ipFamilyPolicy").equals("RequireDualStack"), spec, "ipFamilyPolicy", SPEC,
                problems,
                "this cluster is not configured for dual-stack services");
        Check.invalidIf(Tree.list(spec, "clusterIPs").size() > 1, spec, "clusterIPs", SPEC, problems,
                "this cluster is not configured for dual-stack services");
        Check.each(spec, "ipFamilies", SPEC, (family, path) -> {
            if (family.asText().equals("IPv6")) {
                problems.invalid(path, family, "not configured on this cluster");
            }
        });
    }
}
