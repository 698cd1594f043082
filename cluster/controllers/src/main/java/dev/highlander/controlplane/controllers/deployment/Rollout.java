package dev.highlander.controlplane.controllers.deployment;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Owners;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes the next step of a Deployment's rollout.
 *
 * <p>Each reconciliation scales up or down once and updates the status. No state is kept in between, so a restarted or
 * different controller resumes from the stored objects.
 *
 * @param deployment the observed Deployment
 * @param sets its ReplicaSets
 * @param occupied whether a ReplicaSet has pods that have not terminated; used only for Recreate
 * @param now the wall clock time
 */
record Rollout(Deployment deployment, Collection<ReplicaSet> sets, Predicate<ReplicaSet> occupied, Instant now) {
    private static final int LONGEST_NAME = 253;

    /**
     * The result of one step.
     *
     * @param writes applied in order; a failure cancels the rest
     * @param lookAgain the requeue delay, or null to wait for an event
     */
    record Decision(List<Write> writes, @Nullable Duration lookAgain) {}

    /** The next step. */
    Decision decide() {
        Limits limits = Limits.of(deployment);
        DeploymentReplicaSets lineage = DeploymentReplicaSets.of(deployment, sets);
        if (deployment.getMetadata().getDeletionTimestamp() != null) {
            RolloutStatus report = new RolloutStatus(deployment, limits, lineage, now);
            report.availability();
            return new Decision(status(report.status(), null), null);
        }
        boolean paused = Boolean.TRUE.equals(deployment.getSpec().getPaused());
        boolean scales = paused || Scaling.due(limits, lineage);
        Map<String, Integer> sizes = scales
                ? Scaling.sizes(limits, lineage, reported(), occupied)
                : sizes(limits, lineage);
        ReplicaSet created = scales || lineage.current() != null ? null : create(limits, lineage);

        long revision = Revisions.after(lineage.old());
        DeploymentReplicaSets after = new DeploymentReplicaSets(
                lineage.current() == null ? created : changed(lineage.current(), sizes, limits, revision),
                lineage.old().stream().map(set -> changed(set, sizes, limits, 0)).toList());
        RolloutStatus report = report(limits, after, created != null, paused, scales);

        List<Write> writes = new ArrayList<>();
        if (created != null) {
            writes.add(new Write.Create(created));
        }
        for (ReplicaSet set : lineage.all()) {
            after.all().stream().filter(one -> name(one).equals(name(set)) && !one.equals(set))
                    .forEach(one -> writes.add(new Write.Change(set, one)));
        }
        if (paused || (!scales && report.complete())) {
            forgotten(after.old()).forEach(set -> writes.add(new Write.Delete(set)));
        }
        writes.addAll(status(report.status(), after.current()));
        return new Decision(writes, scales ? null : report.untilDeadline());
    }

    /** Increments collisionCount after a hash collision, so that the next ReplicaSet name differs. */
    Write.Status collided() {
        DeploymentStatus status = requireNonNullElse(deployment.getStatus(), new DeploymentStatus());
        return new Write.Status(new DeploymentBuilder(deployment).editOrNewStatus()
                .withCollisionCount(requireNonNullElse(status.getCollisionCount(), 0) + 1).endStatus().build());
    }

    /** Returns the status that reports a failed ReplicaSet creation, or null if no update is needed. */
    Write.@Nullable Status refused(String message) {
        if (deployment.getSpec().getProgressDeadlineSeconds() == null) {
            return null;
        }
        Conditions conditions = new Conditions(deployment.getStatus(), now);
        conditions.set(Conditions.PROGRESSING, "False", "ReplicaSetCreateError", message);
        Deployment after = new DeploymentBuilder(deployment).editOrNewStatus().withConditions(conditions.list())
                .endStatus().build();
        return after.equals(deployment) ? null : new Write.Status(after);
    }

    private Map<String, Integer> sizes(Limits limits, DeploymentReplicaSets lineage) {
        ReplicaSet current = lineage.current();
        if (limits.rolling()) {
            return current == null ? Map.of() : RollingUpdate.sizes(limits, lineage, current);
        }
        return RecreateStrategy.sizes(limits, lineage, occupied);
    }

