package dev.highlander.controlplane.scheduler.model;

import dev.highlander.reconcile.NamespacedName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * All nodes with all pods on them, and the tallies that rules about other pods need. Every change costs the same however large the
 * cluster is. Not thread-safe.
 *
 * <p>A pod stands here from the moment it is <em>assumed</em> on a node, before the API server knows; it is confirmed when it is shown
 * there, or taken back with {@link #remove} when the binding failed.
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
    /** How many pods that stand use a claim, by claim. */
    private final Map<String, Integer> claimUsers = new HashMap<>();
    /** A cache; cleared when a node changes, or when it is full. */
    private final Map<SpreadDomains, Integer> domainCounts = new HashMap<>();
    /** The known nodes with neighbours in different zones; null when it must be worked out anew. */
    private @Nullable List<NodeState> order;

    /**
     * Pods that no rule about other pods can tell apart, but for where they stand.
     *
     * @param labels their labels
     * @param terminating whether they are being deleted
     */
    public record PodGroup(Map<String, String> labels, boolean terminating) {}

    /**
     * A pod where it stands.
     *
     * @param assumed whether that is not confirmed yet
     */
    public record Standing(PodFacts pod, NodeState node, boolean assumed) {}

    /** The known nodes, in an order in which neighbours lie in different zones where possible. */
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

    /** The groups of pods in a namespace, with how many stand on each node (also nodes that are not known). */
    public Tallies<PodGroup> groups(String namespace) {
        Tallies<PodGroup> found = groups.get(namespace);
        return found == null ? new Tallies<>() : found;
    }

    /** All namespaces in which pods stand. */
    public Iterable<String> namespacesWithPods() {
        return groups.keySet();
    }

    /** The namespaces that have placed pods and that the term applies to. */
    public List<String> namespacesOf(AffinityTerm term) {
        return (term.hasNamespaceSelector() ? groups.keySet() : term.namespaces()).stream()
                .filter(name -> groups.containsKey(name) && term.covers(name, namespaceLabels(name))).toList();
    }

    /** The terms by which standing pods must be near others. */
    public TermTallies<AffinityTerm> nearTerms() {
        return near;
    }

    /** The terms by which standing pods must not be near others. */
    public TermTallies<AffinityTerm> apartTerms() {
        return apart;
    }

    /** The wishes of standing pods about nearness. */
    public TermTallies<AffinityPreference> preferredTerms() {
        return wishes;
    }

    /**
     * A copy of {@link #nearTerms} for all namespaces.
     *
     * @deprecated looks at every pod; use {@link #nearTerms}
     */
    @Deprecated
    public Tallies<AffinityTerm> near() {
        return tally(PodDemands::near);
    }

    /**
     * A copy of {@link #apartTerms} for all namespaces.
     *
     * @deprecated looks at every pod; use {@link #apartTerms}
     */
    @Deprecated
    public Tallies<AffinityTerm> apart() {
        return tally(PodDemands::apart);
    }

    /**
     * A copy of {@link #preferredTerms} for all namespaces.
     *
     * @deprecated looks at every pod; use {@link #preferredTerms}
     */
    @Deprecated
    public Tallies<AffinityPreference> wishes() {
        return tally(PodDemands::wishes);
    }

    private <T> Tallies<T> tally(Function<PodDemands, List<T>> terms) {
        Tallies<T> all = new Tallies<>();
        pods.values().forEach(one -> terms.apply(one.pod.demands()).forEach(term -> all.add(term, one.node)));
        return all;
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

    /** The pods that stand already and stand in for this one; null when there are none. */
    public Siblings.@Nullable Group siblings(PodFacts pod) {
        return siblings.of(pod, groups(pod.name().namespace()));
    }

    /** What is known of services, by which pods without an owner find their siblings. */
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

    /** How many of the standing pods use a claim. */
    public int claimUsers(String claim) {
        return claimUsers.getOrDefault(claim, 0);
    }

    /** Whether the pod stands here without having been confirmed. */
    public boolean assumes(String uid) {
        Standing standing = pods.get(uid);
        return standing != null && standing.assumed;
    }

    /** The pod as it stands here, or null. */
    public @Nullable PodFacts find(String uid) {
        Standing standing = pods.get(uid);
        return standing == null ? null : standing.pod;
    }

    /** How many pods stand here without having been confirmed. */
    public long assumed() {
        return pods.values().stream().filter(Standing::assumed).count();
    }

    /** Sets a node's facts; returns whether they were not known before, or were others. */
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

    /** Takes a node away; pods that name it go on standing there, unseen, until they are removed themselves. */
    public void removeNode(String name) {
        NodeState node = nodes.get(name);
        if (node != null) {
            order = null;
            domainCounts.clear();
            move(node, null);
            forgetIfEmpty(node);
        }
    }

    /** Siblings are counted by zone: those on a node move with it. */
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

    /** Sets the pod on the node it names, confirmed, wherever it was assumed before. */
    public void put(PodFacts pod) {
        stand(pod, false);
    }

    /** Sets the pod on a node before it is known to be there. */
    public void assume(PodFacts pod, String node) {
        stand(pod.on(node), true);
    }

    /** Takes a pod away; returns how it stood here, or null when it did not. */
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
        demands.wishes().forEach(wish -> wishes.remove(wish, node));
        demands.claims().forEach(
                use -> claimUsers.computeIfPresent(use.key(), (_, count) -> count == 1 ? null : count - 1));
        forgetIfEmpty(node);
        return standing;
    }

    /** Replaces what is known of a pod that stands here, confirmed or not as before; nothing happens when it does not. */
    public void replace(PodFacts pod) {
        Standing standing = pods.get(pod.uid());
        if (standing != null) {
            stand(pod, standing.assumed);
        }
    }

    /** Puts a pod back that was taken away to try something. */
    public void putBack(Standing standing) {
        stand(standing.pod, standing.assumed);
    }

    private void stand(PodFacts pod, boolean assumed) {
        if (!pod.placed()) {
            throw new IllegalArgumentException("pod " + pod.name() + " holds no room: it has no node or has ended");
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
        demands.wishes().forEach(wish -> wishes.add(wish, node));
        demands.claims().forEach(use -> claimUsers.merge(use.key(), 1, Integer::sum));
    }

    private void forgetIfEmpty(NodeState node) {
        if (!node.isKnown() && node.podCount() == 0) {
            nodes.remove(node.name());
        }
    }

    /** One node of each zone, then the next of each, so that looking at some of the nodes means looking at all zones. */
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
