package dev.highlander.controlplane.controllers.endpoint;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.loop.Refusals;
import dev.highlander.controlplane.controllers.owned.Pace;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maintains an {@code Endpoints} object for each Service with a selector.
 *
 * <p>The Endpoints of a Service without a selector are left unchanged, but are deleted with the Service.
 */
public final class EndpointsController implements ControlLoop {
    private static final String OVER_CAPACITY = "endpoints.kubernetes.io/over-capacity";
    private static final Duration CLEARING = Duration.ofSeconds(10);
    private static final String LOCK = "control-plane.alpha.kubernetes.io/leader";

    private final ClusterView view;
    private final Informer<Service> services;
    private final Informer<Endpoints> endpoints;
    private final TriggerTimeTracker changes = new TriggerTimeTracker();
    private final Pace pace;
    /** Services that have existed, so that Endpoints created before their Service are not mistaken for leftovers. */
    private final Set<NamespacedName> known = ConcurrentHashMap.newKeySet();
    /** When each deleted Service was first found missing. */
    private final Map<NamespacedName, Long> gone = new ConcurrentHashMap<>();
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public EndpointsController(ClusterView view) {
        this.view = view;
        this.services = view.all(Service.class);
        this.endpoints = view.all(Endpoints.class);
        this.pace = new Pace(view.time());
        this.controller = Controller.named("endpoints").reconciler(this::reconcile).workers(2).time(view.time())
                .build();
        services.feed(service -> List.of(NamespacedName.of(service)), (NamespacedName service) -> {
            known.add(service);
            controller.enqueue(service);
        });
        endpoints.feed(object -> List.of(NamespacedName.of(object)), controller::enqueue);
        view.all(Pod.class).feed(pod -> ServicePods.servicesOf(pod, view), controller::enqueue);
    }

    /** Starts the controller. As in Kubernetes, Endpoints without a Service at startup are deleted as leftovers. */
    @Override
    public void start() {
        endpoints.list().stream().filter(object -> !isLock(object)).map(NamespacedName::of).forEach(known::add);
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    /** Whether the Endpoints are a legacy leader election lock, which has no Service. */
    static boolean isLock(Endpoints object) {
        return object.getMetadata().getAnnotations() != null
                && object.getMetadata().getAnnotations().containsKey(LOCK);
    }

    private Outcome reconcile(NamespacedName name) {
        Service service = services.get(name.toString());
        Endpoints found = endpoints.get(name.toString());
        if (service == null) {
            return known.contains(name) ? clear(name, found) : Outcome.done();
        }
        gone.remove(name);
        if (!ServicePods.selects(service) || service.getMetadata().getDeletionTimestamp() != null) {
            return Outcome.done();
        }
        Duration rest = pace.rest(name);
        if (rest != null) {
            return Outcome.again(rest);
        }
        List<Pod> pods = ServicePods.of(service, view);
        Subsets.Limited subsets = Subsets.of(service, pods);
        Map<String, String> labels = labels(service);
        if (found == null || !subsets.all().equals(found.getSubsets())
                || !labels.equals(requireNonNullElse(found.getMetadata().getLabels(), Map.of()))) {
            write(found, wanted(service, found, labels, subsets, changes.ofNext(service, pods)));
            pace.looked(name, pods.size());
        }
        changes.settled(name, pods);
        return Outcome.done();
    }

    /** Deletes a deleted Service's Endpoints, and keeps checking for a while in case the cache lags. */
    private Outcome clear(NamespacedName service, @Nullable Endpoints remains) {
        changes.forget(service);
        pace.forget(service);
        if (remains != null) {
            delete(remains);
        }
        Duration since = view.time().since(gone.computeIfAbsent(service, _ -> view.time().nanos()));
        if (since.compareTo(CLEARING) < 0) {
            return Outcome.again(CLEARING.minus(since));
        }
        gone.remove(service);
        known.remove(service);
        return Outcome.done();
    }

    private void delete(Endpoints remains) {
        try {
            view.client().raw("/api/v1/namespaces/" + remains.getMetadata().getNamespace() + "/endpoints/"
                    + remains.getMetadata().getName(), "DELETE",
                    new DeleteOptionsBuilder().withNewPreconditions()
                            .withUid(remains.getMetadata().getUid()).endPreconditions().build());
        } catch (KubernetesClientException e) {
            // Already deleted or recreated.
            if (e.getCode() != 404 && e.getCode() != 409) {
                throw e;
            }
        }
    }

    private static Map<String, String> labels(Service service) {
        Map<String, String> labels = new HashMap<>(
                requireNonNullElse(service.getMetadata().getLabels(), Map.<String, String>of()));
        labels.remove(ServicePods.HEADLESS);
        if (ServicePods.headless(service)) {
            labels.put(ServicePods.HEADLESS, "");
        }
        return labels;
    }

    private static Endpoints wanted(Service service, @Nullable Endpoints found, Map<String, String> labels,
            Subsets.Limited subsets, @Nullable String changed) {
        Map<String, String> annotations = new HashMap<>();
        if (found != null && found.getMetadata().getAnnotations() != null) {
            annotations.putAll(found.getMetadata().getAnnotations());
        }
        annotations.remove(TriggerTimeTracker.ANNOTATION);
        annotations.remove(OVER_CAPACITY);
        if (changed != null) {
            annotations.put(TriggerTimeTracker.ANNOTATION, changed);
        }
        if (subsets.truncated()) {
            annotations.put(OVER_CAPACITY, "truncated");
        }
        EndpointsBuilder builder = found == null
                ? new EndpointsBuilder().withNewMetadata().withNamespace(service.getMetadata().getNamespace())
                        .withName(service.getMetadata().getName()).endMetadata()
                : new EndpointsBuilder(found);
        return builder.editMetadata().withLabels(labels).withAnnotations(annotations).endMetadata()
                .withSubsets(subsets.all()).build();
    }

    private void write(@Nullable Endpoints found, Endpoints wanted) {
        var resource = view.client().endpoints().inNamespace(wanted.getMetadata().getNamespace()).resource(wanted);
        try {
            if (found == null) {
                resource.create();
            } else {
                resource.update();
            }
        } catch (KubernetesClientException e) {
            if (!Refusals.isLeaving(e)) {
                Refusals.tell(view.events("endpoint-controller"), wanted,
                        found == null ? "FailedToCreateEndpoint" : "FailedToUpdateEndpoint",
                        "Failed to write the endpoints of service " + NamespacedName.of(wanted), e);
                throw e;
            }
        }
    }
}
