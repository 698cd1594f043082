package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.PodStates;
import dev.highlander.controlplane.controllers.owned.PodWriter;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Expectations;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The PersistentVolume controller: binds claims to volumes, requests dynamic provisioning, and reclaims released
 * volumes.
 */
public final class VolumeController implements ControlLoop {
    private static final int WORKERS = 4;
    private static final String COMPONENT = "persistentvolume-controller";
    private static final String NO_PROVISIONER = "kubernetes.io/no-provisioner";
    /** Waits for the watch events of our own writes. The requeue is only a fallback in case they are lost. */
    private static final Outcome AWAIT_EVENTS = Outcome.again(PodWriter.PATIENCE);

    private final ClusterView view;
    private final KubernetesClient client;
    private final Informer<PersistentVolumeClaim> claims;
    private final Informer<PersistentVolume> volumes;
    private final Informer<StorageClass> classes;
    private final Informer<Node> nodes;
    private final Events events;
    private final VolumeWrites writes;
    private final Expectations<Key> claimsSeen;
    private final Expectations<Key> volumesSeen;
    private final Controller<Key> controller;

    /** A work queue key: a claim or a volume. */
    private sealed interface Key {
        record Claim(NamespacedName name) implements Key {}

        record Volume(String name) implements Key {}
    }

