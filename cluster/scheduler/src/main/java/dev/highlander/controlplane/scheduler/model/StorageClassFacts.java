package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.select.Requirement;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.List;
import java.util.Set;

/**
 * Everything about a storage class that bears on where pods may run.
 *
 * @param name its name
 * @param waits whether its claims are bound only once a pod that uses them has a node
 * @param provisions whether volumes can be made for it
 * @param nodes the terms of which a node must satisfy one for a volume to be made there; none when all nodes will do
 */
public record StorageClassFacts(String name, boolean waits, boolean provisions, List<NodeQuery> nodes) {
    private static final String MADE_BY_HAND = "kubernetes.io/no-provisioner";

    /** Reads a class as the API server holds it. */
    public static StorageClassFacts of(StorageClass storageClass) {
        return new StorageClassFacts(storageClass.getMetadata().getName(),
                "WaitForFirstConsumer".equals(storageClass.getVolumeBindingMode()),
                !MADE_BY_HAND.equals(storageClass.getProvisioner()),
                requireNonNullElse(storageClass.getAllowedTopologies(), List.<TopologySelectorTerm>of()).stream()
                        .map(StorageClassFacts::query).toList());
    }

    /** Whether a volume can be made for a pod on the node. */
    public boolean provisionsOn(NodeFacts node) {
        return provisions && (nodes.isEmpty() || NodeQuery.anyMatches(nodes, node));
    }

    private static NodeQuery query(TopologySelectorTerm term) {
        return new NodeQuery(term.getMatchLabelExpressions().stream()
                .map(one -> new Requirement(one.getKey(), Requirement.Operator.IN, Set.copyOf(one.getValues())))
                .toList(), List.of());
    }
}
