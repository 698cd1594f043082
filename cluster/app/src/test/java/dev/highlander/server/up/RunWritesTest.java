package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host program's run writes less than a container's, and still shows all that it does. */
@Tag("integration")
class RunWritesTest {
    @Test
    void aRunShowsItsStartAndResultWithoutEventsOrManagedFields(@TempDir Path folder) throws Exception {
        Path done = folder.resolve("done");
        try (RunningWorld world = RunningWorld.start(folder, """
                workloads:
                  cronJobs:
                    - name: host
                      schedule: '@manual'
                      successfulJobsHistoryLimit: 1
                      command: [sh, -c, 'until [ -e %s ]; do sleep 0.1; done']
                    - {name: container, schedule: '@manual', image: busybox, command: ['true']}
                """.formatted(done))) {
            KubernetesClient kubectl = world.kubectl();
            await().until(() -> world.cli("run", "host").code() == 0);
            await().untilAsserted(() -> assertShowsActiveRun(world));
            String first = jobs(kubectl, "host").getFirst().getMetadata().getName();
            Files.createFile(done);
            await().until(() -> world.said().contains("run " + first + " exited with code 0"));

            assertThat(world.cli("run", "host", "--wait").code()).isZero();
            await().until(() -> jobs(kubectl, "host").size() == 1 && pods(kubectl, "host").size() == 1);
            String second = jobs(kubectl, "host").getFirst().getMetadata().getName();
            await().until(() -> world.said().contains("run " + second + " exited with code 0"));
            for (String run : List.of(first, second)) {
                assertThat(world.said()).containsOnlyOnce("run " + run + " on server").containsPattern(
                        "(?s)Started +cronjob default/host +run " + run + ".*Succeeded +cronjob default/host +run "
                                + run);
            }

            assertThat(world.cli("run", "container", "--wait").code()).isZero();
            await().untilAsserted(() -> assertThat(reasons(kubectl, "container-"))
                    .contains("SuccessfulCreate", "Scheduled", "Started", "Completed"));
            assertThat(reasons(kubectl, "host-")).isEmpty();
            await().until(() -> world.said().contains("Started container main"));
            assertThat(world.said()).doesNotContain("Pod default/host");
            assertThat(managers(pods(kubectl, "host"))).isEmpty();
            assertThat(managers(jobs(kubectl, "host"))).isEmpty();
            assertThat(managers(pods(kubectl, "container"))).isNotEmpty();
            assertThat(managers(jobs(kubectl, "container"))).isNotEmpty();
            assertThat(managers(List.of(kubectl.batch().v1().cronjobs().withName("host").get()))).isNotEmpty();
        }
    }

    private static void assertShowsActiveRun(RunningWorld world) {
        KubernetesClient kubectl = world.kubectl();
        assertThat(pods(kubectl, "host")).map(pod -> pod.getStatus().getPhase()).containsExactly("Running");
        assertThat(jobs(kubectl, "host")).map(job -> job.getStatus().getReady()).containsExactly(1);
        CronJobStatus status = kubectl.batch().v1().cronjobs().withName("host").get().getStatus();
        assertThat(status).isNotNull();
        assertThat(status.getActive()).hasSize(1);
        assertThat(world.workload("host").path("phase").asText()).isEqualTo("Running");
    }

    private static List<Pod> pods(KubernetesClient kubectl, String workload) {
        return kubectl.pods().withLabel(Marks.APP, workload).list().getItems();
    }

    private static List<Job> jobs(KubernetesClient kubectl, String workload) {
        return kubectl.batch().v1().jobs().withLabel(Marks.APP, workload).list().getItems();
    }

    private static List<String> reasons(KubernetesClient kubectl, String namePrefix) {
        return kubectl.v1().events().list().getItems().stream()
                .filter(event -> event.getInvolvedObject().getName().startsWith(namePrefix)).map(Event::getReason)
                .toList();
    }

    private static List<ManagedFieldsEntry> managers(List<? extends HasMetadata> objects) {
        return objects.stream().flatMap(object -> object.getMetadata().getManagedFields().stream()).toList();
    }
}
