package dev.highlander.controlplane.controllers.endpoint;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Owners;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors the manually managed Endpoints of Services without a selector into EndpointSlices, which are all that
 * consumers read.
 *
 * <p>Skips Endpoints labelled {@code endpointslice.kubernetes.io/skip-mirror=true}, whose author also writes the
 * slices.
 */
public final class EndpointSliceMirroring implements ControlLoop {
    private static final String MANAGER = "endpointslicemirroring-controller.k8s.io";
    private static final String SKIP = "endpointslice.kubernetes.io/skip-mirror";
    private static final String APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
    /** How many addresses of a subset are copied, as in Kubernetes. */
    private static final int MOST_ADDRESSES = 1000;

    private final Informer<Service> services;
    private final Informer<Endpoints> endpoints;
    private final SliceWriter slices;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public EndpointSliceMirroring(ClusterView view) {
        this.services = view.all(Service.class);
        this.endpoints = view.all(Endpoints.class);
        this.slices = new SliceWriter(view, MANAGER, "endpoint-slice-mirroring-controller");
        this.controller = Controller.named("endpoint-mirroring").reconciler(this::reconcile).time(view.time()).build();
        services.feed(service -> List.of(NamespacedName.of(service)), controller::enqueue);
        endpoints.feed(object -> List.of(NamespacedName.of(object)), controller::enqueue);
        view.all(EndpointSlice.class).feed(slices::serviceOf, controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private Outcome reconcile(NamespacedName name) {
        Service service = services.get(name.toString());
        Endpoints written = endpoints.get(name.toString());
        if (!slices.upToDate(name)) {
            return Outcome.done();
        }
        List<EndpointSlice> found = slices.of(name);
        if (written != null && isCopied(service, written)) {
            slices.apply(name, written, SlicePlan.of(byShape(written), found, template(written), null, false));
        } else if (!found.isEmpty()) {
            slices.delete(name, found);
        }
        return Outcome.done();
    }

    private static boolean isCopied(@Nullable Service service, Endpoints written) {
        return service != null && !ServicePods.selects(service)
                && requireNonNullElse(service.getSpec().getSelector(), Map.of()).isEmpty()
                && written.getMetadata().getDeletionTimestamp() == null
                && !"true".equals(requireNonNullElse(written.getMetadata().getLabels(), Map.of()).get(SKIP))
                && !EndpointsController.isLock(written);
    }

    private static Map<SliceShape, List<Endpoint>> byShape(Endpoints written) {
        Map<SliceShape, List<Endpoint>> byShape = new LinkedHashMap<>();
        for (EndpointSubset subset : requireNonNullElse(written.getSubsets(), List.<EndpointSubset>of())) {
            List<EndpointPort> ports = new ArrayList<>();
            subset.getPorts().forEach(port -> ports.add(new EndpointPortBuilder()
                    .withName(requireNonNullElse(port.getName(), "")).withPort(port.getPort())
                    .withProtocol(port.getProtocol()).withAppProtocol(port.getAppProtocol()).build()));
            int left = MOST_ADDRESSES;
            for (boolean ready : new boolean[]{true, false}) {
                for (EndpointAddress one : ready ? subset.getAddresses() : subset.getNotReadyAddresses()) {
                    if (left-- > 0) {
                        String type = one.getIp().indexOf(':') < 0 ? SliceShape.IPV4 : SliceShape.IPV6;
                        byShape.computeIfAbsent(new SliceShape(type, ports), _ -> new ArrayList<>())
                                .add(endpoint(one, ready));
                    }
                }
            }
        }
        return byShape;
    }

    private static Endpoint endpoint(EndpointAddress address, boolean ready) {
        return new EndpointBuilder().withAddresses(address.getIp()).withNewConditions().withReady(ready).endConditions()
                .withHostname(address.getHostname()).withNodeName(address.getNodeName())
                .withTargetRef(address.getTargetRef()).build();
    }

    private static ObjectMeta template(Endpoints written) {
        Map<String, String> labels = new HashMap<>(
                requireNonNullElse(written.getMetadata().getLabels(), Map.<String, String>of()));
        labels.put(SliceWriter.SERVICE, written.getMetadata().getName());
        labels.put(SliceWriter.MANAGER, MANAGER);
        Map<String, String> annotations = new HashMap<>(
                requireNonNullElse(written.getMetadata().getAnnotations(), Map.<String, String>of()));
        annotations.remove(APPLIED);
        return new ObjectMetaBuilder().withNamespace(written.getMetadata().getNamespace())
                .withGenerateName(written.getMetadata().getName() + "-").withLabels(labels)
                .withAnnotations(annotations).withOwnerReferences(Owners.controlling(written)).build();
    }
}
