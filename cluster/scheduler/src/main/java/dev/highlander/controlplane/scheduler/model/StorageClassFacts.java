package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.select.Requirement;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.List;
import java.util.Set;

/**
 * The fields of a StorageClass that affect scheduling.
 *
 * @param waits whether the binding mode is WaitForFirstConsumer
 * @param provisions whether it supports dynamic provisioning
 * @param nodes the allowed topologies; empty allows all nodes
 */
public record StorageClassFacts(String name, boolean waits, boolean provisions, List<NodeQuery> nodes) {
    private static final String NO_PROVISIONER = "kubernetes.io/no-provisioner";

    public static StorageClassFacts of(StorageClass storageClass) {
        return new StorageClassFacts(storageClass.getMetadata().getName(),
                "WaitForFirstConsumer".equals(storageClass.getVolumeBindingMode()),
                !NO_PROVISIONER.equals(storageClass.getProvisioner()),
                requireNonNullElse(storageClass.getAllowedTopologies(), List.<TopologySelectorTerm>of()).stream()
                        .map(StorageClassFacts::query).toList());
    }

    /** Whether a volume can be provisioned for the node. */
    public boolean provisionsOn(NodeFacts node) {
        return provisions && (nodes.isEmpty() || NodeQuery.anyMatches(nodes, node));
    }

    private static NodeQuery query(TopologySelectorTerm term) {
        return new NodeQuery(term.getMatchLabelExpressions().stream()
                .map(one -> new Requirement(one.getKey(), Requirement.Operator.IN, Set.copyOf(one.getValues())))
                .toList(), List.of());
    }
}
