package dev.highlander.controlplane.controllers.replica;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.ReplicationControllerBuilder;
import io.fabric8.kubernetes.api.model.ReplicationControllerCondition;
import io.fabric8.kubernetes.api.model.ReplicationControllerConditionBuilder;
import io.fabric8.kubernetes.api.model.ReplicationControllerStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetConditionBuilder;
import java.time.Duration;
import java.util.Map;

/** The adapter for legacy {@code v1} ReplicationControllers, whose selector is a label map. */
final class ReplicationControllers implements ReplicaKind<ReplicationController> {
    @Override
    public Class<ReplicationController> type() {
        return ReplicationController.class;
    }

    @Override
    public String component() {
        return "replication-controller";
    }

    @Override
    public LabelQuery selector(ReplicationController owner) {
        Map<String, String> labels = requireNonNullElse(owner.getSpec().getSelector(), Map.of());
        return labels.isEmpty()
                ? LabelQuery.NOTHING
                : LabelQuery.of(new LabelSelectorBuilder().withMatchLabels(labels).build());
    }

    @Override
    public DesiredReplicas read(ReplicationController owner) {
        var spec = owner.getSpec();
        ReplicationControllerStatus status = requireNonNullElse(owner.getStatus(), new ReplicationControllerStatus());
        return new DesiredReplicas(owner, requireNonNullElse(spec.getReplicas(), 1),
                Duration.ofSeconds(Counts.of(spec.getMinReadySeconds())), selector(owner), spec.getTemplate(),
                new ReplicaStatus(Counts.of(status.getReplicas()), Counts.of(status.getFullyLabeledReplicas()),
                        Counts.of(status.getReadyReplicas()), Counts.of(status.getAvailableReplicas()),
                        requireNonNullElse(status.getObservedGeneration(), 0L),
                        status.getConditions().stream().map(ReplicationControllers::common).toList()));
    }

    @Override
    public ReplicationController with(ReplicationController owner, ReplicaStatus status) {
        return new ReplicationControllerBuilder(owner).withNewStatus()
                .withReplicas(status.replicas())
                .withFullyLabeledReplicas(Counts.unlessNone(status.fullyLabeled()))
                .withReadyReplicas(Counts.unlessNone(status.ready()))
                .withAvailableReplicas(Counts.unlessNone(status.available()))
                .withObservedGeneration(status.observedGeneration())
                .withConditions(status.conditions().stream().map(ReplicationControllers::own).toList())
                .endStatus().build();
    }

    private static ReplicaSetCondition common(ReplicationControllerCondition own) {
        return new ReplicaSetConditionBuilder().withType(own.getType()).withStatus(own.getStatus())
                .withLastTransitionTime(own.getLastTransitionTime()).withReason(own.getReason())
                .withMessage(own.getMessage()).build();
    }

    private static ReplicationControllerCondition own(ReplicaSetCondition common) {
        return new ReplicationControllerConditionBuilder().withType(common.getType()).withStatus(common.getStatus())
                .withLastTransitionTime(common.getLastTransitionTime()).withReason(common.getReason())
                .withMessage(common.getMessage()).build();
    }
}
