package dev.highlander.controlplane.controllers.defaults;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maintains the Service {@code default/kubernetes} and its endpoints, through which pods reach the API server. */
public final class ApiServiceController implements ControlLoop {
    private static final String NAMESPACE = "default";
    private static final String NAME = "kubernetes";
    private static final String KEY = NAMESPACE + "/" + NAME;
    private static final String HTTPS = "https";

    private final ClusterView view;
    private final Place place;
    private final Controller<String> controller;

    /**
     * The API server's endpoint.
     *
     * @param node the node that it runs on; empty if none
     * @param address an IPv4 address
     * @param service the Service's cluster IP, by convention the first of the range
     */
    public record Place(String node, String address, int port, String service) {}

    /** Creates the controller without starting it. */
    public ApiServiceController(ClusterView view, Place place) {
        this.view = view;
        this.place = place;
        this.controller = Controller.named("api-service").reconciler(this::reconcile).time(view.time()).build();
        view.all(Service.class).feed(ApiServiceController::own, controller::enqueue);
        view.all(Endpoints.class).feed(ApiServiceController::own, controller::enqueue);
        view.all(EndpointSlice.class).feed(ApiServiceController::own, controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
        controller.enqueue(KEY);
    }

    @Override
    public void close() {
        controller.close();
    }

    /** Creates the Service without its endpoints, unless it exists. */
    public static void createService(KubernetesClient client, Place place) {
        client.resource(service(place)).createOr(_ -> null);
    }

    private static List<String> own(HasMetadata object) {
        return NAME.equals(object.getMetadata().getName()) && NAMESPACE.equals(object.getMetadata().getNamespace())
                ? List.of(KEY)
                : List.of();
    }

    private Outcome reconcile(String key) {
        if (view.all(Service.class).get(key) == null) {
            createService(view.client(), place);
        }
        Endpoints endpoints = view.all(Endpoints.class).get(key);
        if (endpoints == null || !endpoints.getSubsets().equals(endpoints().getSubsets())) {
            write(endpoints, endpoints());
        }
        EndpointSlice slice = view.all(EndpointSlice.class).get(key);
        if (slice == null || !slice.getEndpoints().equals(slice().getEndpoints())
                || !slice.getPorts().equals(slice().getPorts())) {
            write(slice, slice());
        }
        return Outcome.done();
    }

    private void write(@Nullable HasMetadata found, HasMetadata wanted) {
        if (found == null) {
            view.client().resource(wanted).create();
        } else {
            wanted.getMetadata().setResourceVersion(found.getMetadata().getResourceVersion());
            view.client().resource(wanted).update();
        }
    }

    private static Service service(Place place) {
        return new ServiceBuilder().withNewMetadata().withNamespace(NAMESPACE).withName(NAME)
                .addToLabels("component", "apiserver").addToLabels("provider", NAME).endMetadata()
                .withNewSpec().withClusterIP(place.service).addNewPort().withName(HTTPS).withPort(443)
                .withTargetPort(new IntOrString(place.port)).withProtocol("TCP").endPort().endSpec().build();
    }

    /** Builds the Endpoints, with mirroring disabled because this controller writes the EndpointSlice itself. */
    private Endpoints endpoints() {
        return new EndpointsBuilder().withNewMetadata().withNamespace(NAMESPACE).withName(NAME)
                .addToLabels("endpointslice.kubernetes.io/skip-mirror", "true").endMetadata()
                .addNewSubset().addNewAddress().withIp(place.address)
                .withNodeName(place.node.isEmpty() ? null : place.node).endAddress()
                .addNewPort().withName(HTTPS).withPort(place.port).withProtocol("TCP").endPort().endSubset().build();
    }

    private EndpointSlice slice() {
        return new EndpointSliceBuilder().withNewMetadata().withNamespace(NAMESPACE).withName(NAME)
                .addToLabels("kubernetes.io/service-name", NAME).endMetadata().withAddressType("IPv4")
                .addNewEndpoint().withAddresses(place.address).withNodeName(place.node.isEmpty() ? null : place.node)
                .withNewConditions()
                .withReady(true).endConditions().endEndpoint()
                .addNewPort().withName(HTTPS).withPort(place.port).withProtocol("TCP").endPort().build();
    }
}
