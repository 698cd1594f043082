package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.reconcile.select.NodeTerms;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The provisioner of the {@code local-directory} storage class, which it also creates. It backs claims with directories
 * on this machine.
 *
 * <p>Each machine runs its own and serves only its own node, so they need no coordination. It only creates and deletes
 * volumes; {@link VolumeController} binds and releases them.
 */
public final class LocalVolumes implements AutoCloseable {
    /** The provisioner name in storage classes. */
    public static final String PROVISIONER = "highlander.plexobject.io/local-directory";

    private static final int FORBIDDEN = 403;

    private final KubernetesClient client;
    private final String source;
    private final Predicate<String> nodes;
    private final LocalDirectories directories;
    private final VolumeWrites writes;
    private final Events events;
    private final Informers informers;
    private final Informer<PersistentVolumeClaim> claims;
    private final Informer<PersistentVolume> volumes;
    /**
     * Namespaced keys are claims and the others volumes, except for the storage class, which is enqueued once at
     * startup.
     */
    private final Controller<NamespacedName> controller;

    private LocalVolumes(KubernetesClient client, String name, Predicate<String> nodes, Path root, TimeSource time,
            InstantSource clock) {
        this.informers = Informers.withResync(time);
        this.client = client;
        this.source = name;
        this.nodes = nodes;
        this.directories = new LocalDirectories(root);
        this.writes = new VolumeWrites(client, clock);
        this.events = new Events(client, PROVISIONER, name, clock, time);
        this.controller = Controller.named("local-volumes").reconciler(this::reconcile).time(time).build();
        this.claims = informers.watch(client, PersistentVolumeClaim.class)
                .feedAll(claim -> isAsked(claim) ? List.of(NamespacedName.of(claim)) : List.of(), controller::enqueue)
                .start();
        this.volumes = informers.watch(client, PersistentVolume.class)
                .feedAll(volume -> directories.has(volume) ? List.of(NamespacedName.of(volume)) : List.of(),
                        controller::enqueue)
                .start();
    }

    /**
     * Starts the provisioner in the background. It retries while the API server is unreachable.
     *
     * @param client the caller closes it
     * @param node the name of this machine's node
     * @param root the parent of the volume directories; need not exist
     */
    public static LocalVolumes start(KubernetesClient client, String node, Path root, TimeSource time,
            InstantSource clock) {
        return start(client, node, node::equals, root, time, clock);
    }

    /**
     * Starts one provisioner for several nodes on the same machine, such as simulated ones.
     *
     * @param name the source host of events
     * @param nodes selects the nodes by name
     */
    public static LocalVolumes start(KubernetesClient client, String name, Predicate<String> nodes, Path root,
            TimeSource time, InstantSource clock) {
        LocalVolumes started = new LocalVolumes(client, name, nodes, root, time, clock);
        started.controller.enqueue(NamespacedName.of(LocalDirectories.storageClass()));
        started.controller.start();
        return started;
    }

    /** Creates the {@code local-directory} storage class, unless it exists or the client lacks permission. */
    public static void offer(KubernetesClient client) {
        StorageClass storageClass = LocalDirectories.storageClass();
        try {
            client.resource(storageClass).createOr(_ -> storageClass);
        } catch (KubernetesClientException e) {
            if (e.getCode() != FORBIDDEN) {
                throw e;
            }
            // Node credentials may not create it, so the controller manager does.
        }
    }

    /** Stops the provisioner, leaving the volumes in place. Idempotent. */
    @Override
    public void close() {
        controller.close();
        informers.close();
        events.close();
    }

    private Outcome reconcile(NamespacedName name) throws IOException {
        StorageClass storageClass = LocalDirectories.storageClass();
        if (name.equals(NamespacedName.of(storageClass))) {
            offer(client);
        } else if (name.namespace().isEmpty()) {
            PersistentVolume volume = volumes.get(name.name());
            if (volume != null && isOver(volume)) {
                delete(name.name());
            }
        } else {
            PersistentVolumeClaim claim = claims.get(name.toString());
            if (claim != null && isAsked(claim)) {
                make(claim);
            }
        }
        return Outcome.done();
    }

