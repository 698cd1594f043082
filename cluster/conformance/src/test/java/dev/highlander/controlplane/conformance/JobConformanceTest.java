package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors Kubernetes' Job conformance tests. */
@Tag("conformance")
@DisplayName("Job")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class JobConformanceTest {
    private final SimulatedCluster cluster;
    private final KubernetesClient client;
    private TestNamespace here;

    JobConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.client();
    }

    @BeforeEach
    void ownNamespace() {
        here = TestNamespace.in(cluster, "job");
    }

    @Test
    @DisplayName("should adopt matching orphans and release non-matching pods")
    void adoptsAndReleases() {
        here.create(job("run", 2, 2));
        eventually(() -> assertThat(pods()).hasSize(2).allSatisfy(pod -> assertThat(phase(pod)).isEqualTo("Running")));
        Pod orphan = pods().getFirst();
        edit(orphan, pod -> new PodBuilder(pod).editMetadata().withOwnerReferences(List.of()).endMetadata().build());
        eventually(() -> assertThat(TestNamespace.owners(here.now(orphan))).containsExactly("j"));
        eventually(() -> assertThat(here.now(orphan).getMetadata().getFinalizers())
                .containsExactly("batch.kubernetes.io/job-tracking"));

        edit(orphan, pod -> new PodBuilder(pod).editMetadata().withLabels(Map.of()).endMetadata().build());
        eventually(() -> {
            assertThat(TestNamespace.owners(here.now(orphan))).isEmpty();
            assertThat(here.now(orphan).getMetadata().getFinalizers()).isEmpty();
            assertThat(status().getStatus().getActive()).isEqualTo(2);
        });
    }

    @Test
    @DisplayName("should allow to use a pod failure policy to ignore failure matching on DisruptionTarget condition")
    void ignoresDisruptions(@TempDir Path directory) throws IOException {
        // Use a separate clock to skip the backoff before the replacement pod.
        try (FastForwardTime hurried = new FastForwardTime();
                SimulatedCluster own = new SimulatedCluster(directory, hurried.time(), hurried.time().clock())) {
            here = TestNamespace.in(own, "job");
            here.create(
                    new JobBuilder(job("run", 1, 1)).editSpec().withBackoffLimit(0).withNewPodFailurePolicy()
                            .addNewRule().withAction("Ignore").addNewOnPodCondition().withType("DisruptionTarget")
                            .withStatus("True").endOnPodCondition().endRule().endPodFailurePolicy().endSpec().build());
            eventually(() -> assertThat(pods()).singleElement()
                    .satisfies(pod -> assertThat(phase(pod)).isEqualTo("Running")));
            Pod first = pods().getFirst();
            own.client().pods().resource(first).evict(new EvictionBuilder().withNewMetadata().withNamespace(here.name())
                    .withName(first.getMetadata().getName()).endMetadata().build());
            eventually(() -> assertThat(pods()).isEmpty());
            hurried.pass(Duration.ofSeconds(11));
            eventually(() -> assertThat(pods()).singleElement().satisfies(pod -> {
                assertThat(pod.getMetadata().getUid()).isNotEqualTo(first.getMetadata().getUid());
                assertThat(phase(pod)).isEqualTo("Running");
            }));
            assertThat(status().getStatus().getFailed()).isNull();
            assertThat(status().getStatus().getConditions()).isEmpty();
        }
    }

    @Test
    @DisplayName("should allow to use the pod failure policy on exit code to fail the job early")
    void failsEarlyByExitCode() {
        here.create(new JobBuilder(job("fail", 1, 1)).editSpec().withBackoffLimit(2).withNewPodFailurePolicy()
                .addNewRule()
                .withAction("FailJob").withNewOnExitCodes().withOperator("In").withValues(42).endOnExitCodes().endRule()
                .endPodFailurePolicy().endSpec().build());
        eventually(() -> assertThat(status().getStatus().getConditions())
                .extracting(JobCondition::getType, JobCondition::getReason)
                .containsExactly(tuple("FailureTarget", "PodFailurePolicy"), tuple("Failed", "PodFailurePolicy")));
        assertThat(status().getStatus().getFailed()).isEqualTo(1);
    }

    @Test
    @DisplayName("should apply changes to a job status")
    void statusMayBeWritten() {
        Job job = here.create(job("run", 2, 2));
        eventually(() -> assertThat(status().getStatus().getReady()).isEqualTo(2));
        String started = "2026-01-01T12:00:00Z";
        Job patched = client.resource(job).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"annotations\":{\"patchedstatus\":\"true\"}},\"status\":{\"startTime\":\"" + started
                        + "\"}}");
        assertThat(patched.getStatus().getStartTime()).isEqualTo(started);
        assertThat(patched.getMetadata().getAnnotations()).containsEntry("patchedstatus", "true");

        String later = "2026-01-01T12:00:01Z";
        Job updated = client.resource(new JobBuilder(status()).editStatus().withStartTime(later).endStatus().build())
                .updateStatus();
        assertThat(updated.getStatus().getStartTime()).isEqualTo(later);
        String path = "/apis/batch/v1/namespaces/" + here.name() + "/jobs/j/status";
        assertThat(client.raw(path)).contains(job.getMetadata().getUid());
    }

    @Test
    @DisplayName("should create pods for an Indexed job with completion indexes and specified hostname")
    void podsHaveIndexesAndHostNames() {
        here.create(new JobBuilder(job("succeed", 4, 2)).editSpec().withCompletionMode("Indexed").endSpec().build());
        eventually(() -> assertThat(types()).contains("Complete"));
        assertThat(status().getStatus().getCompletedIndexes()).isEqualTo("0-3");
        assertThat(pods()).extracting(pod -> pod.getMetadata().getAnnotations()
                .get("batch.kubernetes.io/job-completion-index"), pod -> pod.getSpec().getHostname())
                .containsExactlyInAnyOrder(tuple("0", "j-0"), tuple("1", "j-1"), tuple("2", "j-2"), tuple("3", "j-3"));
    }

    @Test
    @DisplayName("should delete a job")
    void takesItsPodsAlong() {
        Job job = here.create(job("run", 2, 2));
        eventually(() -> assertThat(status().getStatus().getActive()).isEqualTo(2));
        client.resource(job).delete();
        eventually(() -> {
            assertThat(client.resource(job).get()).isNull();
            assertThat(pods()).isEmpty();
        });
    }

    @Test
    @DisplayName("should manage the lifecycle of a job")
    void lifecycle() {
        List<String> seen = new CopyOnWriteArrayList<>();
        var jobs = client.batch().v1().jobs().inNamespace(here.name());
        try (var _ = jobs.watch(new Watcher<Job>() {
            @Override
            public void eventReceived(Action action, Job job) {
                seen.add(action + " suspended=" + job.getSpec().getSuspend() + " "
                        + job.getMetadata().getLabels().getOrDefault("patched", "no"));
            }

            @Override
            public void onClose(WatcherException cause) {
                // The test ends it.
            }
        })) {
            Job job = here.create(new JobBuilder(job("succeed", 1, 1)).editSpec().withSuspend(true).endSpec().build());
            client.resource(job).patch(PatchContext.of(PatchType.STRATEGIC_MERGE),
                    "{\"metadata\":{\"labels\":{\"patched\":\"yes\"}}}");
            eventually(() -> assertThat(seen).contains("MODIFIED suspended=true yes"));
            edited(jobs.withName("j"), one -> new JobBuilder(one).editSpec().withSuspend(false).endSpec().build());
            eventually(() -> assertThat(seen).contains("MODIFIED suspended=false yes"));
            assertThat(client.batch().v1().jobs().inAnyNamespace().withLabel("patched", "yes").list().getItems())
                    .hasSize(1);
            eventually(() -> assertThat(types()).contains("Complete"));
            jobs.withLabel("patched", "yes").delete();
            eventually(() -> assertThat(seen).contains("DELETED suspended=false yes"));
            assertThat(jobs.withLabel("patched", "yes").list().getItems()).isEmpty();
        }
    }

    @Test
    @DisplayName("should run a job to completion when tasks sometimes fail and are locally restarted")
    void completesAfterLocalRestarts() {
        here.create(new JobBuilder(job("recover", 4, 2)).editSpec().editTemplate().editSpec()
                .withRestartPolicy("OnFailure").endSpec().endTemplate().endSpec().build());
        eventually(() -> assertThat(types()).contains("Complete"));
        assertThat(status().getStatus().getSucceeded()).isEqualTo(4);
        assertThat(pods()).hasSize(4).allSatisfy(
                pod -> assertThat(pod.getStatus().getContainerStatuses().getFirst().getRestartCount()).isEqualTo(1));
    }

    private static Job job(String outcome, int completions, int parallelism) {
        return new JobBuilder().withNewMetadata().withName("j").endMetadata().withNewSpec()
                .withCompletions(completions).withParallelism(parallelism).withNewTemplate().withNewMetadata()
                .addToLabels("outcome", outcome).endMetadata().withNewSpec().withRestartPolicy("Never")
                .withTerminationGracePeriodSeconds(1L).addNewContainer().withName("main").withImage("i:1")
                .endContainer().endSpec().endTemplate().endSpec().build();
    }

    private Job status() {
        return here.client().batch().v1().jobs().inNamespace(here.name()).withName("j").require();
    }

    private List<String> types() {
        return status().getStatus().getConditions().stream().map(JobCondition::getType).toList();
    }

    private List<Pod> pods() {
        return here.client().pods().inNamespace(here.name()).list().getItems();
    }

    private void edit(Pod pod, UnaryOperator<Pod> change) {
        edited(client.pods().inNamespace(here.name()).withName(pod.getMetadata().getName()), change);
    }

    private static String phase(Pod pod) {
        return pod.getStatus().getPhase();
    }
}
