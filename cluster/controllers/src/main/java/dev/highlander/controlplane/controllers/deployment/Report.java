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
 * What a deployment's status says: how many pods there are, and whether the roll-out gets on. {@code kubectl rollout status} waits for it.
 *
 * <p>A roll-out gets on when there are more new pods, fewer old ones, or more of them ready or available. When none of this happens for
 * {@code progressDeadlineSeconds}, the status says so; nothing else follows from it.
 */
final class Report {
    static final String COMPLETE = "NewReplicaSetAvailable";
    static final String TIMED_OUT = "ProgressDeadlineExceeded";
    private static final String PAUSED = "DeploymentPaused";
    /** What Kubernetes takes for a deadline that was not set. */
    private static final int NO_DEADLINE = Integer.MAX_VALUE;

    private final Deployment deployment;
    private final Limits limits;
    private final Lineage lineage;
    private final Instant now;
    private final DeploymentStatus before;
    private final DeploymentStatus counts;
    private final Conditions conditions;

    /**
     * Begins a status.
     *
     * @param lineage the replica sets as they will be when all writes of this turn are done
     */
    Report(Deployment deployment, Limits limits, Lineage lineage, Instant now) {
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

    /** Notes that the deployment is paused, or no longer, so that the time of its rest does not count against the deadline. */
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

    /** Notes the replica set that has the new template. */
    void found(ReplicaSet current, boolean created) {
        String name = current.getMetadata().getName();
        if (created) {
            progress("True", "NewReplicaSetCreated", "Created new replica set \"" + name + "\"");
        } else if (conditions.find(PROGRESSING) == null) {
            progress("True", "FoundNewReplicaSet", "Found new replica set \"" + name + "\"");
        }
    }

    /** Notes whether enough pods are available. */
    void availability() {
        if (Counts.of(counts.getAvailableReplicas()) >= limits.leastAvailable()) {
            conditions.set(AVAILABLE, "True", "MinimumReplicasAvailable", "Deployment has minimum availability.");
        } else {
            conditions.set(AVAILABLE, "False", "MinimumReplicasUnavailable",
                    "Deployment does not have minimum availability.");
        }
    }

    /** Notes how the roll-out gets on. Not for a turn that only scales, nor while the deployment is paused. */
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
        } else if (gotOn()) {
            if (deadline() != null) {
                conditions.renew(PROGRESSING, "True", "ReplicaSetUpdated", subject + " is progressing.");
            }
        } else if (known != null && timedOut(known)) {
            progress("False", TIMED_OUT, subject + " has timed out progressing.");
        }
    }

    /** Notes why pods cannot be created or deleted, if so: what the current replica set says, or else what an old one does. */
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

    /** Whether all pods are new ones, as many as wanted, and available. */
    boolean complete() {
        int replicas = limits.replicas();
        return Counts.of(counts.getUpdatedReplicas()) == replicas && Counts.of(counts.getReplicas()) == replicas
                && Counts.of(counts.getAvailableReplicas()) == replicas;
    }

    /** The status as it has become. */
    DeploymentStatus status() {
        if (deadline() == null) {
            conditions.remove(PROGRESSING);
        }
        return new DeploymentStatusBuilder(counts).withConditions(conditions.list()).build();
    }

    /** How long the roll-out has left to get on; null if that does not matter now. */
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

    private boolean gotOn() {
        int updated = Counts.of(counts.getUpdatedReplicas());
        int updatedBefore = Counts.of(before.getUpdatedReplicas());
        return updated > updatedBefore
                || Counts.of(counts.getReplicas()) - updated < Counts.of(before.getReplicas()) - updatedBefore
                || Counts.of(counts.getReadyReplicas()) > Counts.of(before.getReadyReplicas())
                || Counts.of(counts.getAvailableReplicas()) > Counts.of(before.getAvailableReplicas());
    }

    private boolean timedOut(DeploymentCondition known) {
        // A finished roll-out says nothing about the next one, which has yet to begin.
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
