package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Removes the protection finalizers from deleted PVCs and PVs once they are unused: a claim when no scheduled pod uses
 * it, and a volume when it is not bound.
 *
 * <p>The API server adds these finalizers on creation.
 */
public final class ProtectionController implements ControlLoop {
    private static final String OF_CLAIMS = "kubernetes.io/pvc-protection";
    private static final String OF_VOLUMES = "kubernetes.io/pv-protection";

    private final KubernetesClient client;
    private final Informer<PersistentVolumeClaim> claims;
    private final Informer<PersistentVolume> volumes;
    private final Informer<Pod> pods;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public ProtectionController(ClusterView view) {
        this.client = view.client();
        this.claims = view.all(PersistentVolumeClaim.class);
        this.volumes = view.all(PersistentVolume.class);
        this.pods = view.all(Pod.class);
        // One key type serves both kinds, because only claims have a namespace.
        this.controller = Controller.named("volume-protection").reconciler(this::reconcile).workers(4)
                .time(view.time()).build();
        claims.feed(ProtectionController::ifLeaving, controller::enqueue);
        volumes.feed(ProtectionController::ifLeaving, controller::enqueue);
        pods.feed(this::leavingClaims, controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private static List<NamespacedName> ifLeaving(HasMetadata object) {
        return object.getMetadata().getDeletionTimestamp() == null ? List.of() : List.of(NamespacedName.of(object));
    }

    private List<NamespacedName> leavingClaims(Pod pod) {
        return ClusterView.claimsOf(pod).stream().filter(name -> {
            PersistentVolumeClaim claim = claims.get(name.toString());
            return claim != null && claim.getMetadata().getDeletionTimestamp() != null;
        }).toList();
    }

    private Outcome reconcile(NamespacedName name) {
        if (name.namespace().isEmpty()) {
            PersistentVolume volume = volumes.get(name.name());
            if (volume != null && isHeld(volume, OF_VOLUMES) && !Binding.phase(volume).equals("Bound")) {
                removeFinalizer(volume, OF_VOLUMES);
            }
            return Outcome.done();
        }
        PersistentVolumeClaim claim = claims.get(name.toString());
        if (claim != null && isHeld(claim, OF_CLAIMS) && !isUsed(name, claim)) {
            removeFinalizer(claim, OF_CLAIMS);
        }
        return Outcome.done();
    }

    /**
     * Whether a scheduled pod uses the claim. Pods scheduled after its deletion never start, so the cache need only
     * have reached that point.
     */
    private boolean isUsed(NamespacedName name, PersistentVolumeClaim claim) {
        if (isUsed(name, pods.byIndex(ClusterView.BY_CLAIM, name.toString()))) {
            return true;
        }
        boolean complete = revision(pods.revision()) >= revision(claim.getMetadata().getResourceVersion());
        return !complete && isUsed(name, client.pods().inNamespace(name.namespace()).list().getItems());
    }

    private static boolean isUsed(NamespacedName name, Collection<Pod> pods) {
        return pods.stream().anyMatch(pod -> !requireNonNullElse(pod.getSpec().getNodeName(), "").isEmpty()
                && ClusterView.claimsOf(pod).contains(name));
    }

    private static long revision(@Nullable String text) {
        return text == null ? 0 : Long.parseLong(text);
    }

    private static boolean isHeld(HasMetadata object, String finalizer) {
        return object.getMetadata().getDeletionTimestamp() != null
                && requireNonNullElse(object.getMetadata().getFinalizers(), List.<String>of()).contains(finalizer);
    }

    private void removeFinalizer(HasMetadata object, String finalizer) {
        try {
            client.resource(object).patch(PatchContext.of(PatchType.STRATEGIC_MERGE),
                    Serialization.asJson(Map.of("metadata", Map.of("uid", object.getMetadata().getUid(),
                            "$deleteFromPrimitiveList/finalizers", List.of(finalizer)))));
        } catch (KubernetesClientException e) {
            // Already deleted or recreated.
            if (e.getCode() != 404 && e.getCode() != 409) {
                throw e;
            }
        }
    }
}