    private @Nullable ReplicaSet create(Limits limits, DeploymentReplicaSets lineage) {
        if (!limits.rolling() && !RecreateStrategy.cleared(lineage, occupied)) {
            return null;
        }
        int size = limits.rolling() ? RollingUpdate.grown(limits, lineage, 0) : limits.replicas();
        var spec = deployment.getSpec();
        DeploymentStatus status = deployment.getStatus();
        String hash = Templates.hash(spec.getTemplate(), status == null ? null : status.getCollisionCount());
        PodTemplateSpec template = new PodTemplateSpecBuilder(spec.getTemplate()).editOrNewMetadata()
                .addToLabels(Templates.HASH, hash).endMetadata().build();
        Map<String, String> annotations = Revisions.sized(
                Revisions.current(deployment, Map.of(), Revisions.after(lineage.old())), limits);
        return new ReplicaSetBuilder().withNewMetadata()
                .withNamespace(deployment.getMetadata().getNamespace())
                .withName(name(deployment.getMetadata().getName(), hash))
                .withLabels(template.getMetadata().getLabels())
                .withAnnotations(annotations)
                .withOwnerReferences(Owners.controlling(deployment))
                .endMetadata()
                .withNewSpec()
                .withReplicas(size)
                .withMinReadySeconds(spec.getMinReadySeconds())
                .withSelector(new LabelSelectorBuilder(spec.getSelector()).addToMatchLabels(Templates.HASH, hash)
                        .build())
                .withTemplate(template)
                .endSpec().build();
    }

    private static String name(String deployment, String hash) {
        int room = LONGEST_NAME - hash.length() - 1;
        return (deployment.length() <= room ? deployment : deployment.substring(0, room).replaceAll("[.-]+$", "")) + "-"
                + hash;
    }

    /**
     * Returns a ReplicaSet with its new size, if any.
     *
     * @param revision positive for the current ReplicaSet, which also gets the Deployment's annotations and
     *     minReadySeconds
     */
    private ReplicaSet changed(ReplicaSet set, Map<String, Integer> sizes, Limits limits, long revision) {
        Map<String, String> annotations = Revisions.annotations(set);
        Integer minReady = set.getSpec().getMinReadySeconds();
        if (revision > 0) {
            annotations = Revisions.current(deployment, annotations, revision);
            Integer wanted = deployment.getSpec().getMinReadySeconds();
            minReady = requireNonNullElse(wanted, 0).equals(requireNonNullElse(minReady, 0)) ? minReady : wanted;
        }
        Integer size = sizes.get(name(set));
        if (size != null) {
            annotations = Revisions.sized(annotations, limits);
        }
        boolean same = (size == null || size == Sizes.wanted(set)) && annotations.equals(Revisions.annotations(set))
                && Objects.equals(minReady, set.getSpec().getMinReadySeconds());
        return same
                ? set
                : new ReplicaSetBuilder(set).editMetadata().withAnnotations(annotations).endMetadata().editSpec()
                        .withReplicas(size == null ? Sizes.wanted(set) : size).withMinReadySeconds(minReady).endSpec()
                        .build();
    }

    private RolloutStatus report(Limits limits, DeploymentReplicaSets after, boolean created, boolean paused,
            boolean scales) {
        RolloutStatus report = new RolloutStatus(deployment, limits, after, now);
        report.paused(paused);
        if (after.current() != null) {
            report.found(after.current(), created);
        }
        report.availability();
        if (!scales) {
            report.estimate();
        }
        report.failures();
        return report;
    }

    /** Returns the old ReplicaSets beyond revisionHistoryLimit, except those that may still have pods. */
    private List<ReplicaSet> forgotten(List<ReplicaSet> old) {
        Integer limit = deployment.getSpec().getRevisionHistoryLimit();
        List<ReplicaSet> kept = old.stream().filter(set -> set.getMetadata().getDeletionTimestamp() == null)
                .sorted(Comparator.comparingLong(Revisions::of)).toList();
        return limit == null || kept.size() <= limit
                ? List.of()
                : kept.subList(0, kept.size() - limit).stream()
                        .filter(set -> Sizes.wanted(set) == 0 && Sizes.settled(set)).toList();
    }

    /** Returns the status write, if anything changed. */
    private List<Write> status(DeploymentStatus status, @Nullable ReplicaSet current) {
        String known = Revisions.annotations(deployment).get(Revisions.REVISION);
        String revision = current == null ? known : Revisions.annotations(current).get(Revisions.REVISION);
        if (status.equals(deployment.getStatus()) && Objects.equals(known, revision)) {
            return List.of();
        }
        DeploymentBuilder after = new DeploymentBuilder(deployment).withStatus(status);
        return List.of(new Write.Status(revision == null
                ? after.build()
                : after.editMetadata().addToAnnotations(Revisions.REVISION, revision).endMetadata().build()));
    }

    private int reported() {
        return deployment.getStatus() == null
                ? 0
                : requireNonNullElse(deployment.getStatus().getReplicas(), 0);
    }

    private static String name(ReplicaSet set) {
        return set.getMetadata().getName();
    }
}
