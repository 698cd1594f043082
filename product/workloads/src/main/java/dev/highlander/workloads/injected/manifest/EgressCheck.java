package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.internal.witness.WitnessServer;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.pod.NetworkPolicies;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether NetworkPolicies let a workload's agent reach the API server and its witnesses. Where the API server's endpoints are not known, any address
 * with a usual port may be one. Pure.
 */
public final class EgressCheck {
    private static final List<Integer> USUAL_API_PORTS = List.of(443, 6443, 8443);

    private final ManifestObject object;
    private final List<ManifestObject> related;
    private final Map<String, String> labels;
    private final List<ManifestObject> policies;
    private final List<String> apiAddresses = new ArrayList<>();
    private final List<Integer> apiPorts = new ArrayList<>();

    /** {@code related} is the rest of the object's manifest, or what {@link RelatedObjects} has read. */
    public EgressCheck(ManifestObject object, List<ManifestObject> related) {
        this.object = object;
        this.related = related;
        this.labels = new HashMap<>(object.podLabels());
        if (!object.isGuarded()) {
            labels.put(InjectedMarks.INJECTED, "true");
        }
        // Policies do not apply to a pod in its node's network. Calico has a kind of the same name with another schema.
        boolean hostNetwork = object.tree().at(object.template() + "/spec/hostNetwork").asBoolean();
        this.policies = related.stream().filter(policy -> !hostNetwork && policy.is("NetworkPolicy")
                && !policy.text("/apiVersion").contains("projectcalico.org") && policy.mayShareNamespace(object)
                && NetworkPolicies.restrictsEgress(policy.tree().path("spec"), labels)).toList();
        for (ManifestObject slice : related) {
            if (slice.is("EndpointSlice") && slice.name().equals("kubernetes")) {
                slice.tree().findValues("addresses")
                        .forEach(list -> list.forEach(address -> apiAddresses.add(address.asText())));
                slice.tree().path("ports").forEach(port -> apiPorts.add(port.path("port").asInt()));
            }
        }
    }

    /** Whether no program would start, in a cluster that enforces the policies. */
    public boolean blocksApiServer() {
        return !policies.isEmpty() && apiServerRules().findAny().isEmpty() && !ciliumAllowsApiServer();
    }

    /** Each with its remedy. {@code pod} is the object's, with or without the guard. */
    public List<String> warnings(PodSpec pod) {
        if (policies.isEmpty()) {
            return List.of();
        }
        String names = policies.stream().map(ManifestObject::toString).collect(Collectors.joining(" and "));
        List<String> warnings = new ArrayList<>();
        if (blocksApiServer()) {
            warnings.add(names + " would keep the guard's agent from the API server, so that no program starts; allow"
                    + " egress to the endpoints of the Service default/kubernetes"
                    + (apiAddresses.isEmpty() ? "" : " (addresses " + apiAddresses + ", TCP ports " + apiPorts + ")")
                    + (mayRunCilium() ? ", or with Cilium to the entity kube-apiserver" : ""));
        } else if (mayRunCilium() && !ciliumAllowsApiServer()
                && apiServerRules().noneMatch(rule -> rule.path("to").isEmpty())) {
            warnings.add("only an ipBlock in " + names
                    + " lets the guard's agent reach the API server. With Cilium that"
                    + " matches no API server on a node, and no program starts; there, allow the entity kube-apiserver");
        }
        if (usesWitnesses(pod) && rules().noneMatch(EgressCheck::mayAllowWitnesses)) {
            warnings.add(names + " would keep the guard's agent from its witnesses, so that an outage of the API server"
                    + " stops the program; allow egress to UDP or TCP port " + WitnessServer.PORT);
        }
        return Collections.unmodifiableList(warnings);
    }

    private Stream<JsonNode> rules() {
        return policies.stream().flatMap(policy -> policy.tree().at("/spec/egress").valueStream());
    }

    private Stream<JsonNode> apiServerRules() {
        List<Integer> ports = apiPorts.isEmpty() ? USUAL_API_PORTS : apiPorts;
        return rules().filter(rule -> ports.stream().anyMatch(port -> NetworkPolicies.allowsPort(rule, "TCP", port)))
                .filter(rule -> rule.path("to").isEmpty()
                        || rule.path("to").findValues("ipBlock").stream().anyMatch(this::mayContainApiServer));
    }

    private boolean mayContainApiServer(JsonNode ipBlock) {
        return apiAddresses.isEmpty()
                || apiAddresses.stream().anyMatch(address -> NetworkPolicies.contains(ipBlock, address));
    }

    /** The endpoints are known only if the objects come from a cluster, which then also shows Cilium's API group. */
    private boolean mayRunCilium() {
        return apiAddresses.isEmpty()
                || related.stream().anyMatch(group -> group.is("APIGroup") && group.text("/name").equals("cilium.io"));
    }

    private boolean ciliumAllowsApiServer() {
        return related.stream()
                .filter(policy -> policy.is("CiliumNetworkPolicy") && policy.mayShareNamespace(object)
                        && NetworkPolicies.selects(policy.tree().at("/spec/endpointSelector"), labels))
                .flatMap(policy -> policy.tree().at("/spec/egress").findValues("toEntities").stream())
                .flatMap(JsonNode::valueStream)
                .anyMatch(entity -> List.of("kube-apiserver", "all").contains(entity.asText()));
    }

    private static boolean usesWitnesses(PodSpec pod) {
        return !GuardedPod.isGuarded(pod)
                || !GuardedPod.outageTolerance(new PodBuilder().withSpec(pod).build()).isZero();
    }

    /** The witnesses' namespaces and addresses are not known here, so only the port counts. */
    private static boolean mayAllowWitnesses(JsonNode rule) {
        return NetworkPolicies.allowsPort(rule, "UDP", WitnessServer.PORT)
                || NetworkPolicies.allowsPort(rule, "TCP", WitnessServer.PORT);
    }
}
