package dev.highlander.controlplane.scheduler.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.scheduler.model.AffinityTerm;
import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeFacts;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.SpreadConstraint;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the inter-pod rules, which use counters, with naive implementations that scan every pod. */
class RulesAgainstDefinitionsTest {
    private static final String ZONE = "topology.kubernetes.io/zone";
    private static final String HOST = "host";
    private static final Map<String, String> TEAM = Map.of("team", "x");

    private final List<NodeFacts> nodes = new ArrayList<>();
    private final List<PodFacts> standing = new ArrayList<>();
    private final Cluster cluster = new Cluster();

    @Property(seed = "1", tries = 1000)
    void filtersAgreeWithBruteForceDefinitions(@ForAll long seed) {
        Random random = new Random(seed);
        nodes.clear();
        standing.clear();
        Cluster fresh = build(random);
        PodFacts pod = pod("new", "", random);

        Filter.Test affinity = new PodAffinityFilter().prepare(pod, fresh);
        Filter.Test spread = new SpreadFilter().prepare(pod, fresh);
        for (NodeState node : fresh.nodes()) {
            assertThat(affinity == null || affinity.refuse(node) == null)
                    .as("affinity of %s on %s among %s", pod, node.name(), standing)
                    .isEqualTo(near(pod, node.facts()) && apart(pod, node.facts()) && wanted(pod, node.facts()));
            assertThat(spread == null || spread.refuse(node) == null)
                    .as("spread of %s on %s among %s", pod, node.name(), standing)
                    .isEqualTo(even(pod, node.facts()));
        }
    }

    @Property(seed = "1", tries = 300)
    void removingIgnoredPodChangesNoFilterResultOnOtherNodes(@ForAll long seed) {
        Random random = new Random(seed);
        nodes.clear();
        standing.clear();
        Cluster fresh = build(random);
        PodFacts pod = pod("new", "", random);

        for (PodFacts other : standing) {
            for (Filter filter : Filters.ALL) {
                if (!filter.heeds(pod, other, fresh)) {
                    List<Boolean> before = answers(filter, pod, fresh, other.nodeName());
                    Cluster.Standing gone = Objects.requireNonNull(fresh.remove(other.uid()));
                    assertThat(answers(filter, pod, fresh, other.nodeName()))
                            .as("%s on %s without %s", filter, pod, other).isEqualTo(before);
                    fresh.putBack(gone);
                }
            }
        }
    }

