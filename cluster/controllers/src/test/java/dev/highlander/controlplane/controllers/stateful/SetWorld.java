package dev.highlander.controlplane.controllers.stateful;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A fake cluster with a StatefulSet, its pods and its claims, but no controller. */
final class SetWorld {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final String THEN = "2026-01-02T03:04:00Z";

    final Map<Integer, Pod> pods = new TreeMap<>();
    final Map<String, PersistentVolumeClaim> claims = new HashMap<>();
    final List<String> lostClaims = new ArrayList<>();
    StatefulSet set = new StatefulSetBuilder().withNewMetadata().withName("db").withNamespace("default")
            .withUid("set").withGeneration(1L).endMetadata()
            .withNewSpec().withReplicas(3).withServiceName("db")
            .withNewSelector().addToMatchLabels("app", "db").endSelector()
            .withNewTemplate().withNewMetadata().addToLabels("app", "db").endMetadata()
            .withNewSpec().addNewContainer().withName("main").withImage("1").endContainer().endSpec().endTemplate()
            .withVolumeClaimTemplates(
                    new PersistentVolumeClaimBuilder().withNewMetadata().withName("data").endMetadata()
                            .withNewSpec().withAccessModes("ReadWriteOnce").withNewResources()
                            .addToRequests("storage", new Quantity("1Gi")).endResources().endSpec().build())
            .endSpec().build();
    private int uids;

    SetWorld with(UnaryOperator<StatefulSetBuilder> change) {
        set = change.apply(new StatefulSetBuilder(set)).build();
        return this;
    }

    SetWorld replicas(int count) {
        return with(old -> old.editSpec().withReplicas(count).endSpec());
    }

    SetWorld image(String image) {
        return with(old -> old.editSpec().editTemplate().editSpec().editContainer(0).withImage(image).endContainer()
                .endSpec().endTemplate().endSpec());
    }

    SetWorld parallel() {
        return with(old -> old.editSpec().withPodManagementPolicy("Parallel").endSpec());
    }

    SetWorld rolling(int partition, int maxUnavailable) {
        return with(old -> old.editSpec().withNewUpdateStrategy().withType("RollingUpdate").withNewRollingUpdate()
                .withPartition(partition).withNewMaxUnavailable(maxUnavailable).endRollingUpdate().endUpdateStrategy()
                .endSpec());
    }

    SetWorld retention(String whenDeleted, String whenScaled) {
        return with(old -> old.editSpec().withNewPersistentVolumeClaimRetentionPolicy(whenDeleted, whenScaled)
                .endSpec());
    }

    /** What the controller sees; a revision is named after its image. */
    SetView look() {
        String update = "db-" + set.getSpec().getTemplate().getSpec().getContainers().getFirst().getImage();
        String known = SetStatus.known(set).getCurrentRevision();
        Map<String, PersistentVolumeClaim> seen = Map.copyOf(claims);
        return new SetView(set, Collections.unmodifiableSortedMap(new TreeMap<>(pods)), seen::get,
                known == null ? update : known, update, NOW);
    }

    /** Runs one reconcile with all its writes, including the status. */
    List<String> turn() {
        List<Step> steps = SetPlan.of(look());
        steps.forEach(this::perform);
        report();
        return steps.stream().map(SetWorld::text).toList();
    }

    void report() {
        set = new StatefulSetBuilder(set).withStatus(SetStatus.of(look(), 0)).build();
    }