    /** Creates the controller without starting it. */
    public VolumeController(ClusterView view) {
        this.view = view;
        this.client = view.client();
        this.claims = view.all(PersistentVolumeClaim.class);
        this.volumes = view.all(PersistentVolume.class);
        this.classes = view.all(StorageClass.class);
        this.nodes = view.all(Node.class);
        this.events = view.events(COMPONENT);
        this.writes = new VolumeWrites(client, view.clock());
        this.claimsSeen = new Expectations<>(name -> claims.get(name.toString()), claims::revision, view.time(),
                PodWriter.PATIENCE);
        this.volumesSeen = new Expectations<>(name -> volumes.get(name.toString()), volumes::revision, view.time(),
                PodWriter.PATIENCE);
        this.controller = Controller.named(COMPONENT).reconciler(this::reconcile).workers(WORKERS).time(view.time())
                .build();
        claims.feed(this::ofClaim, controller::enqueue);
        volumes.feed(this::ofVolume, controller::enqueue);
        classes.feed(_ -> waiting(), controller::enqueue);
        view.all(Pod.class).feed(this::ofPod, controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private List<Key> ofClaim(PersistentVolumeClaim claim) {
        NamespacedName name = NamespacedName.of(claim);
        List<Key> keys = new ArrayList<>(List.of(new Key.Claim(name)));
        volumes.byIndex(ClusterView.BY_CLAIM, name.toString())
                .forEach(volume -> keys.add(new Key.Volume(volume.getMetadata().getName())));
        return keys;
    }

    private List<Key> ofVolume(PersistentVolume volume) {
        List<Key> keys = new ArrayList<>(List.of(new Key.Volume(volume.getMetadata().getName())));
        ClusterView.claimOf(volume).forEach(claim -> keys.add(new Key.Claim(claim)));
        if (volume.getSpec().getClaimRef() == null) {
            keys.addAll(waiting());
        }
        return keys;
    }

    /** Returns the unbound claims of a scheduled pod, whose node is now known. */
    private List<Key> ofPod(Pod pod) {
        if (requireNonNullElse(pod.getSpec().getNodeName(), "").isEmpty()) {
            return List.of();
        }
        return ClusterView.claimsOf(pod).stream().filter(name -> {
            PersistentVolumeClaim claim = claims.get(name.toString());
            return claim != null && VolumeAnnotations.of(claim, VolumeAnnotations.BOUND) == null;
        }).<Key>map(Key.Claim::new).toList();
    }

    private List<Key> waiting() {
        return claims.list().stream().filter(claim -> VolumeAnnotations.of(claim, VolumeAnnotations.BOUND) == null)
                .<Key>map(claim -> new Key.Claim(NamespacedName.of(claim))).toList();
    }

    private Outcome reconcile(Key key) {
        if (!claimsSeen.met(key) || !volumesSeen.met(key)) {
            return AWAIT_EVENTS;
        }
        switch (key) {
            case Key.Claim(NamespacedName name) -> {
                PersistentVolumeClaim claim = claims.get(name.toString());
                if (claim != null) {
                    claim(key, claim);
                }
            }
            case Key.Volume(String name) -> {
                PersistentVolume volume = volumes.get(name);
                if (volume != null) {
                    volume(key, volume);
                }
            }
        }
        return Outcome.done();
    }

    private void claim(Key key, PersistentVolumeClaim claim) {
        Node place = place(claim);
        if (place == null && VolumeAnnotations.of(claim, VolumeAnnotations.BOUND) == null
                && isGone(VolumeAnnotations.of(claim, VolumeAnnotations.NODE))) {
            // The scheduler need not wait for a volume on a node that is gone.
            claimsSeen.written(key, writes.clearSelectedNode(claim));
            return;
        }
        switch (ClaimPlan.of(new ClaimPlan.View(claim, volumes::get, () -> candidates(claim), classes.list(), place))) {
            case ClaimPlan.Step.Keep() -> {
            }
            case ClaimPlan.Step.Wait(boolean warning, String reason, String message) ->
                events.record(Events.reference(claim), warning ? Events.Type.WARNING : Events.Type.NORMAL, reason,
                        message);
            case ClaimPlan.Step.Classify(String storageClass) ->
                claimsSeen.written(key, writes.classify(claim, storageClass));
            case ClaimPlan.Step.Bind(PersistentVolume volume) -> bind(key, volume, claim);
            case ClaimPlan.Step.Provision(StorageClass storageClass) -> ask(key, claim, storageClass, place);
            case ClaimPlan.Step.Lose(String reason, String message) -> lose(key, claim, reason, message);
        }
    }

    /**
     * The volumes that are free or reserved for the claim. Reading them in this order misses none that is being reserved, and each is looked up
     * again because an index may lag behind the objects that {@link #volumesSeen} checks.
     */
    private List<PersistentVolume> candidates(PersistentVolumeClaim claim) {
        return Stream.of(ClusterView.UNCLAIMED, NamespacedName.of(claim).toString())
                .flatMap(value -> volumes.byIndex(ClusterView.BY_CLAIM, value).stream())
                .map(volume -> volumes.get(volume.getMetadata().getName())).filter(Objects::nonNull).toList();
    }

    private void bind(Key key, PersistentVolume free, PersistentVolumeClaim unbound) {
        PersistentVolume volume = free;
        PersistentVolumeClaim claim = unbound;
        // One pass is enough: a watch event triggers a retry of any incomplete step.
        for (Binding step : Binding.values()) {
            if (step != Binding.next(volume, claim)) {
                continue;
            }
            switch (step) {
                case RESERVE -> volume = writes.reserve(volume, claim);
                case MARK -> volume = writes.phase(volume, "Bound", "");
                case SET_VOLUME_NAME -> claim = writes.setVolumeName(claim, volume);
                case SETTLE -> claim = writes.settle(claim, volume);
                case DONE -> {
                }
            }
        }
        if (!volume.equals(free)) {
            volumesSeen.written(key, volume);
        }
        if (!claim.equals(unbound)) {
            claimsSeen.written(key, claim);
        }
    }

    /** Requests a volume from the class's provisioner, on the selected node if there is one. */
    private void ask(Key key, PersistentVolumeClaim claim, StorageClass storageClass, @Nullable Node place) {
        String provisioner = storageClass.getProvisioner();
        if (provisioner.equals(NO_PROVISIONER)) {
            events.normal(claim, "FailedBinding",
                    "no persistent volumes available for this claim and its storage class has no provisioner");
            return;
        }
        if (provisioner.equals(LocalVolumes.PROVISIONER) && !VolumeAnnotations.waits(storageClass)) {
            events.warning(claim, "ProvisioningFailed", "a directory is on one node, so the storage class \""
                    + storageClass.getMetadata().getName() + "\" needs volumeBindingMode: WaitForFirstConsumer");
            return;
        }
        // Annotate only once: a failing provisioner clears the node, and only the scheduler may select another.
        if (!provisioner.equals(VolumeAnnotations.of(claim, VolumeAnnotations.STORAGE_PROVISIONER))) {
            String node = place != null && VolumeAnnotations.waits(storageClass) ? place.getMetadata().getName() : null;
            claimsSeen.written(key, writes.ask(claim, provisioner, node));
        }
        events.normal(claim, "ExternalProvisioning", "Waiting for a volume to be created either by the external "
                + "provisioner '" + provisioner + "' or manually by the system administrator. If volume creation is "
                + "delayed, please verify that the provisioner is running and correctly registered.");
    }

    /**
     * Marks a claim as Lost, after confirming with the API server, because the volume cache may lag behind the claim
     * cache.
     */
    private void lose(Key key, PersistentVolumeClaim claim, String reason, String message) {
        String name = requireNonNullElse(claim.getSpec().getVolumeName(), "");
        PersistentVolume volume = name.isEmpty() ? null : client.persistentVolumes().withName(name).get();
        if (volume != null && VolumeMatch.isReserved(volume, claim)) {
            volumesSeen.written(key, volume);
            bind(key, volume, claim);
        } else if (!"Lost".equals(claim.getStatus() == null ? "" : claim.getStatus().getPhase())) {
            claimsSeen.written(key, writes.lose(claim));
            events.warning(claim, reason, message);
        }
    }

    private void volume(Key key, PersistentVolume followed) {
        PersistentVolume volume = followed;
        VolumePlan plan = VolumePlan.of(volume, claimOf(volume));
        if (plan == VolumePlan.RELEASED || plan == VolumePlan.DELETE) {
            // This can destroy data, so decide again from live objects instead of the cache.
            volume = client.resource(volume).get();
            if (volume == null) {
                return;
            }
            var reference = volume.getSpec().getClaimRef();
            plan = VolumePlan.of(volume, reference == null
                    ? null
                    : client.persistentVolumeClaims().inNamespace(reference.getNamespace())
                            .withName(reference.getName()).get());
        }
        switch (plan) {
            case KEEP -> {
            }
            case AVAILABLE -> volumesSeen.written(key, writes.phase(volume, "Available", ""));
            case BOUND -> volumesSeen.written(key, writes.phase(volume, "Bound", ""));
            case RELEASED -> volumesSeen.written(key, writes.phase(volume, "Released", ""));
            case UNBIND -> volumesSeen.written(key, writes.release(volume));
            case DELETE -> delete(key, volume);
        }
    }

    /**
     * Provisioners delete their own volumes. A statically provisioned volume cannot be deleted, so it becomes Failed.
     */
    private void delete(Key key, PersistentVolume volume) {
        if (VolumeAnnotations.of(volume, VolumeAnnotations.PROVISIONED_BY) == null
                && !Binding.phase(volume).equals("Failed")) {
            String message = "no deletable volume plugin matched";
            events.warning(volume, "VolumeFailedDelete", message);
            volumesSeen.written(key, writes.phase(volume, "Failed", message));
        }
    }

    private @Nullable PersistentVolumeClaim claimOf(PersistentVolume volume) {
        return ClusterView.claimOf(volume).stream().findFirst().map(name -> claims.get(name.toString())).orElse(null);
    }

    /** Checks with the API server, because the cache may be stale. */
    private boolean isGone(@Nullable String node) {
        return node != null && client.nodes().withName(node).get() == null;
    }

    /** Returns the node that the scheduler selected for a claim, or else that of a pod that uses it. */
    private @Nullable Node place(PersistentVolumeClaim claim) {
        String chosen = VolumeAnnotations.of(claim, VolumeAnnotations.NODE);
        if (chosen != null) {
            return nodes.get(chosen);
        }
        return view.all(Pod.class).byIndex(ClusterView.BY_CLAIM, NamespacedName.of(claim).toString()).stream()
                .filter(PodStates::active).map(pod -> pod.getSpec().getNodeName())
                .filter(node -> node != null && !node.isEmpty()).map(nodes::get)
                .filter(node -> node != null).findFirst().orElse(null);
    }
}