    @Test
    void spreadFollowsNodesThatChangeOrGo() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            nodes.clear();
            standing.clear();
            Cluster fresh = build(random);
            PodFacts pod = pod("new", "", random);
            while (!nodes.isEmpty()) {
                Filter.Test spread = new SpreadFilter().prepare(pod, fresh);
                for (NodeState node : fresh.nodes()) {
                    assertThat(spread == null || spread.refuse(node) == null).as("seed %d, %s", seed, node.name())
                            .isEqualTo(even(pod, node.facts()));
                }
                String name = nodes.remove(random.nextInt(nodes.size())).name();
                if (random.nextBoolean()) {
                    fresh.removeNode(name);
                } else {
                    nodes.add(randomNode(name, random));
                    fresh.put(nodes.getLast());
                }
            }
        }
    }

    @Test
    void aPodIsNotComparedWithTheTermsAndPodsOfOtherNamespaces() {
        for (String namespace : List.of("a", "b")) {
            cluster.put(PodFacts.of(new PodBuilder().withNewMetadata().withNamespace(namespace).withName("p")
                    .withUid(namespace).endMetadata().withNewSpec().withNodeName("n").withNewAffinity()
                    .withNewPodAntiAffinity().addNewRequiredDuringSchedulingIgnoredDuringExecution()
                    .withTopologyKey(HOST).endRequiredDuringSchedulingIgnoredDuringExecution().endPodAntiAffinity()
                    .endAffinity().endSpec().build()));
        }
        List<AffinityTerm> visited = new ArrayList<>();
        cluster.apartTerms().forEach("a", (term, _) -> visited.add(term));

        assertThat(visited).singleElement().extracting(cluster::namespacesOf).isEqualTo(List.of("a"));
    }

    private static List<Boolean> answers(Filter filter, PodFacts pod, Cluster cluster, String except) {
        Filter.Test test = filter.prepare(pod, cluster);
        return cluster.nodes().stream().filter(node -> !node.name().equals(except))
                .map(node -> test == null || test.refuse(node) == null).toList();
    }

    private Cluster build(Random random) {
        Cluster fresh = new Cluster();
        fresh.putNamespace("other", TEAM);
        cluster.putNamespace("other", TEAM);
        for (int i = 0; i < 5; i++) {
            nodes.add(randomNode("n" + i, random));
            fresh.put(nodes.getLast());
        }
        for (int i = random.nextInt(8); i > 0; i--) {
            PodFacts pod = pod("p" + i, "n" + random.nextInt(5), random);
            standing.add(pod);
            fresh.put(pod);
        }
        return fresh;
    }

    private static NodeFacts randomNode(String name, Random random) {
        NodeBuilder node = new NodeBuilder().withNewMetadata().withName(name).addToLabels(HOST, name).endMetadata();
        if (random.nextInt(5) > 0) {
            node.editMetadata().addToLabels(ZONE, "z" + random.nextInt(2)).endMetadata();
        }
        if (random.nextInt(4) == 0) {
            node.withNewSpec().addNewTaint().withKey("k").withEffect("NoSchedule").endTaint().endSpec();
        }
        return NodeFacts.of(node.build());
    }

    private boolean near(PodFacts pod, NodeFacts node) {
        Predicate<PodFacts> meant = other -> pod.demands().near().stream().allMatch(term -> means(term, other));
        boolean anywhere = standing.stream().filter(meant)
                .anyMatch(
                        other -> pod.demands().near().stream()
                                .anyMatch(term -> label(node(other), term.topologyKey()) != null));
        for (AffinityTerm term : pod.demands().near()) {
            String place = label(node, term.topologyKey());
            boolean here = place != null && standing.stream().filter(meant)
                    .anyMatch(other -> place.equals(label(node(other), term.topologyKey())));
            boolean first = place != null && !anywhere && meant.test(pod);
            if (!here && !first) {
                return false;
            }
        }
        return true;
    }

    private boolean apart(PodFacts pod, NodeFacts node) {
        return pod.demands().apart().stream().noneMatch(
                term -> standing.stream().anyMatch(other -> means(term, other) && together(term, node, other)));
    }

    private boolean wanted(PodFacts pod, NodeFacts node) {
        return standing.stream().noneMatch(
                other -> other.demands().apart().stream()
                        .anyMatch(term -> means(term, pod) && together(term, node, other)));
    }

    private boolean even(PodFacts pod, NodeFacts node) {
        List<SpreadConstraint> hard = pod.demands().spread();
        for (SpreadConstraint constraint : hard) {
            List<NodeFacts> eligible = nodes.stream()
                    .filter(one -> hard.stream().allMatch(other -> label(one, other.topologyKey()) != null))
                    .filter(one -> !constraint.honorAffinity() || pod.demands().admit(one))
                    .filter(one -> !constraint.honorTaints() || one.taints().isEmpty()).toList();
            if (label(node, constraint.topologyKey()) == null) {
                return false;
            }
            Map<String, Integer> counts = new HashMap<>();
            for (NodeFacts one : eligible) {
                String place = Objects.requireNonNull(label(one, constraint.topologyKey()));
                int here = (int) standing.stream()
                        .filter(other -> other.nodeName().equals(one.name()) && !other.terminating()
                                && other.name().namespace().equals(pod.name().namespace())
                                && constraint.pods().matches(other.labels()))
                        .count();
                counts.merge(place, here, Integer::sum);
            }
            int fewest = counts.size() < constraint.minDomains()
                    ? 0
                    : counts.values().stream().mapToInt(Integer::intValue).min().orElse(0);
            int self = constraint.pods().matches(pod.labels()) ? 1 : 0;
            int here = counts.getOrDefault(Objects.requireNonNull(label(node, constraint.topologyKey())), 0);
            if (here + self - fewest > constraint.maxSkew()) {
                return false;
            }
        }
        return true;
    }

    private boolean means(AffinityTerm term, PodFacts pod) {
        return term.matches(pod.name().namespace(), cluster.namespaceLabels(pod.name().namespace()), pod.labels());
    }

    private boolean together(AffinityTerm term, NodeFacts node, PodFacts other) {
        String place = label(node, term.topologyKey());
        return place != null && place.equals(label(node(other), term.topologyKey()));
    }

    private NodeFacts node(PodFacts pod) {
        return nodes.stream().filter(one -> one.name().equals(pod.nodeName())).findFirst().orElseThrow();
    }

    private static @Nullable String label(NodeFacts node, String key) {
        return node.labels().get(key);
    }

    private static PodFacts pod(String name, String node, Random random) {
        PodBuilder pod = new PodBuilder().withNewMetadata().withNamespace(random.nextInt(4) == 0 ? "other" : "ns")
                .withName(name).withUid(name)
                .addToLabels("app", app(random))
                .withDeletionTimestamp(random.nextInt(6) == 0 ? "2026-01-01T00:00:00Z" : null).endMetadata()
                .withNewSpec().withNodeName(node).withNewAffinity().withNewPodAffinity().endPodAffinity()
                .withNewPodAntiAffinity()
                .endPodAntiAffinity().endAffinity().endSpec();
        if (random.nextInt(3) == 0) {
            pod.editSpec().addToNodeSelector(ZONE, "z" + random.nextInt(2)).endSpec();
        }
        for (int i = random.nextInt(4) - 1; i > 0; i--) {
            pod.editSpec().editAffinity().editPodAffinity()
                    .addToRequiredDuringSchedulingIgnoredDuringExecution(term(random))
                    .endPodAffinity().endAffinity().endSpec();
        }
        for (int i = random.nextInt(4) - 2; i > 0; i--) {
            pod.editSpec().editAffinity().editPodAntiAffinity()
                    .addToRequiredDuringSchedulingIgnoredDuringExecution(term(random))
                    .endPodAntiAffinity().endAffinity().endSpec();
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            pod.editSpec().addNewTopologySpreadConstraint().withTopologyKey(key(random))
                    .withWhenUnsatisfiable("DoNotSchedule")
                    .withNodeAffinityPolicy(random.nextBoolean() ? "Honor" : "Ignore")
                    .withNodeTaintsPolicy(random.nextBoolean() ? "Honor" : "Ignore")
                    .withMaxSkew(1 + random.nextInt(2)).withMinDomains(1 + random.nextInt(3)).withNewLabelSelector()
                    .addToMatchLabels("app", app(random)).endLabelSelector().endTopologySpreadConstraint().endSpec();
        }
        return PodFacts.of(pod.build());
    }

    /** For the pod's own namespace, named ones, selected ones, or both. */
    private static PodAffinityTerm term(Random random) {
        PodAffinityTermBuilder term = new PodAffinityTermBuilder().withTopologyKey(key(random)).withNewLabelSelector()
                .addToMatchLabels("app", app(random)).endLabelSelector();
        if (random.nextInt(3) == 0) {
            term.withNamespaces(random.nextBoolean() ? List.of("ns") : List.of("ns", "other"));
        }
        if (random.nextInt(3) == 0) {
            term.withNewNamespaceSelector().withMatchLabels(random.nextBoolean() ? TEAM : Map.<String, String>of())
                    .endNamespaceSelector();
        }
        return term.build();
    }

    private static String key(Random random) {
        return random.nextBoolean() ? ZONE : HOST;
    }

    private static String app(Random random) {
        return "a" + random.nextInt(3);
    }
}
