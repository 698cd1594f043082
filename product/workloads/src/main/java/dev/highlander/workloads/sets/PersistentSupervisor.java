package dev.highlander.workloads.sets;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.pipeline.apply.KindSupervisor;
import dev.highlander.workloads.pipeline.apply.Supervision;
import dev.highlander.workloads.pipeline.apply.VersionCheck;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Deletes pods that block an update, and brings claims in line with their templates, which Kubernetes applies to new claims only.
 */
public final class PersistentSupervisor implements KindSupervisor {
    private static final String STORAGE = "storage";

    private final LeaderApi leader;
    private final VersionCheck claims;

    public PersistentSupervisor(LeaderApi leader) {
        this.leader = leader;
        this.claims = new VersionCheck(leader.memory());
    }

    @Override
    public Supervision supervise(Snapshot snapshot, HasMetadata main) {
        if (snapshot.paused()) {
            return Supervision.NONE;
        }
        for (Pod pod : StuckPods.of(main, snapshot.observed().pods())) {
            leader.api().delete(pod);
            leader.events().normal(snapshot.subject(pod), snapshot.epoch(), Reason.Replacing,
                    "deleted pod " + pod.getMetadata().getName() + ": it is not ready, and the update waits for it");
        }
        return new Supervision(
                claims.run(snapshot.key(), main, () -> reconcileClaims(snapshot, (StatefulSet) main)),
                Optional.empty());
    }

    /** Expands or replaces claims where that loses nothing. Returns the first difference that remains. */
    private Optional<Fault> reconcileClaims(Snapshot snapshot, StatefulSet set) {
        List<Fault> faults = new ArrayList<>();
        for (PersistentVolumeClaim template : set.getSpec().getVolumeClaimTemplates()) {
            for (int ordinal = 0; ordinal < set.getSpec().getReplicas(); ordinal++) {
                String name = set.getMetadata().getName() + "-" + ordinal;
                Optional<Pod> pod = snapshot.observed().pods().stream()
                        .filter(one -> one.getMetadata().getName().equals(name)).findFirst();
                leader.reader()
                        .get(PersistentVolumeClaim.class, snapshot.key().namespace(),
                                template.getMetadata().getName() + "-" + name)
                        .flatMap(claim -> reconcileClaim(snapshot, claim, template, pod))
                        .ifPresent(faults::add);
            }
        }
        return faults.stream().findFirst();
    }

    private Optional<Fault> reconcileClaim(Snapshot snapshot, PersistentVolumeClaim claim,
            PersistentVolumeClaim template,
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
            return Optional.of(Reason.StorageClassDiffers.fault(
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
                leader.api().patchPreserved(claim, patch);
            } catch (KubernetesClientException e) {
                if (!ApiErrors.isPermanent(e)) {
                    throw e;
                }
                return Optional.of(Reason.VolumeResizeFailed.fault(name + " cannot be expanded from " + capacity
                        + " to " + size + ": " + ApiErrors.message(e)));
            }
        }
        return Optional
                .of(Reason.VolumeResizing.fault(name + " has " + capacity + " and waits to be expanded to " + size));
    }

    /** A template without a class matches any, so only its age shows that a claim is from before a mistyped class was removed. */
    private static boolean predates(PersistentVolumeClaim claim, Snapshot snapshot) {
        return Timestamps.orEpoch(claim.getMetadata().getCreationTimestamp())
                .isBefore(
                        Timestamps.orEpoch(snapshot.main().orElseThrow().getMetadata().getCreationTimestamp()));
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
            leader.api().delete(claim);
            leader.events().normal(snapshot.subject(claim), snapshot.epoch(), Reason.Replacing, message);
        }
        pod.filter(waiting -> !waiting.isMarkedForDeletion()).ifPresent(leader.api()::delete);
        return Optional.of(Reason.ClaimReplaced.fault(message));
    }

    private static Quantity requested(PersistentVolumeClaim claim) {
        return claim.getSpec().getResources().getRequests().getOrDefault(STORAGE, new Quantity("0"));
    }
}
