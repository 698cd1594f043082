package dev.highlander.workloads.guard.placement;

import dev.highlander.workloads.guard.storage.CsiVolume;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Taint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node.
 *
 * @param node empty if it is gone from the API server
 * @param silentFor since the leader first found it silent
 */
public record NodeView(String name, Optional<Node> node, Duration silentFor) {
    /** The taint with which an administrator declares that a node is off. */
    public static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

    public static NodeView of(Node node) {
        return new NodeView(node.getMetadata().getName(), Optional.of(node), Duration.ZERO);
    }

    /** Whether a node that has just been read is gone, or its Ready condition is unknown. */
    public static boolean isLost(Optional<Node> node) {
        return node.isEmpty() || of(node.get()).isSilent();
    }

    /** Whether it is gone, or Kubernetes has not heard from its kubelet. */
    public boolean isSilent() {
        return node.map(Node::getStatus).isEmpty() || hasReadiness("Unknown");
    }

    public boolean isReady() {
        return hasReadiness("True");
    }

    public Optional<NodeCondition> readiness() {
        return node.map(Node::getStatus).stream().flatMap(status -> status.getConditions().stream())
                .filter(condition -> "Ready".equals(condition.getType())).findFirst();
    }

    public List<Taint> taints() {
        return node.map(Node::getSpec).map(spec -> spec.getTaints()).orElse(List.of());
    }

    /** The taint {@link #OUT_OF_SERVICE}, if the node is not ready either. */
    public Optional<Taint> outOfService() {
        return taints().stream().filter(taint -> OUT_OF_SERVICE.equals(taint.getKey()) && !isReady()).findFirst();
    }

    /** The CSI volumes that its kubelet last reported as mounted. */
    public List<CsiVolume> volumesInUse() {
        return node.map(Node::getStatus).stream().flatMap(status -> status.getVolumesInUse().stream())
                .flatMap(name -> CsiVolume.parse(name).stream()).toList();
    }

    /** The CSI volumes that Kubernetes has attached to it, and has not begun to detach. */
    public List<CsiVolume> volumesAttached() {
        return node.map(Node::getStatus).stream().flatMap(status -> status.getVolumesAttached().stream())
                .flatMap(volume -> CsiVolume.parse(volume.getName()).stream()).toList();
    }

    /** A volume as this node's status names it. */
    public CsiVolume entryOf(CsiVolume volume) {
        return Stream.concat(volumesInUse().stream(), volumesAttached().stream()).filter(volume::isListedAs).findFirst()
                .orElse(volume);
    }

    private boolean hasReadiness(String status) {
        return readiness().filter(condition -> status.equals(condition.getStatus())).isPresent();
    }
}
