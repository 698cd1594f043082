package dev.highlander.workloads.guard.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.guard.lease.GuardReports;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.lease.Recovery;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutageRecorderTest {
    private static final Instant GRANT = Instant.parse("2026-01-01T12:00:00.500Z");
    private static final LeaseRecord LEASE = new LeaseRecord("1", Map.of(Field.HOLDER, "new", Field.POD_UID, "uid",
            Field.CAUSE, "expired", Field.ACQUIRED, GRANT.toString(), Field.GAP_MILLIS, "15500", Field.EPOCH, "2"));

    private final Pod pod = new PodBuilder().withNewMetadata().withName("new").withUid("uid").endMetadata()
            .withNewSpec().addNewInitContainer().withName(GuardedPod.AGENT).endInitContainer().endSpec().build();
    private final List<String> writes = new ArrayList<>();
    private int rejection;
    private OutageRecorder recorder = new OutageRecorder(this::patch, new WorkloadMemory());

    @Test
    void theOutageEndsAtTheFirstReadinessAndSurvivesARestartAndAFlap() {
        observe(false, -5, 1);
        assertThat(status().lastFailoverOutage()).isEmpty();
        recorder = new OutageRecorder(this::patch, new WorkloadMemory());
        observe(false, -5, 200);
        observe(true, 366, 370);
        assertThat(status().lastFailoverOutage()).isEqualTo("6 min 21 s");

        recorder = new OutageRecorder(this::patch, new WorkloadMemory());
        observe(false, 900, 901);
        observe(true, 950, 951);
        assertThat(status().lastFailoverOutageMillis()).isEqualTo(381_000);
        assertThat(status().lastFailoverGapMillis()).isEqualTo(15_500);
        assertThat(writes).hasSize(1);
    }

    @Test
    void aControllerThatComesLateRecordsOnlyWhatCannotHaveBeenAFlap() {
        observe(false, 900, 901);
        observe(true, 950, 951);
        assertThat(writes).isEmpty();

        observe(true, 9, 5000);
        assertThat(status().lastFailoverOutage()).isEqualTo("24 s");
    }

    @Test
    void aFlapOfAPodThatStayedReadyThroughItsFailoverIsNoRecovery() {
        observe(true, -600, 1);
        observe(true, -600, 20);
        observe(false, 900, 901);
        observe(true, 950, 951);
        assertThat(writes).isEmpty();
    }

    @Test
    void aStandbyThatWasReadyBeforeCountsFromItsLabel() {
        pod.getSpec().getInitContainers().getFirst().getEnv().add(new EnvVar("GUARD_LABELS_HOLDER", "true", null));
        observe(true, -600, 1);
        assertThat(writes).isEmpty();
        pod.getMetadata().getLabels().put(PodLayout.ROLE_LABEL, PodLayout.HOLDER);
        observe(true, -600, 30);
        assertThat(status().lastFailoverOutage()).isEqualTo("45 s");
    }

    @Test
    void theAnnotationOfAnEarlierFailoverDoesNotCount() {
        pod.getMetadata().getAnnotations().put(Recovery.ANNOTATION, "2025-01-01T00:00:00Z,99000");
        observe(false, -5, 1);
        assertThat(status().lastFailoverOutage()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"409,2", "500,2", "403,1"})
    void aWriteIsRepeatedUnlessItIsRejectedForGood(int code, int attempts) {
        rejection = code;
        observe(true, 9, 10);
        observe(true, 9, 11);
        assertThat(writes).hasSize(attempts);
    }

    private void observe(boolean ready, int since, int now) {
        pod.setStatus(new PodBuilder().withNewStatus().addNewCondition().withType("Ready")
                .withStatus(ready ? "True" : "False")
                .withLastTransitionTime(at(since).toString()).endCondition().endStatus().build().getStatus());
        recorder.record(snapshot(at(now)));
    }

    private void patch(Pod target, ObjectNode patch) {
        String value = patch.at("/metadata/annotations").path(Recovery.ANNOTATION).asText();
        writes.add(value);
        if (rejection != 0) {
            throw new KubernetesClientException("rejected", rejection, null);
        }
        target.getMetadata().getAnnotations().put(Recovery.ANNOTATION, value);
    }

    private GuardStatus status() {
        return GuardReports.of(snapshot(GRANT)).status();
    }

    private GuardSnapshot snapshot(Instant now) {
        return new GuardSnapshot(
                new GuardTarget(new WorkloadKey(WorkloadKind.SERVICE, "default", "db"), List.of(pod), Optional.empty(),
                        Optional.empty(), () -> false),
                List.of(new ObservedLease("lease", List.of(pod), LeaseView.of(LEASE, Duration.ofSeconds(15), false))),
                now);
    }

    private static Instant at(int second) {
        return GRANT.truncatedTo(ChronoUnit.SECONDS).plusSeconds(second);
    }
}
