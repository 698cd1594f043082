package dev.highlander.controlplane.controllers.deployment;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Claims;
import dev.highlander.controlplane.controllers.owned.Owners;
import dev.highlander.controlplane.controllers.owned.PodStates;
import dev.highlander.controlplane.controllers.owned.PodWriter;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Expectations;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The Deployment controller: applies the decisions of {@link Rollout}.
 *
 * <p>Updates and deletes are conditional on the observed resourceVersion, and a reconciliation waits until the caches
 * reflect the previous one's writes.
 */
public final class DeploymentController implements ControlLoop {
    private static final int WORKERS = 8;
    /** Waits for the watch events of our own writes. The requeue is only a fallback in case they are lost. */
    private static final Outcome AWAIT_EVENTS = Outcome.again(PodWriter.PATIENCE);

    private final ClusterView view;
    private final KubernetesClient client;
    private final Events events;
    private final Informer<Deployment> deployments;
    private final Informer<ReplicaSet> sets;
    private final Claims claims;
    private final Expectations<NamespacedName> statuses;
    private final Expectations<NamespacedName> sizes;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public DeploymentController(ClusterView view) {
        this.view = view;
        this.client = view.client();
        this.events = view.events("deployment-controller");
        this.deployments = view.all(Deployment.class);
        this.sets = view.all(ReplicaSet.class);
        this.claims = new Claims(client);
        this.statuses = new Expectations<>(name -> deployments.get(name.toString()), deployments::revision, view.time(),
                PodWriter.PATIENCE);
        this.sizes = new Expectations<>(name -> sets.get(name.toString()), sets::revision, view.time(),
                PodWriter.PATIENCE);
        this.controller = Controller.named("deployment-controller").reconciler(this::reconcile).workers(WORKERS)
                .time(view.time()).build();
        deployments.feed(deployment -> List.of(NamespacedName.of(deployment)), controller::enqueue);
        sets.feed(Owners.concerned(view, Deployment.class, DeploymentController::selector), controller::enqueue);
        view.all(Pod.class).feed(this::awaitingItsEnd, controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private static LabelQuery selector(Deployment deployment) {
        return LabelQuery.of(deployment.getSpec().getSelector());
    }

    /** Returns the Recreate Deployment that is waiting for this pod to terminate, if any. */
    private List<NamespacedName> awaitingItsEnd(Pod pod) {
        for (NamespacedName name : Owners.nameOf("ReplicaSet", pod)) {
            ReplicaSet set = sets.get(name.toString());
            for (NamespacedName above : set == null || Sizes.wanted(set) > 0
                    ? List.<NamespacedName>of()
                    : Owners.nameOf("Deployment", set)) {
                Deployment deployment = deployments.get(above.toString());
                return deployment == null || Limits.of(deployment).rolling() ? List.of() : List.of(above);
            }
        }
        return List.of();
    }

    private Outcome reconcile(NamespacedName name) {
        Deployment deployment = deployments.get(name.toString());
        if (deployment == null) {
            statuses.forget(name);
            sizes.forget(name);
            return Outcome.done();
        }
        if (!statuses.met(name) || !sizes.met(name)) {
            return AWAIT_EVENTS;
        }
        List<ReplicaSet> own = claims.claim(deployment, selector(deployment),
                view.candidates(ReplicaSet.class, deployment));
        Rollout rollout = new Rollout(deployment, own, this::occupied, view.clock().instant());
        Rollout.Decision decision = rollout.decide();
        for (Write write : decision.writes()) {
            switch (write) {
                case Write.Create(ReplicaSet set) -> {
                    if (!create(name, rollout, set)) {
                        return AWAIT_EVENTS;
                    }
                }
                case Write.Change(ReplicaSet before, ReplicaSet after) -> change(name, deployment, before, after);
                case Write.Delete(ReplicaSet set) -> delete(name, set);
                case Write.Status status -> report(name, status);
            }
        }
        return decision.lookAgain() == null ? Outcome.done() : Outcome.again(decision.lookAgain());
    }

    private boolean occupied(ReplicaSet set) {
        return view.controlledBy(Pod.class, set).stream().anyMatch(pod -> !PodStates.ended(pod));
    }

    private void report(NamespacedName name, Write.Status status) {
        try {
            statuses.written(name, client.resource(status.deployment()).updateStatus());
        } catch (KubernetesClientException e) {
            // A deleted Deployment needs no status.
            if (e.getCode() != 404) {
                throw e;
            }
        }
    }

    /** Returns whether the ReplicaSet was created. If not, an event triggers the next reconciliation. */
    private boolean create(NamespacedName name, Rollout rollout, ReplicaSet set) {
        Deployment deployment = rollout.deployment();
        try {
            sizes.written(name, client.resource(set).create());
        } catch (KubernetesClientException e) {
            if (PodWriter.isLeaving(e)) {
                return false;
            }
            if (e.getCode() == 409) {
                return settle(name, rollout, set, e);
            }
            String message = "Failed to create new replica set \"" + set.getMetadata().getName() + "\": "
                    + PodWriter.reason(e);
            events.warning(deployment, "ReplicaSetCreateError", message);
            Write.Status refused = rollout.refused(message);
            if (refused != null) {
                report(name, refused);
            }
            throw e;
        }
        scaled(deployment, set, 0, Sizes.wanted(set));
        return true;
    }

    /** Handles a name conflict: either our own ReplicaSet is not cached yet, or there is a hash collision. */
    private boolean settle(NamespacedName name, Rollout rollout, ReplicaSet wanted,
            KubernetesClientException refusal) {
        ReplicaSet found = client.resource(wanted).get();
        if (found == null) {
            // Deleted meanwhile, so a retry may succeed.
            throw refusal;
        }
        if (Owners.controls(rollout.deployment(), found)
                && Templates.same(found.getSpec().getTemplate(), wanted.getSpec().getTemplate())) {
            sizes.written(name, found);
        } else {
            report(name, rollout.collided());
        }
        return false;
    }

    private void change(NamespacedName name, Deployment deployment, ReplicaSet before, ReplicaSet after) {
        Map<String, Object> metadata = new HashMap<>();
        metadata.put("uid", before.getMetadata().getUid());
        metadata.put("resourceVersion", before.getMetadata().getResourceVersion());
        Map<String, String> annotations = new HashMap<>(after.getMetadata().getAnnotations());
        annotations.entrySet().removeAll(Revisions.annotations(before).entrySet());
        if (!annotations.isEmpty()) {
            metadata.put("annotations", annotations);
        }
        Map<String, Object> spec = new HashMap<>();
        if (Sizes.wanted(before) != Sizes.wanted(after)) {
            spec.put("replicas", Sizes.wanted(after));
        }
        if (!Objects.equals(before.getSpec().getMinReadySeconds(), after.getSpec().getMinReadySeconds())) {
            spec.put("minReadySeconds", requireNonNullElse(after.getSpec().getMinReadySeconds(), 0));
        }
        sizes.written(name, client.resource(before).patch(PatchContext.of(PatchType.JSON_MERGE),
                Serialization.asJson(Map.of("metadata", metadata, "spec", spec))));
        scaled(deployment, before, Sizes.wanted(before), Sizes.wanted(after));
    }

    private void scaled(Deployment deployment, ReplicaSet set, int from, int to) {
        if (from != to) {
            events.normal(deployment, "ScalingReplicaSet", "Scaled " + (from < to ? "up" : "down") + " replica set "
                    + set.getMetadata().getName() + " from " + from + " to " + to);
        }
    }

    private void delete(NamespacedName name, ReplicaSet set) {
        try {
            client.raw("/apis/apps/v1/namespaces/" + set.getMetadata().getNamespace() + "/replicasets/"
                    + set.getMetadata().getName(), "DELETE",
                    new DeleteOptionsBuilder().withNewPreconditions().withUid(set.getMetadata().getUid())
                            .withResourceVersion(set.getMetadata().getResourceVersion()).endPreconditions().build());
            sizes.deleted(name, set);
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
        }
    }
}
