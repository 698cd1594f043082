package dev.highlander.controlplane.controllers.replica;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import java.time.Duration;

/** The adapter for {@code apps/v1} ReplicaSets. */
final class ReplicaSets implements ReplicaKind<ReplicaSet> {
    @Override
    public Class<ReplicaSet> type() {
        return ReplicaSet.class;
    }

    @Override
    public String component() {
        return "replicaset-controller";
    }

    @Override
    public LabelQuery selector(ReplicaSet owner) {
        return LabelQuery.of(owner.getSpec().getSelector());
    }

    @Override
    public DesiredReplicas read(ReplicaSet owner) {
        var spec = owner.getSpec();
        ReplicaSetStatus status = requireNonNullElse(owner.getStatus(), new ReplicaSetStatus());
        return new DesiredReplicas(owner, requireNonNullElse(spec.getReplicas(), 1),
                Duration.ofSeconds(Counts.of(spec.getMinReadySeconds())), selector(owner), spec.getTemplate(),
                new ReplicaStatus(Counts.of(status.getReplicas()), Counts.of(status.getFullyLabeledReplicas()),
                        Counts.of(status.getReadyReplicas()), Counts.of(status.getAvailableReplicas()),
                        requireNonNullElse(status.getObservedGeneration(), 0L), status.getConditions()));
    }

    @Override
    public ReplicaSet with(ReplicaSet owner, ReplicaStatus status) {
        return new ReplicaSetBuilder(owner).withNewStatus()
                .withReplicas(status.replicas())
                .withFullyLabeledReplicas(Counts.unlessNone(status.fullyLabeled()))
                .withReadyReplicas(Counts.unlessNone(status.ready()))
                .withAvailableReplicas(Counts.unlessNone(status.available()))
                .withObservedGeneration(status.observedGeneration())
                .withConditions(status.conditions())
                .endStatus().build();
    }
}
