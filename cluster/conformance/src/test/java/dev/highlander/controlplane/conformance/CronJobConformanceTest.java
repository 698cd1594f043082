package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.controllers.Controllers;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Mirrors Kubernetes' CronJob conformance tests, on a manual clock. There are no nodes, so a Job runs until the test
 * finishes it.
 */
@Tag("conformance")
@DisplayName("CronJob")
@Tag("integration")
class CronJobConformanceTest {
    private static final String NAMESPACE = "default";
    private static final Duration BOUND = Duration.ofSeconds(60);

    private static final ManualTime TIME = new ManualTime(Instant.parse("2026-01-01T12:00:10Z"));
    private static TestCluster cluster;
    private static KubernetesClient client;
    private static Controllers controllers;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(TestCluster.Options.defaults().in(TIME));
        client = cluster.client();
        controllers = Controllers.start(client, Controllers.Options.DEFAULT, TIME, TIME.clock());
        await().atMost(BOUND).until(controllers::ready);
    }

    @AfterAll
    static void stop() {
        controllers.close();
        cluster.close();
    }

    @AfterEach
    void leaveNothing() {
        client.batch().v1().cronjobs().inNamespace(NAMESPACE).delete();
        // The garbage collector's retries wait for the clock.
        eventually(() -> {
            TIME.advance(Duration.ofMinutes(1));
            assertThat(jobs()).isEmpty();
        });
    }

    @Test
    @DisplayName("should not schedule jobs when suspended")
    void suspended() {
        create("suspended", "Allow", true);
        create("witness", "Allow", false);
        minutePasses();
        eventually(() -> assertThat(status("witness").getStatus().getActive()).hasSize(1));
        minutePasses();
        eventually(() -> assertThat(status("witness").getStatus().getActive()).hasSize(2));
        assertThat(jobs()).hasSize(2);
        assertThat(status("suspended").getStatus().getActive()).isNullOrEmpty();
    }

    @Test
    @DisplayName("should not schedule new jobs when ForbidConcurrent")
    void forbidden() {
        create("forbid", "Forbid", false);
        minutePasses();
        eventually(() -> assertThat(status("forbid").getStatus().getActive()).hasSize(1));
        String first = jobs().getFirst().getMetadata().getUid();
        minutePasses();
        eventually(() -> assertThat(reasons("forbid")).contains("JobAlreadyActive"));
        assertThat(jobs()).extracting(job -> job.getMetadata().getUid()).containsExactly(first);
    }

    @Test
    @DisplayName("should replace jobs when ReplaceConcurrent")
    void replaced() {
        create("replace", "Replace", false);
        minutePasses();
        eventually(() -> assertThat(status("replace").getStatus().getActive()).hasSize(1));
        String first = jobs().getFirst().getMetadata().getUid();
        minutePasses();
        eventually(() -> {
            assertThat(jobs()).singleElement().satisfies(
                    job -> assertThat(job.getMetadata().getUid()).isNotEqualTo(first));
            assertThat(status("replace").getStatus().getActive()).extracting(ObjectReference::getUid)
                    .containsExactly(jobs().getFirst().getMetadata().getUid());
        });
    }

    @Test
    @DisplayName("should schedule multiple jobs concurrently")
    void concurrent() {
        create("concurrent", "Allow", false);
        minutePasses();
        eventually(() -> assertThat(status("concurrent").getStatus().getActive()).hasSize(1));
        minutePasses();
        eventually(() -> assertThat(status("concurrent").getStatus().getActive()).hasSize(2));
        String minutes = String.valueOf(TIME.clock().instant().getEpochSecond() / 60);
        assertThat(jobs()).extracting(job -> job.getMetadata().getName()).contains("concurrent-" + minutes);
        assertThat(reasons("concurrent")).containsOnly("SuccessfulCreate");
    }

    @Test
    @DisplayName("should support CronJob API operations")
    void operations() {
        List<String> seen = new CopyOnWriteArrayList<>();
        var cronJobs = client.batch().v1().cronjobs().inNamespace(NAMESPACE);
        try (var _ = cronJobs.watch(new Watcher<CronJob>() {
            @Override
            public void eventReceived(Action action, CronJob cronJob) {
                seen.add(action + " " + cronJob.getMetadata().getName());
            }

            @Override
            public void onClose(WatcherException cause) {
                // The test ends it.
            }
        })) {
            CronJob one = create("one", "Allow", true);
            create("two", "Allow", true);
            assertThat(client.raw("/apis/batch/v1")).contains("cronjobs/status");
            assertThat(cronJobs.withName("one").require().getMetadata().getUid()).isEqualTo(one.getMetadata().getUid());
            assertThat(cronJobs.list().getItems()).hasSize(2);
            assertThat(client.batch().v1().cronjobs().inAnyNamespace().list().getItems()).hasSize(2);

            CronJob patched = client.resource(one).patch(PatchContext.of(PatchType.JSON_MERGE),
                    "{\"metadata\":{\"annotations\":{\"patched\":\"true\"}}}");
            assertThat(patched.getMetadata().getAnnotations()).containsEntry("patched", "true");
            CronJob updated = edited(cronJobs.withName("one"), cronJob -> new CronJobBuilder(cronJob).editMetadata()
                    .addToAnnotations("updated", "true").endMetadata().build());
            assertThat(updated.getMetadata().getAnnotations()).containsKeys("patched", "updated");

            CronJob status = client.resource(one).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                    "{\"status\":{\"lastScheduleTime\":\"2026-01-01T11:00:00Z\"}}");
            assertThat(status.getStatus().getLastScheduleTime()).isEqualTo("2026-01-01T11:00:00Z");
            assertThat(client.resource(new CronJobBuilder(status("one")).editOrNewStatus()
                    .withLastScheduleTime("2026-01-01T11:01:00Z").endStatus().build()).updateStatus().getStatus()
                    .getLastScheduleTime()).isEqualTo("2026-01-01T11:01:00Z");
            assertThat(client.raw("/apis/batch/v1/namespaces/default/cronjobs/one/status")).contains("11:01:00Z");

            cronJobs.withName("one").delete();
            cronJobs.delete();
            assertThat(cronJobs.list().getItems()).isEmpty();
            eventually(() -> assertThat(seen).contains("ADDED one", "MODIFIED one", "DELETED one", "DELETED two"));
        }
    }

    /**
     * The jump may come after a reconciliation has read the clock and before it sets its timer, which a manual clock would then never fire. So
     * each CronJob is changed too.
     */
    private static void minutePasses() {
        TIME.advance(Duration.ofMinutes(1));
        for (CronJob cronJob : client.batch().v1().cronjobs().inNamespace(NAMESPACE).list().getItems()) {
            client.resource(cronJob).patch(PatchContext.of(PatchType.JSON_MERGE),
                    "{\"metadata\":{\"annotations\":{\"time\":\"" + TIME.clock().instant() + "\"}}}");
        }
    }

    private static CronJob create(String name, String policy, boolean suspended) {
        return client.resource(new CronJobBuilder().withNewMetadata().withName(name)
                .withNamespace(NAMESPACE).endMetadata().withNewSpec().withSchedule("*/1 * * * ?")
                .withConcurrencyPolicy(policy).withSuspend(suspended).withNewJobTemplate().withNewSpec()
                .withNewTemplate().withNewSpec().withRestartPolicy("OnFailure").addNewContainer().withName("c")
                .withImage("i:1").endContainer().endSpec().endTemplate().endSpec().endJobTemplate().endSpec().build())
                .create();
    }

    private static CronJob status(String name) {
        return client.batch().v1().cronjobs().inNamespace(NAMESPACE).withName(name).require();
    }

    private static List<Job> jobs() {
        return client.batch().v1().jobs().inNamespace(NAMESPACE).list().getItems();
    }

    private static List<String> reasons(String cronJob) {
        return client.v1().events().inNamespace(NAMESPACE).list().getItems().stream()
                .filter(event -> event.getInvolvedObject().getName().equals(cronJob))
                .map(event -> event.getReason()).toList();
    }
}
