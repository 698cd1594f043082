package dev.highlander.workloads;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Brings the claims of a persistent set in line with its claim templates, which Kubernetes applies to new claims only. */
final class VolumeClaims {
    private static final String STORAGE = "storage";

    private final KubernetesClient client;
    private final Applier applier;
    private final Reporter reporter;

    VolumeClaims(KubernetesClient client, Applier applier, Reporter reporter) {
        this.client = client;
        this.applier = applier;
        this.reporter = reporter;
    }

    /** Expands or replaces claims where that loses nothing. Returns the first difference that remains. */
    Optional<Fault> reconcile(Snapshot snapshot, StatefulSet set, List<Pod> pods) {
        List<Fault> faults = new ArrayList<>();
        for (PersistentVolumeClaim template : set.getSpec().getVolumeClaimTemplates()) {
            for (int ordinal = 0; ordinal < set.getSpec().getReplicas(); ordinal++) {
                String pod = set.getMetadata().getName() + "-" + ordinal;
                PersistentVolumeClaim claim = client.persistentVolumeClaims().inNamespace(snapshot.key().namespace())
                        .withName(template.getMetadata().getName() + "-" + pod).get();
                if (claim != null) {
                    reconcile(snapshot, claim, template,
                            pods.stream().filter(one -> one.getMetadata().getName().equals(pod)).findFirst())
                            .ifPresent(faults::add);
                }
            }
        }
        return faults.stream().findFirst();
    }

    private Optional<Fault> reconcile(Snapshot snapshot, PersistentVolumeClaim claim, PersistentVolumeClaim template,
            Optional<Pod> pod) {
        String name = "claim " + claim.getMetadata().getName();
        Quantity size = requested(template);
        String storageClass = template.getSpec().getStorageClassName();
        boolean otherClass = storageClass != null && !storageClass.equals(claim.getSpec().getStorageClassName());
        if (requireNonNullElse(claim.getSpec().getVolumeName(), "").isEmpty()) {
            boolean differs = otherClass || size.compareTo(requested(claim)) != 0
                    || (storageClass == null && predates(claim, snapshot));
            return differs && isDisposable(claim, snapshot) ? replace(snapshot, claim, pod) : Optional.empty();
        }
        if (otherClass) {
            return Optional.of(new Fault("StorageClassDiffers",
                    name + " has storageClassName " + claim.getSpec().getStorageClassName() + ", not " + storageClass
                            + "; move its data and delete it, or set the class back"));
        }
        Quantity capacity = Optional.ofNullable(claim.getStatus()).map(status -> status.getCapacity())
                .map(all -> all.get(STORAGE)).orElse(requested(claim));
        if (capacity.compareTo(size) >= 0) {
            return Optional.empty();
        }
        if (requested(claim).compareTo(size) < 0) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.withObject("/spec/resources/requests").put(STORAGE, size.toString());
            try {
                applier.patchForOthers(claim, patch);
            } catch (KubernetesClientException e) {
                if (!WorkloadReconciler.isFinal(e)) {
                    throw e;
                }
                return Optional.of(new Fault("VolumeResizeFailed", name + " cannot be expanded from " + capacity
                        + " to " + size + ": " + WorkloadReconciler.words(e)));
            }
        }
        return Optional
                .of(new Fault("VolumeResizing", name + " has " + capacity + " and waits to be expanded to " + size));
    }

    /** A template without a class matches any, so only its age shows that a claim is from before a mistyped class was removed. */
    private static boolean predates(PersistentVolumeClaim claim, Snapshot snapshot) {
        return Timestamps.orEpoch(claim.getMetadata().getCreationTimestamp())
                .isBefore(
                        Timestamps.orEpoch(snapshot.plan().main().orElseThrow().getMetadata().getCreationTimestamp()));
    }

    /** An unbound claim holds no data, but one that a person made, or that restores a snapshot, is not ours to delete. */
    private static boolean isDisposable(PersistentVolumeClaim claim, Snapshot snapshot) {
        return new MarkedObject(claim).label(Marks.KIND).equals(snapshot.key().kind().type())
                && claim.getSpec().getDataSource() == null && claim.getSpec().getDataSourceRef() == null;
    }

    private Optional<Fault> replace(Snapshot snapshot, PersistentVolumeClaim claim, Optional<Pod> pod) {
        String message = "claim " + claim.getMetadata().getName()
                + " was never bound and is replaced by one of the changed spec";
        if (!claim.isMarkedForDeletion()) {
            applier.delete(claim);
            reporter.tell(snapshot, claim, "Replacing", message);
        }
        pod.filter(waiting -> !waiting.isMarkedForDeletion()).ifPresent(applier::delete);
        return Optional.of(new Fault("ClaimReplaced", message));
    }

    private static Quantity requested(PersistentVolumeClaim claim) {
        return claim.getSpec().getResources().getRequests().getOrDefault(STORAGE, new Quantity("0"));
    }
}
