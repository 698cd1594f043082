package dev.highlander.controlplane.scheduler.model;

import dev.highlander.reconcile.NamespacedName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler's cache: all nodes, the pods on them, and the counts that affinity and spread rules need. The cost of
 * an update does not depend on the cluster's size. Not thread-safe.
 *
 * <p>A pod is added when it is <em>assumed</em> on a node, before its binding is written. It is confirmed when the
 * informer shows it bound, or dropped with {@link #remove} if the binding fails.
 */
public final class Cluster {
    private static final int MAX_DOMAIN_COUNTS = 1024;

    private final Map<String, NodeState> nodes = new HashMap<>();
    private final Map<String, Standing> pods = new HashMap<>();
    private final Map<String, Tallies<PodGroup>> groups = new HashMap<>();
    private final TermTallies<AffinityTerm> near = new TermTallies<>(term -> term);
    private final TermTallies<AffinityTerm> apart = new TermTallies<>(term -> term);
    private final TermTallies<AffinityPreference> wishes = new TermTallies<>(AffinityPreference::term);
    private final Map<String, Map<String, String>> namespaces = new HashMap<>();
    private final Siblings siblings = new Siblings();
    private final Storage storage = new Storage();
    private final Map<NamespacedName, BudgetFacts> budgets = new HashMap<>();
    /** The number of placed pods that use each claim. */
    private final Map<String, Integer> claimUsers = new HashMap<>();
    /** A cache; cleared when a node changes, or when it is full. */
    private final Map<SpreadDomains, Integer> domainCounts = new HashMap<>();
    /** The known nodes, interleaved by zone; null if it must be recomputed. */
    private @Nullable List<NodeState> order;

    /**
     * Pods that are equivalent for affinity and spread rules, apart from their node.
     *
     * @param labels their labels
     * @param terminating whether they are being deleted
     */
    public record PodGroup(Map<String, String> labels, boolean terminating) {}

    /**
     * A pod's placement on a node.
     *
     * @param assumed whether the binding is not confirmed yet
     */
    public record Standing(PodFacts pod, NodeState node, boolean assumed) {}

    /** Returns the known nodes, interleaved by zone. */
    public List<NodeState> nodes() {
        if (order == null) {
            order = interleaved();
        }
        return order;
    }

    /** How many domains the known nodes form. */
    public int domainCount(SpreadDomains domains) {
        if (domainCounts.size() >= MAX_DOMAIN_COUNTS) {
            domainCounts.clear();
        }
        return domainCounts.computeIfAbsent(domains, _ -> domains.among(nodes()).size());
    }

    /** Whether the node's facts are known. */
    public boolean knows(String node) {
        NodeState state = nodes.get(node);
        return state != null && state.isKnown();
    }

    /** Returns a namespace's pod groups with their counts per node, including unknown nodes. */
    public Tallies<PodGroup> groups(String namespace) {
        Tallies<PodGroup> found = groups.get(namespace);
        return found == null ? new Tallies<>() : found;
    }

    /** Returns the namespaces that have placed pods. */
    public Iterable<String> namespacesWithPods() {
        return groups.keySet();
    }

    /** The namespaces that have placed pods and that the term applies to. */
    public List<String> namespacesOf(AffinityTerm term) {
        return (term.hasNamespaceSelector() ? groups.keySet() : term.namespaces()).stream()
                .filter(name -> groups.containsKey(name) && term.covers(name, namespaceLabels(name))).toList();
    }

    /** The required affinity terms of placed pods. */
    public TermTallies<AffinityTerm> nearTerms() {
        return near;
    }

    /** The required anti-affinity terms of placed pods. */
    public TermTallies<AffinityTerm> apartTerms() {
        return apart;
    }

    /** The preferred affinity and anti-affinity terms of placed pods. */
    public TermTallies<AffinityPreference> preferredTerms() {
        return wishes;
    }

    /** The labels of a namespace; none when it is not known. */
    public Map<String, String> namespaceLabels(String namespace) {
        return namespaces.getOrDefault(namespace, Map.of());
    }

    /** The node of that name, or null when its facts are not known. */
    public @Nullable NodeState node(String name) {
        NodeState state = nodes.get(name);
        return state != null && state.isKnown() ? state : null;
    }

    /** Returns the placed replicas of the same workload, or null if there are none. */
    public Siblings.@Nullable Group siblings(PodFacts pod) {
        return siblings.of(pod, groups(pod.name().namespace()));
    }

    /** Returns the index of Service selectors, which identify the siblings of pods without an owner. */
    public Siblings services() {
        return siblings;
    }

    /** Claims, volumes and storage classes. */
    public Storage storage() {
        return storage;
    }

    /** The disruption budgets. */
    public Collection<BudgetFacts> budgets() {
        return budgets.values();
    }

    /** Returns the number of placed pods that use a claim. */
    public int claimUsers(String claim) {
        return claimUsers.getOrDefault(claim, 0);
    }

    /** Whether the pod is assumed but not confirmed. */
    public boolean assumes(String uid) {
        Standing standing = pods.get(uid);
        return standing != null && standing.assumed;
    }

    /** Returns the placed pod, or null. */
    public @Nullable PodFacts find(String uid) {
        Standing standing = pods.get(uid);
        return standing == null ? null : standing.pod;
    }

    /** Returns the number of assumed pods. */
    public long assumed() {
        return pods.values().stream().filter(Standing::assumed).count();
    }

    /** Adds or updates a node. Returns whether anything changed. */
    public boolean put(NodeFacts facts) {
        NodeState node = nodes.computeIfAbsent(facts.name(), NodeState::new);
        if (node.isKnown() && node.facts().equals(facts)) {
            return false;
        }
        domainCounts.clear();
        if (node.isKnown() && node.zone().equals(facts.zone())) {
            node.facts(facts);
            return true;
        }
        order = null;
        move(node, facts);
        return true;
    }

    /** Removes a node. Its pods stay in the cache until they are removed themselves. */
    public void removeNode(String name) {
        NodeState node = nodes.get(name);
        if (node != null) {
            order = null;
            domainCounts.clear();
            move(node, null);
            forgetIfEmpty(node);
        }
    }

    /** Updates a node and recounts its pods, because siblings are counted by zone. */
    private void move(NodeState node, @Nullable NodeFacts facts) {
        node.pods().forEach(pod -> siblings.remove(pod, node));
        node.facts(facts);
        node.pods().forEach(pod -> siblings.add(pod, node));
    }

    /** Sets a disruption budget. */
    public void put(BudgetFacts budget) {
        budgets.put(budget.name(), budget);
    }

    /** Forgets a disruption budget. */
    public void removeBudget(NamespacedName name) {
        budgets.remove(name);
    }

    /** Sets a namespace's labels; returns whether they changed. */
    public boolean putNamespace(String name, Map<String, String> labels) {
        return !labels.equals(namespaces.put(name, Map.copyOf(labels)));
    }

    /** Forgets a namespace. */
    public void removeNamespace(String name) {
        namespaces.remove(name);
    }

    /** Adds or confirms a bound pod, replacing any assumed placement. */
    public void put(PodFacts pod) {
        place(pod, false);
    }

    /** Places a pod on a node before its binding is confirmed. */
    public void assume(PodFacts pod, String node) {
        place(pod.on(node), true);
    }

    /** Removes a pod. Returns its placement, or null if it had none. */
    public @Nullable Standing remove(String uid) {
        Standing standing = pods.remove(uid);
        if (standing == null) {
            return null;
        }
        PodFacts pod = standing.pod;
        NodeState node = standing.node;
        node.remove(uid);
        String namespace = pod.name().namespace();
        Tallies<PodGroup> own = groups(namespace);
        own.remove(new PodGroup(pod.labels(), pod.terminating()), node);
        if (own.isEmpty()) {
            groups.remove(namespace);
        }
        siblings.remove(pod, node);
        PodDemands demands = pod.demands();
        demands.near().forEach(term -> near.remove(term, node));
        demands.apart().forEach(term -> apart.remove(term, node));
        demands.wishes().forEach(preference -> wishes.remove(preference, node));
        demands.claims().forEach(
                use -> claimUsers.computeIfPresent(use.key(), (_, count) -> count == 1 ? null : count - 1));
        forgetIfEmpty(node);
        return standing;
    }

    /** Updates a placed pod, keeping its assumed flag. Ignores an unknown pod. */
    public void replace(PodFacts pod) {
        Standing standing = pods.get(pod.uid());
        if (standing != null) {
            place(pod, standing.assumed);
        }
    }

    /** Restores a pod that was removed for a what-if check. */
    public void putBack(Standing standing) {
        place(standing.pod, standing.assumed);
    }

    private void place(PodFacts pod, boolean assumed) {
        if (!pod.placed()) {
            throw new IllegalArgumentException(
                    "pod " + pod.name() + " cannot be placed: it has no node or has finished");
        }
        remove(pod.uid());
        NodeState node = nodes.computeIfAbsent(pod.nodeName(), NodeState::new);
        node.add(pod);
        pods.put(pod.uid(), new Standing(pod, node, assumed));
        groups.computeIfAbsent(pod.name().namespace(), _ -> new Tallies<>())
                .add(new PodGroup(pod.labels(), pod.terminating()), node);
        siblings.add(pod, node);
        PodDemands demands = pod.demands();
        demands.near().forEach(term -> near.add(term, node));
        demands.apart().forEach(term -> apart.add(term, node));
        demands.wishes().forEach(preference -> wishes.add(preference, node));
        demands.claims().forEach(use -> claimUsers.merge(use.key(), 1, Integer::sum));
    }

    private void forgetIfEmpty(NodeState node) {
        if (!node.isKnown() && node.podCount() == 0) {
            nodes.remove(node.name());
        }
    }

    /** Orders the nodes round-robin by zone, so that a partial search covers all zones. */
    private List<NodeState> interleaved() {
        TreeMap<String, ArrayDeque<NodeState>> zones = new TreeMap<>();
        nodes.values().stream().filter(NodeState::isKnown).sorted((a, b) -> a.name().compareTo(b.name()))
                .forEach(node -> zones.computeIfAbsent(node.facts().zone(), _ -> new ArrayDeque<>()).add(node));
        List<NodeState> all = new ArrayList<>(nodes.size());
        while (!zones.isEmpty()) {
            for (ArrayDeque<NodeState> zone : zones.values()) {
                all.add(zone.remove());
            }
            zones.values().removeIf(ArrayDeque::isEmpty);
        }
        return List.copyOf(all);
    }
}
