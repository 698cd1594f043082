package dev.highlander.controlplane.controllers.endpoint;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Owners;
import dev.highlander.controlplane.controllers.owned.Pace;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maintains the EndpointSlices of each Service with a selector. The Service owns them, so they are garbage collected
 * with it.
 */
public final class EndpointSliceController implements ControlLoop {
    private static final String MANAGER = "endpointslice-controller.k8s.io";
    private static final Duration UNKNOWN_NODE_RETRY = Duration.ofSeconds(1);

    private final ClusterView view;
    private final Informer<Service> services;
    private final SliceWriter slices;
    private final TriggerTimeTracker changes = new TriggerTimeTracker();
    private final Pace pace;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public EndpointSliceController(ClusterView view) {
        this.view = view;
        this.services = view.all(Service.class);
        this.slices = new SliceWriter(view, MANAGER, "endpoint-slice-controller");
        this.pace = new Pace(view.time());
        this.controller = Controller.named("endpoint-slices").reconciler(this::reconcile).workers(2).time(view.time())
                .build();
        view.all(Node.class);
        services.feed(service -> List.of(NamespacedName.of(service)), controller::enqueue);
        view.all(EndpointSlice.class).feed(slices::serviceOf, controller::enqueue);
        view.all(Pod.class).feed(pod -> ServicePods.servicesOf(pod, view), controller::enqueue);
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
        if (service == null) {
            // The garbage collector deletes the slices.
            changes.forget(name);
            pace.forget(name);
            slices.forget(name);
            return Outcome.done();
        }
        if (!ServicePods.selects(service) || service.getMetadata().getDeletionTimestamp() != null
                || !slices.upToDate(name)) {
            return Outcome.done();
        }
        Duration rest = pace.rest(name);
        if (rest != null) {
            return Outcome.again(rest);
        }
        List<Pod> pods = ServicePods.of(service, view);
        SliceEndpoints wanted = SliceEndpoints.of(service, pods, view);
        SlicePlan plan = SlicePlan.of(wanted.byShape(), slices.of(name), template(service),
                changes.ofNext(service, pods),
                true);
        slices.apply(name, service, plan);
        changes.settled(name, pods);
        // Estimate the cost for throttling: one write holds at most one slice's endpoints.
        int written = Math.min(pods.size(), SlicePlan.MOST_ENDPOINTS) * (plan.created().size() + plan.updated().size());
        if (written > 0) {
            pace.looked(name, written);
        }
        return wanted.nodeUnknown() ? Outcome.again(UNKNOWN_NODE_RETRY) : Outcome.done();
    }

    /** Returns the metadata template for a Service's slices: labels and owner reference. */
    private static ObjectMeta template(Service service) {
        Map<String, String> labels = new HashMap<>(
                requireNonNullElse(service.getMetadata().getLabels(), Map.<String, String>of()));
        labels.remove(ServicePods.HEADLESS);
        if (ServicePods.headless(service)) {
            labels.put(ServicePods.HEADLESS, "");
        }
        labels.put(SliceWriter.SERVICE, service.getMetadata().getName());
        labels.put(SliceWriter.MANAGER, MANAGER);
        return new ObjectMetaBuilder().withNamespace(service.getMetadata().getNamespace())
                .withGenerateName(service.getMetadata().getName() + "-").withLabels(labels)
                .withOwnerReferences(Owners.controlling(service)).build();
    }
}
