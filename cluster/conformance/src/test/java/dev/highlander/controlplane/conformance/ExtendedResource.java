package dev.highlander.controlplane.conformance;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;

/**
 * An extended resource that one node advertises during a test, so that no other test competes for it.
 *
 * @param name such as {@code conformance.test/dongle}
 */
record ExtendedResource(KubernetesClient client, String node, String name) {
    /** Advertises this amount on the node. */
    void offer(int amount) {
        Quantity quantity = new Quantity(Integer.toString(amount));
        RetryingEdits.statusEdited(client.nodes().withName(node), found -> new NodeBuilder(found).editStatus()
                .addToCapacity(name, quantity).addToAllocatable(name, quantity).endStatus().build());
    }

    /** Removes the resource from the node. */
    void withdraw() {
        RetryingEdits.statusEdited(client.nodes().withName(node), found -> new NodeBuilder(found).editStatus()
                .removeFromCapacity(name).removeFromAllocatable(name).endStatus().build());
    }

    /** The resource requirements for this amount. */
    ResourceRequirements asked(int amount) {
        Quantity quantity = new Quantity(Integer.toString(amount));
        return new ResourceRequirementsBuilder().addToRequests(name, quantity).addToLimits(name, quantity).build();
    }

    /** Makes the pod's container request this amount. */
    PodBuilder ask(PodBuilder pod, int amount) {
        return pod.editSpec().editFirstContainer().withResources(asked(amount)).endContainer().endSpec();
    }
}
