package dev.highlander.controlplane.controllers.deployment;

import static dev.highlander.controlplane.controllers.deployment.Conditions.AVAILABLE;
import static dev.highlander.controlplane.controllers.deployment.Conditions.PROGRESSING;
import static dev.highlander.controlplane.controllers.deployment.Conditions.REPLICA_FAILURE;
import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatusBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a Deployment's status: the replica counts and the conditions that {@code kubectl rollout status} waits for.
 *
 * <p>A rollout makes progress when there are more new pods, fewer old ones, or more ready or available ones. Without
 * progress for {@code progressDeadlineSeconds}, the status reports a timeout, which has no other effect.
 */
final class RolloutStatus {
    static final String COMPLETE = "NewReplicaSetAvailable";
    static final String TIMED_OUT = "ProgressDeadlineExceeded";
    private static final String PAUSED = "DeploymentPaused";
    /** Kubernetes' sentinel for no deadline. */
    private static final int NO_DEADLINE = Integer.MAX_VALUE;

    private final Deployment deployment;
    private final Limits limits;
    private final DeploymentReplicaSets lineage;
    private final Instant now;
    private final DeploymentStatus before;
    private final DeploymentStatus counts;
    private final Conditions conditions;

    /**
     * Starts a status.
     *
     * @param lineage the ReplicaSets as they will be after this reconciliation's writes
     */
    RolloutStatus(Deployment deployment, Limits limits, DeploymentReplicaSets lineage, Instant now) {
        this.deployment = deployment;
        this.limits = limits;
        this.lineage = lineage;
        this.now = now;
        this.before = requireNonNullElse(deployment.getStatus(), new DeploymentStatus());
        this.conditions = new Conditions(before, now);
        List<ReplicaSet> all = lineage.all();
        int available = Sizes.sum(all, Sizes::reportedAvailable);
        this.counts = new DeploymentStatusBuilder()
                .withObservedGeneration(deployment.getMetadata().getGeneration())
                .withReplicas(Counts.unlessNone(Sizes.sum(all, Sizes::actual)))
                .withUpdatedReplicas(Counts.unlessNone(
                        lineage.current() == null ? 0 : Sizes.actual(lineage.current())))
                .withReadyReplicas(Counts.unlessNone(Sizes.sum(all, Sizes::ready)))
                .withAvailableReplicas(Counts.unlessNone(available))
                .withUnavailableReplicas(
                        Counts.unlessNone(Math.max(0, Sizes.sum(all, Sizes::wanted) - available)))
                .withCollisionCount(before.getCollisionCount())
                .build();
    }

    /** Records a pause or resume, so that paused time does not count against the progress deadline. */
    void paused(boolean paused) {
        if (conditions.says(PROGRESSING, TIMED_OUT)) {
            return;
        }
        if (paused) {
            progress("Unknown", PAUSED, "Deployment is paused");
        } else if (conditions.says(PROGRESSING, PAUSED)) {
            progress("Unknown", "DeploymentResumed", "Deployment is resumed");
        }
    }

    /** Records that the new ReplicaSet was created or found. */
    void found(ReplicaSet current, boolean created) {
        String name = current.getMetadata().getName();
        if (created) {
            progress("True", "NewReplicaSetCreated", "Created new replica set \"" + name + "\"");
        } else if (conditions.find(PROGRESSING) == null) {
            progress("True", "FoundNewReplicaSet", "Found new replica set \"" + name + "\"");
        }
    }

    /** Sets the Available condition. */
    void availability() {
        if (Counts.of(counts.getAvailableReplicas()) >= limits.leastAvailable()) {
            conditions.set(AVAILABLE, "True", "MinimumReplicasAvailable", "Deployment has minimum availability.");
        } else {
            conditions.set(AVAILABLE, "False", "MinimumReplicasUnavailable",
                    "Deployment does not have minimum availability.");
        }
    }

