package dev.highlander.workloads.pipeline.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.cron.CronStrategy;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.sets.StuckPods;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ObjectStatusTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void aServiceIsHealthyWhenExactlyThePodsThatAreWantedAreReady() {
        assertThat(report(deployment(3, 2, 3, 3, 3))).extracting(WorkloadStatus::phase, WorkloadStatus::healthy,
                WorkloadStatus::readyReplicas, WorkloadStatus::selector)
                .containsExactly(Phase.Running, true, 3, "app=api");
        assertThat(report(deployment(3, 1, 3, 3, 3))).as("what is said is of an earlier wish")
                .extracting(WorkloadStatus::phase, WorkloadStatus::healthy).containsExactly(Phase.Replacing, false);
        assertThat(report(deployment(3, 2, 4, 4, 3)).phase()).as("an old pod is still there")
                .isEqualTo(Phase.Replacing);
        assertThat(report(deployment(3, 2, 3, 1, 3)).condition(Condition.HEALTHY).orElseThrow().message())
                .isEqualTo("1 of 3 pods are ready");
    }

    @Test
    void aCrashLoopingPodIsReported() {
        WorkloadStatus status = report(deployment(1, 2, 1, 0, 1),
                pod(1, "a", 4, "waiting: {reason: CrashLoopBackOff}"));
        assertThat(status.phase()).isEqualTo(Phase.BackingOff);
        assertThat(status.lastError()).isEqualTo("main exited with code 3");
        assertThat(status.restarts()).isEqualTo(4);
    }

    @Test
    void aSuspendedServiceIsStoppedOnceItsLastPodHasGone() {
        Pod ending = pod(1, "a", 0, "running: {}");
        assertThat(report(deployment(0, 2, 0, 0, 0), ending).phase()).isEqualTo(Phase.Stopping);
        assertThat(report(deployment(0, 2, 0, 0, 0))).extracting(WorkloadStatus::phase, WorkloadStatus::active,
                WorkloadStatus::healthy).containsExactly(Phase.Suspended, false, true);
    }

    @Test
    void aCronJobIsUnhealthyAfterARunThatFailedUntilOneSucceeds() {
        WorkloadStatus failed = report(cron("lastSuccessfulTime: \"2025-12-31T00:01:00Z\""));
        assertThat(failed).extracting(WorkloadStatus::phase, WorkloadStatus::active, WorkloadStatus::healthy,
                WorkloadStatus::lastError)
                .containsExactly(Phase.Scheduled, true, false, "the run of 2026-01-01T00:00:00Z did not succeed");
        assertThat(report(cron("lastSuccessfulTime: \"2026-01-01T00:01:00Z\"")).healthy()).isTrue();
        WorkloadStatus running = report(cron("active: [{name: report-1}]"));
        assertThat(running).extracting(WorkloadStatus::phase, WorkloadStatus::healthy, WorkloadStatus::activeJobs)
                .containsExactly(Phase.Running, true, 1);
    }

    @Test
    void aPodThatCannotStartDoesNotBlockAPersistentSetsUpdate() {
        StatefulSet set = read(StatefulSet.class, """
                metadata: {name: q}
                spec: {replicas: 1, selector: {matchLabels: {app: q}}, template: {}}
                status: {updateRevision: b}
                """);
        Pod stuck = pod(1, "a", 0, "waiting: {reason: ImagePullBackOff}");
        Pod neverReady = pod(2, "a", 0, "running: {}");
        Pod ready = pod(3, "a", 0, "running: {}");
        ready.getStatus()
                .setConditions(List.of(new PodConditionBuilder().withType("Ready").withStatus("True").build()));
        assertThat(StuckPods.of(set,
                List.of(stuck, neverReady, ready, pod(1, "b", 0, "waiting: {reason: ImagePullBackOff}"))))
                .containsExactly(stuck, neverReady);
    }

    private static WorkloadStatus report(HasMetadata main, Pod... pods) {
        ObjectStatus status = main instanceof CronJob cron
                ? CronStrategy.status(cron, List.of(pods), Optional.empty())
                : ReplicaStatus.of(main, List.of(pods), pod -> new PodFacts(pod).lastError(), false, Optional.empty());
        return status.status(Plan.IN_SYNC, Optional.empty(), 2, WorkloadStatus.UNKNOWN, NOW);
    }

    private static Deployment deployment(int wanted, int seen, int pods, int ready, int upToDate) {
        return read(Deployment.class, """
                metadata: {name: api, generation: 2}
                spec: {replicas: %s, selector: {matchLabels: {app: api}}, template: {}}
                status: {observedGeneration: %s, replicas: %s, readyReplicas: %s, updatedReplicas: %s}
                """.formatted(wanted, seen, pods, ready, upToDate));
    }

    private static CronJob cron(String status) {
        return read(CronJob.class, """
                metadata: {name: report}
                spec: {schedule: "@daily", suspend: false, jobTemplate: {}}
                status: {lastScheduleTime: "2026-01-01T00:00:00Z", %s}
                """.formatted(status));
    }

    private static Pod pod(int second, String revision, int restarts, String state) {
        return read(Pod.class,
                """
                        metadata: {name: api-1, creationTimestamp: "2026-01-01T00:00:0%sZ", labels: {controller-revision-hash: %s}}
                        spec: {containers: []}
                        status:
                          phase: Running
                          containerStatuses:
                            - {name: main, restartCount: %s, state: {%s}, lastState: {terminated: {exitCode: 3}}}
                        """
                        .formatted(second, revision, restarts, state));
    }

    private static <T> T read(Class<T> type, String yaml) {
        return new KubernetesSerialization().unmarshal(yaml, type);
    }
}
