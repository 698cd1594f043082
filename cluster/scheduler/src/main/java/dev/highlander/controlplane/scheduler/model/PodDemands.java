package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.PodAffinity;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PreferredSchedulingTerm;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A pod's parsed scheduling constraints.
 *
 * @param requests the effective resource requests
 * @param assumed {@code requests} with defaults for containers that have none, for scoring
 * @param ports the host ports
 * @param nodeSelector the labels that the node must have
 * @param requiredNodes the required node affinity terms; null if absent, because an empty list matches no node
 * @param preferredNodes the preferred node affinity terms
 * @param near the required pod affinity terms
 * @param apart the required pod anti-affinity terms
 * @param wishes the preferred pod affinity and anti-affinity terms
 * @param spread the topology spread constraints
 * @param claims the PersistentVolumeClaims that it mounts
 */
public record PodDemands(Resources requests, Resources assumed, Set<HostPort> ports, Map<String, String> nodeSelector,
        @Nullable List<NodeQuery> requiredNodes, List<NodePreference> preferredNodes, List<Toleration> tolerations,
        List<AffinityTerm> near, List<AffinityTerm> apart, List<AffinityPreference> wishes,
        List<SpreadConstraint> spread, List<ClaimUse> claims) {

    static PodDemands of(PodSpec spec, String name, String namespace, Map<String, String> labels) {
        Affinity affinity = requireNonNullElse(spec.getAffinity(), new Affinity());
        NodeAffinity nodes = requireNonNullElse(affinity.getNodeAffinity(), new NodeAffinity());
        PodAffinity near = requireNonNullElse(affinity.getPodAffinity(), new PodAffinity());
        PodAntiAffinity apart = requireNonNullElse(affinity.getPodAntiAffinity(), new PodAntiAffinity());
        List<AffinityPreference> wishes = new ArrayList<>();
        add(wishes, near.getPreferredDuringSchedulingIgnoredDuringExecution(), 1, namespace, labels);
        add(wishes, apart.getPreferredDuringSchedulingIgnoredDuringExecution(), -1, namespace, labels);
        return new PodDemands(PodResources.requests(spec), PodResources.assumed(spec), ports(spec),
                Map.copyOf(requireNonNullElse(spec.getNodeSelector(), Map.<String, String>of())), required(nodes),
                preferred(nodes), list(spec.getTolerations()).stream().map(Toleration::of).toList(),
                terms(near.getRequiredDuringSchedulingIgnoredDuringExecution(), namespace, labels),
                terms(apart.getRequiredDuringSchedulingIgnoredDuringExecution(), namespace, labels),
                List.copyOf(wishes),
                list(spec.getTopologySpreadConstraints()).stream()
                        .map((TopologySpreadConstraint one) -> SpreadConstraint.of(one, labels)).toList(),
                claims(spec, name, namespace));
    }

    /** Whether the node matches the node selector and the required node affinity. */
    public boolean admit(NodeFacts node) {
        return admit(nodeSelector, requiredNodes, node);
    }

    static boolean admit(Map<String, String> nodeSelector, @Nullable List<NodeQuery> requiredNodes, NodeFacts node) {
        for (Map.Entry<String, String> label : nodeSelector.entrySet()) {
            if (!label.getValue().equals(node.labels().get(label.getKey()))) {
                return false;
            }
        }
        return requiredNodes == null || NodeQuery.anyMatches(requiredNodes, node);
    }

    /** Whether the pod has a node selector or required node affinity. */
    public boolean chooseNodes() {
        return !nodeSelector.isEmpty() || requiredNodes != null;
    }

    /** Returns the only eligible node names, as for a DaemonSet's pod; null if names are not restricted. */
    public @Nullable Set<String> nodeNames() {
        return requiredNodes == null ? null : NodeQuery.names(requiredNodes);
    }

    /** Whether the pod tolerates the taint. */
    public boolean tolerate(Taint taint) {
        return tolerate(tolerations, taint);
    }

    private static boolean tolerate(List<Toleration> tolerations, Taint taint) {
        for (Toleration toleration : tolerations) {
            if (toleration.tolerates(taint)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the node's first untolerated NoSchedule or NoExecute taint, or null. */
    public @Nullable Taint keptOutBy(NodeFacts node) {
        return keptOutBy(tolerations, node);
    }

    static @Nullable Taint keptOutBy(List<Toleration> tolerations, NodeFacts node) {
        for (Taint taint : node.taints()) {
            if (taint.keepsOut() && !tolerate(tolerations, taint)) {
                return taint;
            }
        }
        return null;
    }

    private static @Nullable List<NodeQuery> required(NodeAffinity nodes) {
        var selector = nodes.getRequiredDuringSchedulingIgnoredDuringExecution();
        return selector == null ? null : NodeQuery.of(selector);
    }

    private static List<NodePreference> preferred(NodeAffinity nodes) {
        return list(nodes.getPreferredDuringSchedulingIgnoredDuringExecution()).stream()
                .map((PreferredSchedulingTerm one) -> new NodePreference(requireNonNullElse(one.getWeight(), 1),
                        NodeQuery.of(one.getPreference())))
                .toList();
    }

    private static List<AffinityTerm> terms(@Nullable List<PodAffinityTerm> terms, String namespace,
            Map<String, String> labels) {
        return list(terms).stream().map(term -> AffinityTerm.of(term, namespace, labels)).toList();
    }

    private static void add(List<AffinityPreference> wishes, @Nullable List<WeightedPodAffinityTerm> terms, int sign,
            String namespace, Map<String, String> labels) {
        for (WeightedPodAffinityTerm term : list(terms)) {
            wishes.add(new AffinityPreference(sign * requireNonNullElse(term.getWeight(), 1),
                    AffinityTerm.of(term.getPodAffinityTerm(), namespace, labels)));
        }
    }

    private static Set<HostPort> ports(PodSpec spec) {
        Set<HostPort> ports = new LinkedHashSet<>();
        List<Container> containers = new ArrayList<>(list(spec.getContainers()));
        list(spec.getInitContainers()).stream().filter(c -> "Always".equals(c.getRestartPolicy()))
                .forEach(containers::add);
        for (Container container : containers) {
            for (ContainerPort port : list(container.getPorts())) {
                if (port.getHostPort() != null && port.getHostPort() > 0) {
                    ports.add(HostPort.of(port));
                }
            }
        }
        return Set.copyOf(ports);
    }

    private static List<ClaimUse> claims(PodSpec spec, String pod, String namespace) {
        List<ClaimUse> claims = new ArrayList<>();
        for (Volume volume : list(spec.getVolumes())) {
            if (volume.getPersistentVolumeClaim() != null) {
                claims.add(new ClaimUse(namespace + "/" + volume.getPersistentVolumeClaim().getClaimName(), false));
            } else if (volume.getEphemeral() != null) {
                claims.add(new ClaimUse(namespace + "/" + pod + "-" + volume.getName(), true));
            }
        }
        return List.copyOf(claims);
    }

    private static <T> List<T> list(@Nullable List<T> list) {
        return list == null ? List.of() : list;
    }
}
