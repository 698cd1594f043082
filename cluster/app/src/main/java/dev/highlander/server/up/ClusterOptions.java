package dev.highlander.server.up;

import dev.highlander.controlplane.node.fleet.Simulation;
import dev.highlander.controlplane.node.internal.ClusterPorts;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.server.node.RuntimeChoice;
import dev.highlander.server.node.RuntimeKind;
import dev.highlander.server.store.Storage;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The settings of an embedded cluster.
 *
 * @param apiPort the API server's port on loopback; 0 picks a free one
 * @param storage where objects are stored
 * @param simulation the simulated nodes that replace this host, if any
 * @param containers this host's container runtime
 * @param services the Service CIDR
 * @param storageQuota the limit on the size of all objects, in bytes
 * @param replaceKeys whether to replace other keys that the store has recorded
 * @param endpoint the address and kubelet port at which other servers reach this one
 * @param clusterPorts when the node binds ports 443 and 53 of the cluster IPs
 */
record ClusterOptions(int apiPort, Storage storage, Simulation simulation, RuntimeChoice containers,
        ServiceRange services, long storageQuota, boolean replaceKeys, Optional<InetSocketAddress> endpoint,
        ClusterPorts clusterPorts) {
    /** Options for an in-memory cluster on a free port, with the process runtime. */
    static ClusterOptions passing(ServiceRange services) {
        return new ClusterOptions(0, new Storage.Memory(), Simulation.ofNodes(0), RuntimeChoice.of(RuntimeKind.PROCESS),
                services, new StorageQuotaOption().bytes(), false, Optional.empty(), ClusterPorts.ON_DEMAND);
    }

    ClusterOptions withStorage(Storage other) {
        return new ClusterOptions(apiPort, other, simulation, containers, services, storageQuota, replaceKeys,
                endpoint, clusterPorts);
    }
}
