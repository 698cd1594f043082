package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.network.PodNetwork;
import dev.highlander.controlplane.node.pressure.Thresholds;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a node agent must be told.
 *
 * @param name      the node's name, a DNS subdomain
 * @param address   the address under which the node and its pods are reached
 * @param directory where the agent keeps what must survive it; shared with nobody
 * @param version   version that the node reports, such as {@code v1.32.0}
 * @param labels    further labels of the node
 * @param pods      how many pods it takes, at least 1
 * @param network   what its containers are told of services
 * @param manifests the folder whose files describe static pods; null for none
 * @param eviction  how little may be left before pods are evicted
 * @param door      the port at which it serves logs and commands to API servers on other machines; 0 for none
 */
public record NodeOptions(String name, String address, Path directory, String version, Map<String, String> labels,
        int pods, PodNetwork network, @Nullable Path manifests, Thresholds eviction, int door) {
    /** What Kubernetes allows a node unless told. */
    public static final int DEFAULT_PODS = 110;

    /** Checks the parts. */
    public NodeOptions {
        if (name.isEmpty() || name.length() > 253) {
            throw new IllegalArgumentException("node name '" + name + "': expected 1 to 253 characters");
        }
        if (pods < 1) {
            throw new IllegalArgumentException("a node for " + pods + " pods: expected at least 1");
        }
        labels = Map.copyOf(labels);
    }

    /** A node whose containers are told nothing of services. */
    public NodeOptions(String name, String address, Path directory, String version, Map<String, String> labels,
            int pods) {
        this(name, address, directory, version, labels, pods, PodNetwork.NONE, null, Thresholds.OF_A_NODE, 0);
    }

    /** The same node, whose containers know services. */
    public NodeOptions with(PodNetwork other) {
        return new NodeOptions(name, address, directory, version, labels, pods, other, manifests, eviction, door);
    }

    /** The same node with a door at that port. */
    public NodeOptions withDoor(int port) {
        return new NodeOptions(name, address, directory, version, labels, pods, network, manifests, eviction, port);
    }

    /** The same node with static pods. */
    public NodeOptions withManifests(Path folder) {
        return new NodeOptions(name, address, directory, version, labels, pods, network, folder, eviction, door);
    }

    /** The same node, which evicts pods at other thresholds. */
    public NodeOptions evictingAt(Thresholds other) {
        return new NodeOptions(name, address, directory, version, labels, pods, network, manifests, other, door);
    }

    /** The node's addresses, its pods' {@code hostIP} first. Pods with a network of their own reach a node on loopback at their gateway. */
    List<String> addresses(ContainerRuntime runtime) {
        return runtime.gateway().filter(_ -> address.startsWith("127.")).map(gateway -> List.of(gateway, address))
                .orElse(List.of(address));
    }

    /** A node of this machine, on loopback, with the usual number of pods. */
    public static NodeOptions local(String name, Path directory, String version) {
        return new NodeOptions(name, "127.0.0.1", directory, version, Map.of(), DEFAULT_PODS)
                .evictingAt(Thresholds.OF_A_DESKTOP);
    }
}
