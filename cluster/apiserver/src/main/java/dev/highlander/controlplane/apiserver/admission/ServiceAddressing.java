package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.internal.allocation.AddressClaims;
import dev.highlander.controlplane.apiserver.internal.allocation.Allocations;
import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Chooses cluster IPs and node ports among those that are free now. {@link AddressClaims} decides between concurrent requests.
 */
public final class ServiceAddressing implements AdmissionStep {
    private final ServiceAddresses addresses;
    private final RandomGenerator random;

    public ServiceAddressing(ServiceAddresses addresses, RandomGenerator random) {
        this.addresses = addresses;
        this.random = random;
    }

    @Override
    public void mutate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode service = request.object();
        if (service == null || request.operation() == Operation.DELETE || !request.isAbout("", "services")) {
            return;
        }
        if (request.old() != null) {
            ServiceAddresses.keep(service, request.old());
        }
        Problems problems = new Problems();
        addresses.checkRange(service, request.old(), problems);
        assign(service, request, cluster, problems);
        if (!problems.isEmpty()) {
            throw ApiStatus.invalid("", "Service", request.name(), problems.all());
        }
    }

    private void assign(ObjectNode service, AdmissionRequest request, ClusterReader cluster, Problems problems) {
        Set<String> taken = Allocations.takenByOthers(request.namespace() + "/" + request.name(), cluster);
        if (request.old() != null) {
            // A Service keeps what it has, even a duplicate.
            taken.removeAll(Allocations.of(request.old()).values());
        }
        // As in Kubernetes, a dry run checks node ports for conflicts, but not cluster IPs.
        addresses.assign(service, address -> !request.dryRun() && taken.contains(address),
                port -> taken.contains(port.toString()), random::nextInt, problems);
    }
}
