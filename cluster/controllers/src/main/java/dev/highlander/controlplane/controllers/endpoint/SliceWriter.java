package dev.highlander.controlplane.controllers.endpoint;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.Refusals;
import dev.highlander.reconcile.Expectations;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes the EndpointSlices that one controller manages. It tracks expectations, because a stale cache would
 * cause duplicate slices.
 */
final class SliceWriter {
    /** The label that names a slice's Service. */
    static final String SERVICE = "kubernetes.io/service-name";
    /** The label that names a slice's controller. */
    static final String MANAGER = "endpointslice.kubernetes.io/managed-by";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ClusterView view;
    private final String manager;
    private final String component;
    private final Informer<EndpointSlice> slices;
    private final Expectations<NamespacedName> expectations;

    /**
     * Creates a writer.
     *
     * @param manager the value of the {@link #MANAGER} label
     * @param component the source of failure events
     */
    SliceWriter(ClusterView view, String manager, String component) {
        this.view = view;
        this.manager = manager;
        this.component = component;
        this.slices = view.all(EndpointSlice.class);
        this.expectations = new Expectations<>(name -> slices.get(name.toString()), slices::revision, view.time(),
                TIMEOUT);
    }

    /** Returns the slice's Service, or nothing if another controller manages the slice. */
    List<NamespacedName> serviceOf(EndpointSlice slice) {
        Map<String, String> labels = requireNonNullElse(slice.getMetadata().getLabels(), Map.of());
        String service = labels.get(SERVICE);
        return service == null || service.isEmpty() || !manager.equals(labels.get(MANAGER))
                ? List.of()
                : List.of(NamespacedName.of(slice.getMetadata().getNamespace(), service));
    }

    /** Whether the cache reflects all writes for a Service. If not, a watch event will follow. */
    boolean upToDate(NamespacedName service) {
        return expectations.met(service);
    }

    /** Returns the Service's slices that this controller manages. */
    List<EndpointSlice> of(NamespacedName service) {
        return view.inNamespace(EndpointSlice.class, service.namespace()).stream()
                .filter(slice -> serviceOf(slice).contains(service)).toList();
    }

    /**
     * Applies a plan, with deletions last so that no endpoint is briefly missing.
     *
     * @param owner the object on which failures are recorded
     */
    void apply(NamespacedName service, HasMetadata owner, SlicePlan plan) {
        var resource = view.client().discovery().v1().endpointSlices().inNamespace(service.namespace());
        try {
            for (EndpointSlice slice : plan.created()) {
                expectations.written(service, resource.resource(slice).create());
            }
            for (EndpointSlice slice : plan.updated()) {
                expectations.written(service, resource.resource(slice).update());
            }
        } catch (KubernetesClientException e) {
            if (!Refusals.isLeaving(e)) {
                Refusals.tell(view.events(component), owner, "FailedToUpdateEndpointSlices",
                        "Error updating Endpoint Slices for Service " + service, e);
                throw e;
            }
        }
        delete(service, plan.deleted());
    }

    /** Deletes slices, ignoring those that are already gone. */
    void delete(NamespacedName service, List<EndpointSlice> doomed) {
        for (EndpointSlice slice : doomed) {
            try {
                view.client().raw("/apis/discovery.k8s.io/v1/namespaces/" + service.namespace() + "/endpointslices/"
                        + slice.getMetadata().getName(), "DELETE",
                        new DeleteOptionsBuilder().withNewPreconditions()
                                .withUid(slice.getMetadata().getUid()).endPreconditions().build());
                expectations.deleted(service, slice);
            } catch (KubernetesClientException e) {
                if (e.getCode() != 404 && e.getCode() != 409) {
                    throw e;
                }
            }
        }
    }

    /** Forgets a service that is gone. */
    void forget(NamespacedName service) {
        expectations.forget(service);
    }
}
