package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.console.model.EventView;
import dev.highlander.host.ArchivedLog;
import dev.highlander.host.HostProgram;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No informer runs here, so each test decides whether an object is seen before its event. */
class HostEventsTest {
    private final TestCluster cluster = TestCluster.start();
    private final HostEvents events = new HostEvents(cluster.client());

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void anEventThatArrivesBeforeItsObjectNamesTheWorkload() {
        cluster.client().resource(new CronJobBuilder().withMetadata(metadata("report", "cronjob", "report"))
                .withNewSpec().withSchedule("* * * * *").withNewJobTemplate().withNewSpec().withNewTemplate()
                .withSpec(hostProgram()).endTemplate().endSpec().endJobTemplate().endSpec().build()).create();

        assertThat(line("CronJob default/report", "Created", "created CronJob default/report"))
                .isEqualTo("cronjob default/report: created the job");
    }

    @Test
    void anEventThatArrivesAfterItsPodIsGoneNamesTheWorkload() {
        events.remember(
                new PodBuilder().withMetadata(metadata("mail-pod", "process", "mail")).withSpec(hostProgram()).build());

        assertThat(line("Pod default/mail-pod", "Killing", "Stopping container main"))
                .isEqualTo("process default/mail: stopping the program");
    }

    @Test
    void theEventOfARetrysJobNamesTheRun() {
        events.remember(new PodBuilder().withMetadata(metadata("report-r1-x", "cronjob", "report")).editMetadata()
                .addToAnnotations(ArchivedLog.RUN_ANNOTATION, "report-7").addNewOwnerReference().withKind("Job")
                .withName("report-r1").endOwnerReference().endMetadata().withSpec(hostProgram()).build());

        assertThat(line("Job default/report-r1", "DeadlineExceeded", "Job was active longer than specified deadline"))
                .isEqualTo("cronjob default/report: run report-7: it was active longer than specified deadline");
    }

    @Test
    void theEventsOfAContainerStayAsTheyAre() {
        Pod pod = new PodBuilder().withMetadata(metadata("web-pod", "process", "web")).withSpec(container()).build();
        cluster.client().resource(pod).create();

        assertThat(line("Pod default/web-pod", "Started", "Started container main"))
                .isEqualTo("Pod default/web-pod: Started container main");
    }

    @Test
    void anEventWhoseObjectCannotBeReadStaysAsItIs() {
        for (String subject : new String[]{"Pod default/unknown", "Pod default/", "Pod nameless",
            "Job default/a b%/?"}) {
            assertThat(line(subject, "Failed", "no luck")).isEqualTo(subject + ": no luck");
        }
    }

    private String line(String subject, String reason, String message) {
        EventView line = events.reword(new EventView(Instant.EPOCH, false, reason, subject, message, 1)).orElseThrow();
        return line.subject() + ": " + line.message();
    }

    private static ObjectMeta metadata(String name, String kind, String workload) {
        return new ObjectMetaBuilder().withNamespace("default").withName(name)
                .withLabels(Map.of(Marks.MANAGED_BY, Marks.MANAGER, Marks.KIND, kind, Marks.APP, workload)).build();
    }

    private static PodSpec container() {
        return new PodSpecBuilder().withRestartPolicy("Never").addNewContainer().withName("main").withImage("busybox")
                .endContainer().build();
    }

    private static PodSpec hostProgram() {
        return new PodSpecBuilder(container()).addToNodeSelector(HostProgram.NODE_LABEL, "true").build();
    }
}
