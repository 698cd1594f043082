package dev.highlander.controlplane.controllers.deployment;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.DeploymentConditionBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a Deployment's conditions. A changed condition moves to the end of the list, as in Kubernetes, because clients
 * look there for the latest change.
 */
final class Conditions {
    static final String AVAILABLE = "Available";
    static final String PROGRESSING = "Progressing";
    static final String REPLICA_FAILURE = "ReplicaFailure";

    private final List<DeploymentCondition> all;
    private final String now;

    /** Starts from a status's conditions. Changes are timestamped with {@code now}. */
    Conditions(@Nullable DeploymentStatus status, Instant now) {
        this.all = new ArrayList<>(status == null
                ? List.of()
                : requireNonNullElse(status.getConditions(), List.<DeploymentCondition>of()));
        this.now = now.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** The condition of that type, or null. */
    @Nullable
    DeploymentCondition find(String type) {
        return all.stream().filter(one -> type.equals(one.getType())).findFirst().orElse(null);
    }

    /** Whether there is a condition of that type with that reason. */
    boolean says(String type, String reason) {
        DeploymentCondition found = find(type);
        return found != null && reason.equals(found.getReason());
    }

    /** Sets a condition, unless it has that status for that reason already. */
    void set(String type, String status, String reason, String message) {
        DeploymentCondition before = find(type);
        if (before == null || !status.equals(before.getStatus()) || !reason.equals(before.getReason())) {
            renew(type, status, reason, message);
        }
    }

    /** Sets a condition and its lastUpdateTime, even if nothing else changes. */
    void renew(String type, String status, String reason, String message) {
        DeploymentCondition before = find(type);
        String since = before != null && status.equals(before.getStatus()) ? before.getLastTransitionTime() : now;
        remove(type);
        all.add(new DeploymentConditionBuilder().withType(type).withStatus(status).withReason(reason)
                .withMessage(message).withLastUpdateTime(now).withLastTransitionTime(since).build());
    }

    void remove(String type) {
        all.removeIf(one -> type.equals(one.getType()));
    }

    List<DeploymentCondition> list() {
        return List.copyOf(all);
    }
}