    /** Updates the Progressing condition. Not called for a scaling event or while paused. */
    void estimate() {
        DeploymentCondition known = conditions.find(PROGRESSING);
        boolean idle = Counts.of(counts.getReplicas()) == Counts.of(counts.getUpdatedReplicas())
                && conditions.says(PROGRESSING, COMPLETE);
        if (idle) {
            return;
        }
        ReplicaSet current = lineage.current();
        String subject = current == null
                ? "Deployment \"" + deployment.getMetadata().getName() + "\""
                : "ReplicaSet \"" + current.getMetadata().getName() + "\"";
        if (complete()) {
            progress("True", COMPLETE, subject + " has successfully progressed.");
        } else if (madeProgress()) {
            if (deadline() != null) {
                conditions.renew(PROGRESSING, "True", "ReplicaSetUpdated", subject + " is progressing.");
            }
        } else if (known != null && timedOut(known)) {
            progress("False", TIMED_OUT, subject + " has timed out progressing.");
        }
    }

    /** Copies the ReplicaFailure condition from the current ReplicaSet, or else from an old one. */
    void failures() {
        List<ReplicaSet> all = lineage.all().reversed();
        ReplicaSetCondition failure = all.stream().flatMap(set -> set.getStatus() == null
                ? Stream.<ReplicaSetCondition>empty()
                : set.getStatus().getConditions().stream())
                .filter(one -> REPLICA_FAILURE.equals(one.getType())).findFirst().orElse(null);
        if (failure == null) {
            conditions.remove(REPLICA_FAILURE);
        } else {
            conditions.set(REPLICA_FAILURE, failure.getStatus(), Objects.toString(failure.getReason(), ""),
                    Objects.toString(failure.getMessage(), ""));
        }
    }

    /** Whether exactly the desired number of pods exist, all updated and available. */
    boolean complete() {
        int replicas = limits.replicas();
        return Counts.of(counts.getUpdatedReplicas()) == replicas && Counts.of(counts.getReplicas()) == replicas
                && Counts.of(counts.getAvailableReplicas()) == replicas;
    }

    DeploymentStatus status() {
        if (deadline() == null) {
            conditions.remove(PROGRESSING);
        }
        return new DeploymentStatusBuilder(counts).withConditions(conditions.list()).build();
    }

    /** Returns the time until the progress deadline, or null if none applies. */
    @Nullable
    Duration untilDeadline() {
        DeploymentCondition known = conditions.find(PROGRESSING);
        boolean waits = known != null && deadline() != null && !complete()
                && !List.of(COMPLETE, TIMED_OUT, PAUSED).contains(known.getReason());
        return waits && known != null ? left(known) : null;
    }

    private void progress(String status, String reason, String message) {
        if (deadline() != null) {
            conditions.set(PROGRESSING, status, reason, message);
        }
    }

    private boolean madeProgress() {
        int updated = Counts.of(counts.getUpdatedReplicas());
        int updatedBefore = Counts.of(before.getUpdatedReplicas());
        return updated > updatedBefore
                || Counts.of(counts.getReplicas()) - updated < Counts.of(before.getReplicas()) - updatedBefore
                || Counts.of(counts.getReadyReplicas()) > Counts.of(before.getReadyReplicas())
                || Counts.of(counts.getAvailableReplicas()) > Counts.of(before.getAvailableReplicas());
    }

    private boolean timedOut(DeploymentCondition known) {
        // A completed rollout's timestamp does not apply to the next rollout.
        Duration left = COMPLETE.equals(known.getReason()) ? null : left(known);
        return left != null && !left.isPositive();
    }

    private @Nullable Duration left(DeploymentCondition known) {
        Duration deadline = deadline();
        return deadline == null || known.getLastUpdateTime() == null
                ? null
                : Duration.between(now, Instant.parse(known.getLastUpdateTime()).plus(deadline));
    }

    private @Nullable Duration deadline() {
        Integer seconds = deployment.getSpec().getProgressDeadlineSeconds();
        return seconds == null || seconds == NO_DEADLINE ? null : Duration.ofSeconds(seconds);
    }
}
