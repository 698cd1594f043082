package dev.highlander.controlplane.controllers.stateful;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Plans a StatefulSet's next writes, as Kubernetes' controller does.
 * <ol>
 * <li>In ascending ordinal order, create missing pods and delete finished ones, to be recreated. With OrderedReady,
 *     each pod waits until all lower ones are available.
 * <li>In descending order, delete surplus pods; with OrderedReady, one at a time.
 * <li>In descending order down to the partition, delete outdated pods within maxUnavailable, which counts all
 *     unavailable pods. Outdated pods that are unavailable are deleted at once.
 * </ol>
 *
 * <p>An ordinal never has two pods, even with a stale cache, because the API server enforces unique names.
 */
final class SetPlan {
    private final SetView view;
    private final Retention retention;
    private final List<Step> steps = new ArrayList<>();

    private SetPlan(SetView view) {
        this.view = view;
        this.retention = Retention.of(view.set());
    }

    /** Returns the next writes; none if the set is up to date or must wait. */
    static List<Step> of(SetView view) {
        SetPlan plan = new SetPlan(view);
        if (view.set().getMetadata().getDeletionTimestamp() == null && plan.fill() && plan.shrink() && view.rolling()) {
            plan.update();
        }
        return List.copyOf(plan.steps);
    }

    /** Step 1. Returns whether planning may continue. */
    private boolean fill() {
        boolean ordered = view.ordered();
        for (int ordinal = view.start(); view.wants(ordinal); ordinal++) {
            Pod pod = view.pods().get(ordinal);
            if (pod == null) {
                create(ordinal);
            } else if (PodStates.ended(pod)) {
                delete(ordinal, pod);
            } else {
                keep(ordinal, pod);
            }
            if (ordered && !view.isUp(pod)) {
                return false;
            }
        }
        return true;
    }

    private void create(int ordinal) {
        String name = Identity.podName(view.set(), ordinal);
        List<PersistentVolumeClaim> claims = Identity.claims(view.set(), ordinal);
        for (PersistentVolumeClaim claim : claims) {
            PersistentVolumeClaim known = view.claims().apply(claim.getMetadata().getName());
            if (known != null && Retention.isCondemned(known, view.set(), name)) {
                return; // wait until the claim is gone and can be recreated
            }
        }
        claims(ordinal, null, claims);
        steps.add(new Step.MakePod(ordinal, view.revisionFor(ordinal)));
    }

    private void keep(int ordinal, Pod pod) {
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            return;
        }
        List<PersistentVolumeClaim> claims = Identity.claims(view.set(), ordinal);
        // Recreate missing claims only for a pending pod. Otherwise they are recreated with the next pod.
        claims(ordinal, pod, PodStates.isIn(pod, "Pending")
                ? claims
                : claims.stream().filter(one -> view.claims().apply(one.getMetadata().getName()) != null).toList());
        if (!Identity.isLabelled(view.set(), ordinal, pod)) {
            steps.add(new Step.LabelPod(ordinal, pod));
        }
    }

    /** Creates missing claims and corrects the owner references of existing ones. */
    private void claims(int ordinal, @Nullable Pod pod, List<PersistentVolumeClaim> claims) {
        String name = Identity.podName(view.set(), ordinal);
        for (PersistentVolumeClaim claim : claims) {
            PersistentVolumeClaim known = view.claims().apply(claim.getMetadata().getName());
            PersistentVolumeClaim found = known == null ? claim : known;
            List<OwnerReference> owners = retention.owners(found, view.set(), pod, view.wants(ordinal), name);
            if (known == null) {
                claim.getMetadata().setOwnerReferences(owners);
                steps.add(new Step.MakeClaim(ordinal, claim));
            } else if (known.getMetadata().getDeletionTimestamp() == null
                    && !owners.equals(Retention.references(known))) {
                steps.add(new Step.OwnClaim(ordinal, known, owners));
            }
        }
    }

    /** Step 2. Returns whether planning may continue. */
    private boolean shrink() {
        List<Map.Entry<Integer, Pod>> surplus = view.pods().entrySet().stream()
                .filter(entry -> !view.wants(entry.getKey())).toList();
        for (Map.Entry<Integer, Pod> entry : surplus) {
            claims(entry.getKey(), entry.getValue(), Identity.claims(view.set(), entry.getKey()).stream()
                    .filter(one -> view.claims().apply(one.getMetadata().getName()) != null).toList());
        }
        if (!view.ordered()) {
            surplus.forEach(entry -> delete(entry.getKey(), entry.getValue()));
            return true;
        }
        if (surplus.isEmpty()) {
            return true;
        }
        // All desired pods are available. An unavailable surplus pod is deleted only if it is the lowest unavailable
        // one, so a scale-down waits for lower pods to recover.
        Map.Entry<Integer, Pod> highest = surplus.getLast();
        Pod lowestDown = surplus.stream().map(Map.Entry::getValue).filter(pod -> !view.isUp(pod)).findFirst()
                .orElse(null);
        if (view.isUp(highest.getValue()) || highest.getValue().equals(lowestDown)) {
            delete(highest.getKey(), highest.getValue());
        }
        return false;
    }

    private void update() {
        int away = 0;
        List<Map.Entry<Integer, Pod>> candidates = new ArrayList<>();
        for (int ordinal = view.start() + view.replicas() - 1; ordinal >= view.start(); ordinal--) {
            Pod pod = view.pods().get(ordinal);
            boolean up = view.isUp(pod);
            away += up ? 0 : 1;
            if (pod != null && PodStates.active(pod) && ordinal >= view.partition()
                    && !Identity.revision(pod).equals(view.update())) {
                if (up) {
                    candidates.add(Map.entry(ordinal, pod));
                } else {
                    delete(ordinal, pod); // already unavailable, and the new revision may fix it
                }
            }
        }
        candidates.stream().limit(Math.max(0, view.maxUnavailable() - away))
                .forEach(entry -> delete(entry.getKey(), entry.getValue()));
    }

    private void delete(int ordinal, Pod pod) {
        if (pod.getMetadata().getDeletionTimestamp() == null) {
            steps.add(new Step.DeletePod(ordinal, pod));
        }
    }
}
