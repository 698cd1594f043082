package dev.highlander.workloads.guard.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.ownership.time.TimeSource.Cancellable;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.controller.GuardedPods;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.outage.OutageEstimator;
import dev.highlander.workloads.guard.outage.OutageFacts;
import dev.highlander.workloads.guard.pod.ForcedDeletion;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import dev.highlander.workloads.pipeline.status.GuardCoverage;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemovalTrialTest implements TimeSource {
    private final Pod holder = GuardedPods
            .running(GuardedPods.of("db", "a", "containers: [{name: main, image: app, command: [serve]}]"));
    private final RemovalTrial trial = new RemovalTrial(this::dryRun, this::patch, new WorkloadMemory(), this);
    private Duration elapsed = Duration.ZERO;
    private int response = 200;
    private int dryRuns;

    @ParameterizedTest
    @ValueSource(ints = {400, 403, 422})
    void aPolicyAgainstForcedDeletionShowsInStatusAndEstimateUntilItIsGone(int code) {
        response = code;
        run();
        assertThat(warnings()).singleElement().asString().contains("policy no-force denied it", "exempt");
        OutageFacts facts = new OutageFacts(holder, Optional.empty(), true, false, false,
                new OutageFacts.Controller.Present(VolumeClassifier.DEFAULT, List.of()),
                new OutageFacts.Storage(PodStorage.NONE, Set.of(), List.of()),
                new OutageFacts.Candidates.Unknown("none was read"));
        assertThat(OutageEstimator.estimate(facts).parts())
                .anyMatch(part -> part.large() && part.cause().contains("no-force"));

        response = 200;
        run();
        assertThat(dryRuns).isEqualTo(1);
        elapsed = Duration.ofMinutes(10);
        run();
        assertThat(warnings()).isEmpty();
    }

    @Test
    void anErrorOfTheServerIsNoDenial() {
        response = 500;
        run();
        assertThat(warnings()).isEmpty();
    }

    private void run() {
        LeaseRecord held = LeaseRecord.fresh().with(LeaseRecord.Field.HOLDER, "db").with(LeaseRecord.Field.POD_UID,
                "db");
        GuardTarget target = new GuardTarget(new WorkloadKey(WorkloadKind.SERVICE, "default", "db"), List.of(holder),
                Optional.empty(), Optional.empty(), () -> false);
        LeaseView view = LeaseView.of(held.with(LeaseRecord.Field.RELEASED, ""), Duration.ofHours(1), false);
        trial.run(new GuardSnapshot(target, List.of(new ObservedLease("lease", List.of(holder), view)), Instant.EPOCH));
    }

    private List<String> warnings() {
        return GuardCoverage.ofInjected(List.of(holder), Optional.empty(), "db").warnings();
    }

    private void dryRun(Pod pod) {
        assertThat(pod).isEqualTo(holder);
        dryRuns++;
        if (response != 200) {
            throw new KubernetesClientException(
                    new StatusBuilder().withCode(response).withMessage("policy no-force\ndenied it").build());
        }
    }

    private void patch(Pod pod, ObjectNode patch) {
        JsonNode value = patch.at("/metadata/annotations").path(ForcedDeletion.ANNOTATION);
        pod.getMetadata().getAnnotations().compute(ForcedDeletion.ANNOTATION, (_, _) -> value.textValue());
    }

    @Override
    public long nanos() {
        return elapsed.toNanos();
    }

    @Override
    public Cancellable after(Duration delay, Runnable task) {
        throw new UnsupportedOperationException();
    }
}
