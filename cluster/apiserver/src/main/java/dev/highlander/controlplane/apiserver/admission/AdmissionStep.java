package dev.highlander.controlplane.apiserver.admission;

import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
/** An admission plugin. It must be stateless, and cheap for requests that it does not apply to. */
public interface AdmissionStep {
    /**
     * Accepts or rejects an update as it was sent, before the fields that it cannot change are reset.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException to reject the request
     */
    default void validateAsSent(AdmissionRequest request, ClusterReader cluster) {}

    /**
     * Mutates or rejects the object before it is validated.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException to reject the request
     */
    default void mutate(AdmissionRequest request, ClusterReader cluster) {}

    /**
     * Accepts or rejects the object after it has been validated.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException to reject the request
     */
    default void validate(AdmissionRequest request, ClusterReader cluster) {}
}