    private boolean isAsked(PersistentVolumeClaim claim) {
        return PROVISIONER.equals(VolumeAnnotations.of(claim, VolumeAnnotations.STORAGE_PROVISIONER))
                && nodes.test(node(claim))
                && VolumeAnnotations.of(claim, VolumeAnnotations.BOUND) == null
                && claim.getMetadata().getDeletionTimestamp() == null
                && requireNonNullElse(claim.getSpec().getVolumeName(), "").isEmpty();
    }

    private static String node(PersistentVolumeClaim claim) {
        return requireNonNullElse(VolumeAnnotations.of(claim, VolumeAnnotations.NODE), "");
    }

    private void make(PersistentVolumeClaim claim) throws IOException {
        String node = node(claim);
        String wanted = requireNonNullElse(VolumeAnnotations.className(claim), "");
        StorageClass storageClass = wanted.isEmpty()
                ? null
                : client.storage().v1().storageClasses().withName(wanted).get();
        Node here = client.nodes().withName(node).get();
        Optional<String> objection = storageClass == null || here == null
                ? Optional.of("the storage class \"" + wanted + "\" or the node " + node + " is gone")
                : LocalDirectories.objection(claim);
        if (storageClass == null || here == null || objection.isPresent()) {
            events.warning(claim, "ProvisioningFailed", "failed to provision volume with StorageClass \"" + wanted
                    + "\": " + objection.orElse(""));
            writes.clearSelectedNode(claim); // so that the scheduler does not wait for it
            return;
        }
        PersistentVolume volume = directories.make(claim, here,
                requireNonNullElse(storageClass.getReclaimPolicy(), "Delete"));
        client.resource(volume).createOr(_ -> volume); // an interrupted attempt may have created it
        events.normal(claim, "ProvisioningSucceeded",
                "Successfully provisioned volume " + volume.getMetadata().getName());
    }

    private static boolean isOver(PersistentVolume volume) {
        return PROVISIONER.equals(VolumeAnnotations.of(volume, VolumeAnnotations.PROVISIONED_BY))
                && Binding.phase(volume).equals("Released")
                && "Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy());
    }

    /** Deletes a released volume. Rereads it first, because its reclaim policy may have just changed to Retain. */
    private void delete(String name) throws IOException {
        PersistentVolume volume = client.persistentVolumes().withName(name).get();
        if (volume == null || !isOver(volume) || !directories.has(volume) || !isHere(volume)) {
            return;
        }
        try {
            directories.delete(volume);
        } catch (IOException e) {
            events.warning(volume, "VolumeFailedDelete", requireNonNullElse(e.getMessage(), e.toString()));
            throw e; // retried with backoff
        }
        try {
            client.raw("/api/v1/persistentvolumes/" + name, "DELETE", new DeleteOptionsBuilder().withNewPreconditions()
                    .withUid(volume.getMetadata().getUid()).endPreconditions().build());
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
        }
    }

    /** Checks the node affinity, because two machines may use the same path. */
    private boolean isHere(PersistentVolume volume) {
        var affinity = volume.getSpec().getNodeAffinity();
        if (affinity == null || affinity.getRequired() == null) {
            return false;
        }
        // A node's host name label is its name, unless somebody has changed it.
        return Stream.concat(Stream.of(source), affinity.getRequired().getNodeSelectorTerms().stream()
                .flatMap(term -> term.getMatchExpressions().stream()).flatMap(match -> match.getValues().stream()))
                .filter(nodes).distinct().map(node -> client.nodes().withName(node).get())
                .anyMatch(here -> here != null && NodeTerms.of(affinity.getRequired()).matches(here));
    }
}
