package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.controller.console.WorkloadDetails;
import dev.highlander.console.model.EventView;
import dev.highlander.host.ArchivedLog;
import dev.highlander.host.HostProgram;
import dev.highlander.reconcile.Events;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** An event names its workload and run without its object, which no test here creates. */
class HostEventsTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.start();

    @Test
    void theEventOfACronJobNamesTheWorkload() {
        CronJob cron = new CronJobBuilder().withMetadata(metadata("report", "cronjob", "report")).withNewSpec()
                .withNewJobTemplate().withNewSpec().withNewTemplate().withSpec(hostProgram()).endTemplate().endSpec()
                .endJobTemplate().endSpec().build();

        assertThat(line(cron, Marks.MANAGER, "created the job")).isEqualTo("cronjob default/report: created the job");
    }

    @Test
    void theEventOfAWorkersPodNamesTheWorkload() {
        Pod pod = new PodBuilder().withMetadata(metadata("mail-pod", "process", "mail")).withSpec(hostProgram())
                .build();

        assertThat(line(pod, "kubelet", "stopping the program"))
                .isEqualTo("process default/mail: stopping the program");
    }

    @Test
    void theEventOfARetrysJobNamesTheRun() {
        Job job = new JobBuilder().withMetadata(metadata("report-r1", "cronjob", "report")).withNewSpec()
                .withNewTemplate().withNewMetadata().addToAnnotations(ArchivedLog.RUN_ANNOTATION, "report-7")
                .endMetadata().withSpec(hostProgram()).endTemplate().endSpec().build();

        assertThat(line(job, "job-controller", "it did not end"))
                .isEqualTo("cronjob default/report: run report-7: it did not end");
    }

    @Test
    void theEventOfARunsPodNamesTheRun() {
        Pod pod = new PodBuilder().withMetadata(metadata("report-7-x", "cronjob", "report")).editMetadata()
                .addNewOwnerReference().withKind("Job").withName("report-7").endOwnerReference().endMetadata()
                .withSpec(hostProgram()).build();

        assertThat(line(pod, "kubelet", "stopping the program"))
                .isEqualTo("cronjob default/report: run report-7: stopping the program");
    }

    @Test
    void theEventOfAContainerNamesItsPod() {
        Pod pod = new PodBuilder().withMetadata(metadata("web-pod", "process", "web")).withSpec(container()).build();

        assertThat(line(pod, "kubelet", "Started container main"))
                .isEqualTo("Pod default/web-pod: Started container main");
    }

    private String line(HasMetadata object, String component, String message) {
        try (Events events = new Events(cluster.client(), component, null, InstantSource.system(),
                new ManualTime())) {
            events.normal(object, "Test", message);
            Event event = await().until(() -> cluster.client().v1().events().inNamespace("default")
                    .withField("reason", "Test").list().getItems(), found -> !found.isEmpty()).getFirst();
            EventView view = WorkloadDetails.view(event, Instant.EPOCH);
            return view.subject() + ": " + view.message();
        }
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
