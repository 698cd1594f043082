package dev.highlander.workloads.base.objects;

import java.util.Optional;

/**
 * The controller's identity, as far as it is part of rendered objects.
 *
 * @param controllerId the controller's id; a label value
 * @param clusterName the cluster's name; a label value
 * @param tenant the tenant; a label value
 * @param guardStore the URL, without credentials, of the store in which guarded workloads exclude their copies in other clusters
 */
public record RenderIdentity(String controllerId, String clusterName, String tenant, Optional<String> guardStore) {
    /** One whose guards count in this cluster only. */
    public RenderIdentity(String controllerId, String clusterName, String tenant) {
        this(controllerId, clusterName, tenant, Optional.empty());
    }
}
