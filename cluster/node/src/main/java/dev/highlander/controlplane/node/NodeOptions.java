package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.network.PodNetwork;
import dev.highlander.controlplane.node.pressure.Thresholds;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node agent's options.
 *
 * @param name the node's name, a DNS subdomain
 * @param address the address of the node and its pods
 * @param directory the agent's exclusive state directory
 * @param version the reported kubelet version, in the form {@code vMAJOR.MINOR.PATCH}
 * @param labels additional node labels
 * @param pods the maximum number of pods, at least 1
 * @param network provides service environment variables and DNS configuration
 * @param manifests the static pod directory; null for none
 * @param eviction the eviction thresholds
 * @param door the kubelet port, which serves logs and exec to remote API servers; 0 for none
 * @param locks for host programs with {@code failover}
 */
public record NodeOptions(String name, String address, Path directory, String version, Map<String, String> labels,
        int pods, PodNetwork network, @Nullable Path manifests, Thresholds eviction, int door, ProgramLocks locks) {
    /** The kubelet's default maxPods. */
    public static final int DEFAULT_PODS = 110;

    public NodeOptions {
        if (name.isEmpty() || name.length() > 253) {
            throw new IllegalArgumentException("node name '" + name + "': expected 1 to 253 characters");
        }
        if (pods < 1) {
            throw new IllegalArgumentException("a node for " + pods + " pods: expected at least 1");
        }
        labels = Map.copyOf(labels);
    }

    /** Creates options without service networking. */
    public NodeOptions(String name, String address, Path directory, String version, Map<String, String> labels,
            int pods) {
        this(name, address, directory, version, labels, pods, PodNetwork.NONE, null, Thresholds.OF_A_NODE, 0,
                ProgramLocks.NONE);
    }

    /** Returns a copy with service networking. */
    public NodeOptions with(PodNetwork other) {
        return new NodeOptions(name, address, directory, version, labels, pods, other, manifests, eviction, door,
                locks);
    }

    /** Returns a copy that can run host programs with {@code failover}. */
    public NodeOptions with(ProgramLocks other) {
        return new NodeOptions(name, address, directory, version, labels, pods, network, manifests, eviction, door,
                other);
    }

    /** Returns a copy with a kubelet port. */
    public NodeOptions withDoor(int port) {
        return new NodeOptions(name, address, directory, version, labels, pods, network, manifests, eviction, port,
                locks);
    }

    /** Returns a copy with a static pod directory. */
    public NodeOptions withManifests(Path folder) {
        return new NodeOptions(name, address, directory, version, labels, pods, network, folder, eviction, door, locks);
    }

    /** Returns a copy with other eviction thresholds. */
    public NodeOptions evictingAt(Thresholds other) {
        return new NodeOptions(name, address, directory, version, labels, pods, network, manifests, other, door, locks);
    }

    /** The node's addresses, its pods' {@code hostIP} first. Pods with a network of their own reach a node on loopback at their gateway. */
    List<String> addresses(ContainerRuntime runtime) {
        return runtime.gateway().filter(_ -> address.startsWith("127.")).map(gateway -> List.of(gateway, address))
                .orElse(List.of(address));
    }

    /** Returns the options of a local node on loopback, with the default pod limit. */
    public static NodeOptions local(String name, Path directory, String version) {
        return new NodeOptions(name, "127.0.0.1", directory, version, Map.of(), DEFAULT_PODS)
                .evictingAt(Thresholds.OF_A_DESKTOP);
    }
}
