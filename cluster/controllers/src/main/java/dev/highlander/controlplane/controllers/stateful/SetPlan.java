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
 * Decides what a stateful set needs next, as Kubernetes' controller does.
 *
 * <ol>
 * <li>From the lowest number up: a missing pod is created, one that has ended is deleted, to be created anew. In order means: nothing is done
 * for a pod before all below it are available.
 * <li>Then, from the highest number down, pods that are too many go; in order: one after the other.
 * <li>Then, from the highest number down to the partition, pods of another revision go, to be created of the new one: as many at once as may
 * be unavailable, where all count that are, for whatever reason. Those that do not work are replaced at once.
 * </ol>
 *
 * <p>No name is ever used by two pods, since a pod is created only when none of its name is there; the API server sees to that even for a
 * controller with an old picture.
 */
final class SetPlan {
    private final SetView view;
    private final Retention retention;
    private final List<Step> steps = new ArrayList<>();

    private SetPlan(SetView view) {
        this.view = view;
        this.retention = Retention.of(view.set());
    }

    /** The next writes; none when all is as it should be, or something has to happen first. */
    static List<Step> of(SetView view) {
        SetPlan plan = new SetPlan(view);
        if (view.set().getMetadata().getDeletionTimestamp() == null && plan.fill() && plan.shrink() && view.rolling()) {
            plan.update();
        }
        return List.copyOf(plan.steps);
    }

    /** Whether the turn may go on to other pods. */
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
                return; // until it is gone, and can be made anew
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
        // A pod that runs has all its claims; one that was deleted under its hands comes back with the next pod.
        claims(ordinal, pod, PodStates.isIn(pod, "Pending")
                ? claims
                : claims.stream().filter(one -> view.claims().apply(one.getMetadata().getName()) != null).toList());
        if (!Identity.isLabelled(view.set(), ordinal, pod)) {
            steps.add(new Step.LabelPod(ordinal, pod));
        }
    }

    /** Makes the claims that are missing and sees to it that all have the right owners. */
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

    /** Whether nothing is left that is too much, or need not be waited for. */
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
        // All that shall stay are up. One that is not may only go when none below it is in the same state: whoever scales down while pods
        // are in trouble keeps them until they are well, lowest first.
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
                    delete(ordinal, pod); // nobody misses it, and the new revision may be what mends it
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
