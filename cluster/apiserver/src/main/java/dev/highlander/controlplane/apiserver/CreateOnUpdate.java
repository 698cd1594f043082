package dev.highlander.controlplane.apiserver;

import dev.highlander.controlplane.apiserver.access.Attributes;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
/** Requires {@code create} for an update or apply that creates its object. */
record CreateOnUpdate(Authorizer authorizer) implements AdmissionStep {
    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        if (request.operation() == AdmissionRequest.Operation.CREATE && request.namedInUrl()
                && request.subresource().isEmpty()) {
            String namespace = request.isAbout("", "namespaces") ? request.name() : request.namespace();
            authorizer.require(request.user(), new Attributes("create", request.kind().group(), request.kind().plural(),
                    "", namespace, request.name(), ""));
        }
    }
}
