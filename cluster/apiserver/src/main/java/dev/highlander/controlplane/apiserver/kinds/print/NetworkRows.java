package dev.highlander.controlplane.apiserver.kinds.print;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.print.RowPrinter.Cells;
import dev.highlander.controlplane.apiserver.kinds.rules.Tree;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Table rows for Services, endpoints, Ingresses and NetworkPolicies. */
final class NetworkRows {
    private static final int FEW = 3;

    private NetworkRows() {}

    static void service(ObjectNode service, Instant now, Cells cells) {
        ObjectNode spec = Tree.view(service, "spec");
        String address = CellText.or(Tree.list(spec, "clusterIPs").path(0).asText(), Tree.text(spec, "clusterIP"));
        cells.add(CellText.name(service))
                .add(Tree.text(spec, "type"))
                .add(CellText.or(address, CellText.NONE))
                .add(outsideAddress(service, spec))
                .add(CellText.or(CellText.join(Tree.list(spec, "ports"), ",", NetworkRows::port), CellText.NONE))
                .add(CellText.age(service, now))
                .add(CellText.labels(Tree.view(spec, "selector")));
    }

    static void endpoints(ObjectNode endpoints, Instant now, Cells cells) {
        List<String> all = new ArrayList<>();
        for (JsonNode subset : Tree.list(endpoints, "subsets")) {
            ArrayNode ports = Tree.list(subset, "ports");
            if (ports.isEmpty()) {
                Tree.list(subset, "addresses").forEach(address -> all.add(Tree.text(address, "ip")));
            }
            for (JsonNode port : ports) {
                for (JsonNode address : Tree.list(subset, "addresses")) {
                    String ip = Tree.text(address, "ip");
                    all.add((ip.indexOf(':') < 0 ? ip : "[" + ip + "]") + ":" + Tree.number(port, "port"));
                }
            }
        }
        cells.add(CellText.name(endpoints))
                .add(Tree.list(endpoints, "subsets").isEmpty() ? CellText.NONE : CellText.few(all, FEW))
                .add(CellText.age(endpoints, now));
    }

    static void endpointSlice(ObjectNode slice, Instant now, Cells cells) {
        List<String> ports = new ArrayList<>();
        for (JsonNode port : Tree.list(slice, "ports")) {
            ports.add(Tree.has(port, "port") ? Long.toString(Tree.number(port, "port")) : "*");
        }
        List<String> addresses = new ArrayList<>();
        for (JsonNode endpoint : Tree.list(slice, "endpoints")) {
            Tree.list(endpoint, "addresses").forEach(address -> addresses.add(address.asText()));
        }
        cells.add(CellText.name(slice))
                .add(Tree.text(slice, "addressType"))
                .add(CellText.or(CellText.few(ports, FEW), CellText.UNSET))
                .add(CellText.or(CellText.few(addresses, FEW), CellText.UNSET))
                .add(CellText.age(slice, now));
    }

    static void ingress(ObjectNode ingress, Instant now, Cells cells) {
        ObjectNode spec = Tree.view(ingress, "spec");
        List<String> hosts = new ArrayList<>();
        for (JsonNode rule : Tree.list(spec, "rules")) {
            String host = Tree.text(rule, "host");
            if (!host.isEmpty()) {
                hosts.add(host);
            }
        }
        cells.add(CellText.name(ingress))
                .add(CellText.or(Tree.text(spec, "ingressClassName"), CellText.NONE))
                .add(hosts.isEmpty() ? "*" : CellText.few(hosts, FEW))
                .add(balancer(ingress))
                .add(Tree.list(spec, "tls").isEmpty() ? "80" : "80, 443")
                .add(CellText.age(ingress, now));
    }

    static void serviceCidr(ObjectNode range, Instant now, Cells cells) {
        cells.add(CellText.name(range))
                .add(CellText.join(Tree.list(range.path("spec"), "cidrs"), ",", JsonNode::asText))
                .add(CellText.age(range, now));
    }

    static void ipAddress(ObjectNode address, Instant now, Cells cells) {
        JsonNode parent = address.at("/spec/parentRef");
        String group = parent.has("group") ? "." + Tree.text(parent, "group") : "";
        String namespace = parent.has("namespace") ? "/" + Tree.text(parent, "namespace") : "";
        cells.add(CellText.name(address))
                .add(Tree.text(parent, "resource") + group + namespace + "/" + Tree.text(parent, "name"));
    }

    static void ingressClass(ObjectNode ingressClass, Instant now, Cells cells) {
        ObjectNode spec = Tree.view(ingressClass, "spec");
        ObjectNode parameters = Tree.object(spec, "parameters");
        String text = CellText.NONE;
        if (parameters != null) {
            String group = Tree.text(parameters, "apiGroup");
            text = Tree.text(parameters, "kind") + (group.isEmpty() ? "" : "." + group) + "/"
                    + Tree.text(parameters, "name");
        }
        cells.add(CellText.name(ingressClass)).add(Tree.text(spec, "controller")).add(text)
                .add(CellText.age(ingressClass, now));
    }

    static void networkPolicy(ObjectNode policy, Instant now, Cells cells) {
        cells.add(CellText.name(policy))
                .add(CellText.selector(Tree.view(Tree.view(policy, "spec"), "podSelector")))
                .add(CellText.age(policy, now));
    }

    private static String outsideAddress(ObjectNode service, ObjectNode spec) {
        String external = CellText.join(Tree.list(spec, "externalIPs"), ",", JsonNode::asText);
        return switch (Tree.text(spec, "type")) {
            case "ClusterIP", "NodePort" -> CellText.or(external, CellText.NONE);
            case "LoadBalancer" -> {
                String balanced = balancer(service);
                if (!external.isEmpty()) {
                    yield balanced.isEmpty() ? external : balanced + "," + external;
                }
                yield CellText.or(balanced, "<pending>");
            }
            case "ExternalName" -> Tree.text(spec, "externalName");
            default -> "<unknown>";
        };
    }

    private static String balancer(ObjectNode object) {
        ArrayNode entries = Tree.list(Tree.view(Tree.view(object, "status"), "loadBalancer"), "ingress");
        return CellText.join(entries, ",", entry -> CellText.or(Tree.text(entry, "ip"), Tree.text(entry, "hostname")));
    }

    private static String port(JsonNode port) {
        long node = Tree.number(port, "nodePort");
        return Tree.number(port, "port") + (node == 0 ? "" : ":" + node) + "/" + Tree.text(port, "protocol");
    }
}
