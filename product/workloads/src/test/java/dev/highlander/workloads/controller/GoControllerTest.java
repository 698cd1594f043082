package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An upgrade: what a Go controller has laid down is taken over by this one. */
@Timeout(120)
class GoControllerTest {
    private static final Workload QUEUE = Workloads.of(WorkloadKind.PERSISTENT, """
            name: queue
            image: mq:1
            script: {commands: [/app/mq]}
            ports: [{name: mq, containerPort: 1414}]
            persistentVolumes: [{name: data, mountPath: /var/mq, size: 10Gi}]
            """);
    private static final Workload REPORT = Workloads.of(WorkloadKind.CRON_JOB,
            "{name: report, image: 'report:1', schedule: '0 0 * * *', script: {commands: [/app/report]}}");
    private static final Workload WORKER = Workloads.process("""
            name: worker
            image: worker:1
            script: {commands: [/app/work]}
            restartPolicy: OnFailure
            resources: {cpuLimit: 500m}
            """);

    @Test
    void objectsOfTheGoControllerKeepRunningAndAreLaterUpdatedInPlace() throws IOException {
        try (TestCluster cluster = TestCluster.start(); SystemTime time = new SystemTime("test-time")) {
            KubernetesClient client = cluster.client();
            WorkloadCrds.install(cluster);
            try (InputStream legacy = Files.newInputStream(Path.of("src/test/resources/go-controller.yaml"))) {
                client.load(legacy).inNamespace("default").create();
            }
            Deployment deployment = get(client, Deployment.class, "admin-api");
            StatefulSet set = get(client, StatefulSet.class, "queue");
            Service address = get(client, Service.class, "queue");
            Pod pod = get(client, Pod.class, "worker-pod");

            try (WorkloadController controller = WorkloadController.start(client, WorkloadSettings
                    .of(new RenderIdentity("new", "test", "default"), "default", true),
                    List.of(service("1"), QUEUE, REPORT, WORKER),
                    ControllerEnvironment.of(InstantSource.system(), time),
                    new WorkloadListener() {})) {
                controller.lead(new Believer(1));
                await().untilAsserted(() -> {
                    assertThat(taken(get(client, Deployment.class, "admin-api"))).isTrue();
                    assertThat(taken(get(client, StatefulSet.class, "queue"))).isTrue();
                    assertThat(taken(get(client, Service.class, "queue"))).isTrue();
                    assertThat(taken(get(client, CronJob.class, "report"))).isTrue();
                    assertThat(taken(get(client, Pod.class, "worker-pod"))).isTrue();
                });
                Deployment now = get(client, Deployment.class, "admin-api");
                assertThat(now.getSpec().getTemplate()).as("its pods run on")
                        .isEqualTo(deployment.getSpec().getTemplate());
                assertThat(now.getSpec().getStrategy().getType()).isEqualTo("Recreate");
                assertThat(get(client, StatefulSet.class, "queue").getSpec().getTemplate())
                        .isEqualTo(set.getSpec().getTemplate());
                assertThat(get(client, Service.class, "queue").getSpec().getClusterIP())
                        .isEqualTo(address.getSpec().getClusterIP());
                Pod same = get(client, Pod.class, "worker-pod");
                assertThat(same.getMetadata().getUid()).isEqualTo(pod.getMetadata().getUid());
                assertThat(same.getMetadata().getDeletionTimestamp()).isNull();
                assertThat(get(client, Service.class, "admin-api").getSpec().getSelector())
                        .as("the pods that are there are found").containsExactlyEntriesOf(
                                java.util.Map.of("app", "admin-api"));

                controller.configure(List.of(service("2"), QUEUE, REPORT, WORKER));
                await().until(() -> get(client, Deployment.class, "admin-api").getSpec().getTemplate().getSpec()
                        .getContainers().getFirst().getImage().equals("api:2"));
                assertThat(get(client, Deployment.class, "admin-api").getMetadata().getUid())
                        .isEqualTo(deployment.getMetadata().getUid());
            }
        }
    }

    private static Workload service(String version) {
        return Workloads.of(WorkloadKind.SERVICE, """
                name: admin-api
                image: api:%s
                script: {commands: [/app/serve]}
                env: {A: "1", B: "2"}
                labels: {team: a}
                annotations: {note: hello}
                resources: {cpuRequest: "0.1", memoryRequest: 1Gi}
                configMaps: [settings]
                ports: [{name: http, containerPort: 8080, servicePort: 80}]
                healthCheckPath: /healthz
                healthCheckPort: 8080
                """.formatted(version));
    }

    private static boolean taken(HasMetadata object) {
        return "1".equals(object.getMetadata().getAnnotations().get(Marks.EPOCH))
                && object.getMetadata().getAnnotations().containsKey(Marks.FINGERPRINT)
                && "default".equals(object.getMetadata().getLabels().get(Marks.TENANT));
    }

    private static <T extends HasMetadata> T get(KubernetesClient client, Class<T> type, String name) {
        return Objects.requireNonNull(client.resources(type).inNamespace("default").withName(name).get(), name);
    }
}
