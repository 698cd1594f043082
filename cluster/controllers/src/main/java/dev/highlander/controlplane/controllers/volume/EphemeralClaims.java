package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Owners;
import dev.highlander.controlplane.controllers.owned.PodStates;
import dev.highlander.controlplane.controllers.owned.PodWriter;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimTemplate;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Map;

/** Creates the PVCs of pods' generic ephemeral volumes. Each is owned by its pod, and so deleted with it. */
public final class EphemeralClaims implements ControlLoop {
    private final KubernetesClient client;
    private final Informer<Pod> pods;
    private final Informer<PersistentVolumeClaim> claims;
    private final Events events;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public EphemeralClaims(ClusterView view) {
        this.client = view.client();
        this.pods = view.all(Pod.class);
        this.claims = view.all(PersistentVolumeClaim.class);
        this.events = view.events("ephemeral_volume");
        this.controller = Controller.named("ephemeral-claims").reconciler(this::reconcile).workers(4)
                .time(view.time()).build();
        pods.feed(pod -> describesClaims(pod) ? List.of(NamespacedName.of(pod)) : List.of(), controller::enqueue);
        claims.feed(claim -> Owners.nameOf("Pod", claim), controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private static boolean describesClaims(Pod pod) {
        return PodStates.active(pod) && volumes(pod).stream().anyMatch(volume -> volume.getEphemeral() != null);
    }

    private static List<Volume> volumes(Pod pod) {
        return requireNonNullElse(pod.getSpec().getVolumes(), List.of());
    }

    private Outcome reconcile(NamespacedName name) {
        Pod pod = pods.get(name.toString());
        if (pod == null || !describesClaims(pod)) {
            return Outcome.done();
        }
        for (Volume volume : volumes(pod)) {
            if (volume.getEphemeral() != null) {
                make(pod, name.name() + "-" + volume.getName(), volume.getEphemeral().getVolumeClaimTemplate());
            }
        }
        return Outcome.done();
    }

    private void make(Pod pod, String name, PersistentVolumeClaimTemplate template) {
        PersistentVolumeClaim known = claims.get(NamespacedName.of(pod.getMetadata().getNamespace(), name).toString());
        if (known != null) {
            if (!Owners.controls(pod, known)) {
                events.warning(pod, "FailedBinding", "PVC " + pod.getMetadata().getNamespace() + "/" + name
                        + " was not created for pod " + NamespacedName.of(pod) + " (pod is not the owner)");
            }
            return;
        }
        ObjectMeta given = requireNonNullElse(template.getMetadata(), new ObjectMeta());
        PersistentVolumeClaim claim = new PersistentVolumeClaimBuilder().withNewMetadata()
                .withNamespace(pod.getMetadata().getNamespace()).withName(name)
                .withLabels(requireNonNullElse(given.getLabels(), Map.of()))
                .withAnnotations(requireNonNullElse(given.getAnnotations(), Map.of()))
                .withOwnerReferences(Owners.controlling(pod)).endMetadata()
                .withSpec(template.getSpec()).build();
        try {
            client.resource(claim).create();
        } catch (KubernetesClientException e) {
            // Ignore an existing claim (409) and a terminating namespace.
            if (e.getCode() != 409 && !PodWriter.isLeaving(e)) {
                events.warning(pod, "FailedBinding", "ephemeral volume: create PVC " + name + ": "
                        + PodWriter.reason(e));
                throw e;
            }
        }
    }
}
