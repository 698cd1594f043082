package dev.highlander.controlplane.conformance;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;

/**
 * Something that one node offers for the time of a test, so that the test owns all there is of it.
 *
 * @param name such as {@code conformance.test/dongle}
 */
record ExtendedResource(KubernetesClient client, String node, String name) {
    /** Has the node offer so much. */
    void offer(int amount) {
        Quantity quantity = new Quantity(Integer.toString(amount));
        Patience.statusEdited(client.nodes().withName(node), found -> new NodeBuilder(found).editStatus()
                .addToCapacity(name, quantity).addToAllocatable(name, quantity).endStatus().build());
    }

    /** Has the node offer it no more. */
    void withdraw() {
        Patience.statusEdited(client.nodes().withName(node), found -> new NodeBuilder(found).editStatus()
                .removeFromCapacity(name).removeFromAllocatable(name).endStatus().build());
    }

    /** What a container says that needs so much. */
    ResourceRequirements asked(int amount) {
        Quantity quantity = new Quantity(Integer.toString(amount));
        return new ResourceRequirementsBuilder().addToRequests(name, quantity).addToLimits(name, quantity).build();
    }

    /** Has a pod's container ask for so much. */
    PodBuilder ask(PodBuilder pod, int amount) {
        return pod.editSpec().editFirstContainer().withResources(asked(amount)).endContainer().endSpec();
    }
}