    void perform(Step step) {
        switch (step) {
            case Step.MakeClaim(_, PersistentVolumeClaim claim) -> claims.put(claim.getMetadata().getName(), claim);
            case Step.OwnClaim(_, PersistentVolumeClaim claim, List<OwnerReference> owners) ->
                claims.computeIfPresent(claim.getMetadata().getName(), (_, now) -> new PersistentVolumeClaimBuilder(now)
                        .editMetadata().withOwnerReferences(owners).endMetadata().build());
            case Step.MakePod(int ordinal, String revision) -> {
                if (pods.containsKey(ordinal)) {
                    throw new AssertionError("two pods of number " + ordinal);
                }
                PodTemplateSpec template = new StatefulSetBuilder(set).buildSpec().getTemplate();
                pods.put(ordinal, new PodBuilder(Identity.pod(set, template, revision, ordinal)).editMetadata()
                        .withUid("pod-" + uids++).endMetadata().withNewStatus().withPhase("Pending").endStatus()
                        .build());
            }
            case Step.LabelPod(int ordinal, _) -> change(ordinal, pod -> pod.editMetadata()
                    .addToLabels(Identity.identityLabels(set, ordinal)).endMetadata());
            case Step.DeletePod(int ordinal, Pod pod) -> {
                if (pods.get(ordinal) != null
                        && pods.get(ordinal).getMetadata().getUid().equals(pod.getMetadata().getUid())) {
                    delete(ordinal);
                }
            }
        }
    }

    void delete(int ordinal) {
        change(ordinal, pod -> pod.editMetadata().withDeletionTimestamp(THEN).endMetadata());
    }

    void ready(int ordinal) {
        change(ordinal, pod -> pod.withNewStatus().withPhase("Running").addNewCondition().withType("Ready")
                .withStatus("True").withLastTransitionTime(THEN).endCondition().endStatus());
    }

    void down(int ordinal) {
        change(ordinal, pod -> pod.withNewStatus().withPhase("Running").addNewCondition().withType("Ready")
                .withStatus("False").withLastTransitionTime(THEN).endCondition().endStatus());
    }

    void fail(int ordinal) {
        change(ordinal, pod -> pod.withNewStatus().withPhase("Failed").endStatus());
    }

    private void change(int ordinal, UnaryOperator<PodBuilder> change) {
        pods.computeIfPresent(ordinal, (_, pod) -> change.apply(new PodBuilder(pod)).build());
    }

    /** Completes a pod's termination. */
    void end(int ordinal) {
        pods.computeIfPresent(ordinal, (_, pod) -> pod.getMetadata().getDeletionTimestamp() == null ? pod : null);
    }

    /** Garbage-collects claims without owners, once no pod uses them. */
    void collect() {
        Set<String> alive = pods.values().stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
        alive.add(set.getMetadata().getUid());
        Set<NamespacedName> used = pods.values().stream().flatMap(pod -> ClusterView.claimsOf(pod).stream())
                .collect(Collectors.toSet());
        for (PersistentVolumeClaim claim : List.copyOf(claims.values())) {
            List<OwnerReference> owners = Retention.references(claim);
            if (!owners.isEmpty() && owners.stream().noneMatch(owner -> alive.contains(owner.getUid()))) {
                claim.getMetadata().setDeletionTimestamp(THEN);
            }
            if (claim.getMetadata().getDeletionTimestamp() != null && !used.contains(NamespacedName.of(claim))) {
                claims.remove(claim.getMetadata().getName());
                lostClaims.add(claim.getMetadata().getName());
            }
        }
    }

    /** Removes terminating pods and makes the others ready. */
    void settle() {
        List.copyOf(pods.keySet()).forEach(ordinal -> {
            end(ordinal);
            ready(ordinal);
        });
        collect();
    }

    private static String text(Step step) {
        return switch (step) {
            case Step.MakeClaim(int ordinal, _) -> "claim " + ordinal;
            case Step.OwnClaim(int ordinal, _, List<OwnerReference> owners) ->
                "own " + ordinal + " " + owners.stream().map(OwnerReference::getKind).toList();
            case Step.MakePod(int ordinal, String revision) -> "pod " + ordinal + " " + revision;
            case Step.LabelPod(int ordinal, _) -> "label " + ordinal;
            case Step.DeletePod(int ordinal, _) -> "delete " + ordinal;
        };
    }
}
