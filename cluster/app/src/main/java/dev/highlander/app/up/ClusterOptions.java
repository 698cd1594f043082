package dev.highlander.app.up;

import dev.highlander.app.node.RuntimeChoice;
import dev.highlander.app.node.RuntimeKind;
import dev.highlander.controlplane.node.fleet.Simulation;
import dev.highlander.controlplane.node.network.ServiceRange;

/**
 * What an embedded cluster is like.
 *
 * @param apiPort the port of the API server on loopback; 0 for any that is free
 * @param storage where objects are kept
 * @param simulation the nodes, if this machine is not to be one
 * @param containers what runs the containers of this machine
 * @param services the addresses of services
 * @param storageQuota the limit on the size of all objects, in bytes
 * @param replaceKeys whether to replace other keys that the store has recorded
 */
record ClusterOptions(int apiPort, Storage storage, Simulation simulation, RuntimeChoice containers,
        ServiceRange services, long storageQuota, boolean replaceKeys) {
    /** This machine runs processes, any port, and nothing is kept. */
    static ClusterOptions passing(ServiceRange services) {
        return new ClusterOptions(0, new Storage.Memory(), Simulation.ofNodes(0), RuntimeChoice.of(RuntimeKind.PROCESS),
                services, new StorageQuotaOption().bytes(), false);
    }

    /** The same with objects kept elsewhere. */
    ClusterOptions keptIn(Storage other) {
        return new ClusterOptions(apiPort, other, simulation, containers, services, storageQuota, replaceKeys);
    }
}
