package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Workloads whose pods the cluster's own controllers make, before a real API server. */
@Timeout(120)
@Tag("integration")
class WorkloadObjectsTest {
    private static final String API = """
            name: api
            image: api:%s
            replicas: %s
            labels: {team: a}
            ports: [{name: http, containerPort: 8080, servicePort: 80}]
            """;
    private static final String QUEUE = """
            name: queue
            image: queue:1
            serviceName: %s
            ports: [{name: mq, containerPort: 1414}]
            persistentVolumes: [{name: data, mountPath: /var/mq, size: %s}]
            """;

    private final TestCluster cluster = TestCluster.start();
    private final SystemTime time = new SystemTime("test-time");
    private final List<AutoCloseable> closed = new ArrayList<>();
    /** What controllers have written, but for events. */
    private final List<String> writes = new CopyOnWriteArrayList<>();
    private final KubernetesClient person = cluster.client();
    private final PlayedControllers played = new PlayedControllers(person);

    @BeforeEach
    void defineCustomResources() {
        WorkloadCrds.install(cluster);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable thing : closed.reversed()) {
            thing.close();
        }
        played.close();
        time.close();
        cluster.close();
    }

    @Test
    void aServiceIsCreatedUpdatedAndDeletedWithoutRedundantWrites() {
        WorkloadController controller = lead(7, service("1", 1));
        await().until(() -> status(controller).healthy());
        assertThat(writes).containsExactlyInAnyOrder("POST deployments", "POST services");
        Deployment first = deployment();
        assertThat(first.getMetadata().getLabels()).containsEntry("app", "api").containsEntry("team", "a")
                .containsEntry("managed-by", "k8-highlander").containsEntry("controller-id", "c-7")
                .containsEntry("cluster-name", "test");
        assertThat(first.getSpec().getStrategy().getType()).isEqualTo("Recreate");
        assertThat(first.getSpec().getTemplate().getMetadata().getLabels()).doesNotContainKey("controller-id");
        assertThat(get(Service.class, "api").getSpec().getPorts().getFirst().getPort()).isEqualTo(80);

        writes.clear();
        controller.configure(List.of(service("2", 3)));
        await().until(() -> deployment().getSpec().getTemplate().getSpec().getContainers().getFirst().getImage()
                .equals("api:2") && status(controller).healthy());
        assertThat(deployment().getMetadata().getUid()).isEqualTo(first.getMetadata().getUid());
        assertThat(deployment().getSpec().getStrategy().getType()).isEqualTo("RollingUpdate");
        assertThat(writes).as("the service has not changed").containsOnly("PATCH deployments");

        writes.clear();
        controller.configure(List.of(service("2", 3)));
        IdleControllers.reconcileAll(cluster.client(), controller);
        assertThat(writes).isEmpty();

        controller.configure(List.of());
        await().until(() -> nothing(Deployment.class) && nothing(Service.class));
        assertThat(controller.queries().reports()).isEmpty();
    }

    @Test
    void driftInManagedFieldsIsRevertedAndOtherFieldsAreKept() {
        WorkloadController controller = lead(7, service("1", 1));
        await().until(() -> status(controller).healthy());
        person.apps().deployments().inNamespace("default").withName("api").scale(2);
        await().until(() -> deployment().getSpec().getReplicas() == 1);
        long generation = deployment().getMetadata().getGeneration();
        person.apps().deployments().inNamespace("default").withName("api").edit(old -> {
            old.getMetadata().getLabels().put("somebody", "else");
            old.getSpec().getTemplate().getMetadata().setAnnotations(
                    java.util.Map.of("kubectl.kubernetes.io/restartedAt", "now"));
            return old;
        });
        controller.configure(List.of(service("2", 1)));
        await().until(() -> deployment().getMetadata().getGeneration() >= generation + 2);
        assertThat(deployment().getMetadata().getLabels()).containsEntry("somebody", "else");
        assertThat(deployment().getSpec().getTemplate().getMetadata().getAnnotations())
                .containsEntry("kubectl.kubernetes.io/restartedAt", "now");
    }

    @Test
    void aTakeoverLeavesPodTemplatesUnchanged() {
        WorkloadController old = lead(7, service("1", 1));
        await().until(() -> status(old).healthy());
        old.close();
        Deployment before = deployment();
        writes.clear();
        WorkloadController next = lead(8, service("1", 1));
        await().until(() -> "8".equals(deployment().getMetadata().getAnnotations().get(Marks.EPOCH))
                && "8".equals(get(Service.class, "api").getMetadata().getAnnotations().get(Marks.EPOCH))
                && status(next).healthy());
        assertThat(deployment().getMetadata().getUid()).isEqualTo(before.getMetadata().getUid());
        assertThat(deployment().getSpec()).isEqualTo(before.getSpec());
        assertThat(deployment().getMetadata().getLabels()).containsEntry("controller-id", "c-8");
        assertThat(writes).containsExactlyInAnyOrder("PATCH deployments", "PATCH services");

        next.close();
        lead(9);
        await().until(() -> nothing(Deployment.class) && nothing(Service.class));
    }

    @Test
    void aPersistentSetGetsClaimsAndIsRecreatedWhenAnImmutableFieldChanges() {
        WorkloadController controller = lead(7, Workloads.of(WorkloadKind.PERSISTENT, QUEUE.formatted("queue", "1Gi")));
        await().until(() -> status(controller).healthy());
        StatefulSet first = get(StatefulSet.class, "queue");
        assertThat(get(Service.class, "queue").getSpec().getClusterIP()).isEqualTo("None");
        assertThat(first.getSpec().getVolumeClaimTemplates()).hasSize(1);

        controller.configure(List.of(Workloads.of(WorkloadKind.PERSISTENT, QUEUE.formatted("mq", "2Gi"))));
        await().until(() -> !get(StatefulSet.class, "queue").getMetadata().getUid().equals(first.getMetadata().getUid())
                && status(controller).healthy());
        assertThat(get(StatefulSet.class, "queue").getSpec().getServiceName()).isEqualTo("mq");
        await().until(() -> person.services().inNamespace("default").list().getItems().stream()
                .filter(service -> service.getMetadata().getLabels() != null
                        && service.getMetadata().getLabels().containsKey(Marks.APP))
                .map(service -> service.getMetadata().getName()).toList().equals(List.of("mq")));
    }

    @Test
    void aCronJobIsScheduledSuspendedAndResumed() {
        WorkloadController controller = lead(7, report("0 1 * * *", false));
        await().until(() -> status(controller).phase() == Phase.Scheduled);
        CronJob first = get(CronJob.class, "report");
        assertThat(first.getSpec().getConcurrencyPolicy()).isEqualTo("Forbid");
        assertThat(first.getSpec().getJobTemplate().getSpec().getPodReplacementPolicy()).isEqualTo("Failed");
        assertThat(controller.queries().reports().getFirst().details()).containsEntry("schedule", "0 1 * * *")
                .containsEntry("suspend", false).containsEntry("activeJobs", 0);
        controller.configure(List.of(report("0 1 * * *", true)));
        await().until(() -> status(controller).phase() == Phase.Suspended);
        controller.configure(List.of(report("0 2 * * *", false)));
        await().until(() -> status(controller).phase() == Phase.Scheduled);
        assertThat(get(CronJob.class, "report").getSpec().getSchedule()).isEqualTo("0 2 * * *");
        assertThat(get(CronJob.class, "report").getMetadata().getUid()).isEqualTo(first.getMetadata().getUid());
    }

    @ParameterizedTest
    @EnumSource(names = {"CRON_JOB", "SERVICE", "PERSISTENT"})
    void aCustomResourceIsReconciledFromCreationToDeletion(WorkloadKind kind) {
        lead(7);
        String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
        person.load(new java.io.ByteArrayInputStream("""
                apiVersion: highlander.plexobject.io/v1
                kind: %s
                metadata: {name: %s, namespace: default}
                spec:
                  image: busybox
                  script: {commands: [date]}
                  %s
                """.formatted(kind.resourceKind(), name,
                kind == WorkloadKind.CRON_JOB ? "schedule: '@daily'" : "replicas: 2")
                .getBytes(java.nio.charset.StandardCharsets.UTF_8))).create();
        await().until(() -> resource(kind, name).getStatus() != null
                && resource(kind, name).getStatus().condition("Healthy")
                        .filter(condition -> condition.status().name().equals("True")).isPresent());
        WorkloadStatus status = resource(kind, name).getStatus();
        assertThat(status.observedGeneration()).isEqualTo(1);
        assertThat(resource(kind, name).getFinalizers()).containsExactly(Marks.FINALIZER);
        if (kind != WorkloadKind.CRON_JOB) {
            assertThat(status.readyReplicas()).isEqualTo(2);
            assertThat(status.selector())
                    .isEqualTo("app=" + name + ",highlander.plexobject.io/kind=" + kind.type());
            person.resources(CustomResources.type(kind)).inNamespace("default").withName(name).scale(1);
            await().until(() -> resource(kind, name).getStatus().readyReplicas() == 1);
        }
        person.resources(CustomResources.type(kind)).inNamespace("default").withName(name).delete();
        await().until(() -> person.resources(CustomResources.type(kind)).inNamespace("default").withName(name)
                .get() == null);
        assertThat(nothing(Deployment.class) && nothing(StatefulSet.class) && nothing(CronJob.class)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WorkloadCronJob | a | image: b, script: {commands: [c]}, shedule: '@daily' | unknown field "spec.shedule"
            WorkloadCronJob | a | image: b, script: {commands: [c]}, schedule: '@daily', restartPolicy: Always | spec.restartPolicy: Unsupported value: "Always"
            WorkloadService | 1a | image: b, script: {commands: [c]}, replicas: 1 | metadata.name
            WorkloadProcess | a | image: b, script: {commands: [c]}, tolerations: [{effect: NoSchedul}] | spec.tolerations[0].effect: Unsupported value: "NoSchedul"
            WorkloadProcess | a | image: b, script: {commands: [c]}, resources: {cpuLimit: 2 cores} | spec.resources.cpuLimit
            """)
    void anInvalidResourceIsRejectedOnApplyWithItsFieldPath(String kind, String name, String spec, String message) {
        assertThatThrownBy(() -> person.raw("/apis/highlander.plexobject.io/v1/namespaces/default/"
                + kind.toLowerCase(Locale.ROOT) + (kind.endsWith("s") ? "es" : "s") + "?fieldValidation=Strict", "POST",
                new KubernetesSerialization().unmarshal("apiVersion: highlander.plexobject.io/v1\nkind: " + kind
                        + "\nmetadata: {name: " + name + "}\nspec: {" + spec + "}", GenericKubernetesResource.class)))
                .hasMessageContaining(message);
    }

    @Test
    void aServiceOfSomebodyElseIsReportedAndLeftAlone() {
        Service foreign = person.resource(new ServiceBuilder().withNewMetadata().withName("api")
                .withNamespace("default").endMetadata().withNewSpec().addNewPort().withPort(1).endPort().endSpec()
                .build()).create();
        WorkloadController controller = lead(7, service("1", 1));
        await().until(() -> status(controller).phase() == Phase.Refused);
        assertThat(status(controller).lastError())
                .startsWith("Service api exists and was not made by Highlander; it is left alone");
        assertThat(get(Service.class, "api").getMetadata().getResourceVersion())
                .isEqualTo(foreign.getMetadata().getResourceVersion());
    }

    @Test
    void twoWorkloadsWithTheSameObjectNameDoNotOverwriteEachOther() {
        WorkloadController controller = lead(7, service("1", 1));
        await().until(() -> status(controller).healthy());
        controller.configure(List.of(service("1", 1), Workloads.of(WorkloadKind.PERSISTENT,
                QUEUE.formatted("api", "1Gi"))));
        await().until(() -> controller.queries().reports().getLast().status().phase() == Phase.Refused);
        assertThat(controller.queries().reports().getLast().status().lastError())
                .startsWith("Service api exists and belongs to service default/api");
        assertThat(status(controller).healthy()).isTrue();
    }

    @Test
    void aWorkloadThatMissesItsReadinessTimeoutIsStalled() {
        played.stick("api");
        WorkloadController controller = lead(7, Workloads.of(WorkloadKind.SERVICE,
                API.formatted("1", 1) + "readinessTimeout: 300ms"));
        await().until(() -> status(controller).phase() == Phase.Stalled);
        assertThat(status(controller).condition("Healthy").orElseThrow().message())
                .isEqualTo("not ready within 300ms: 0 of 1 pods are ready");
    }

    @Test
    void aServiceThatMovesHasLeftTheOldNamespaceFirst() {
        WorkloadController controller = lead(7, service("1", 1));
        await().until(() -> status(controller).healthy());
        person.resource(deployment()).patch(
                "{\"metadata\":{\"finalizers\":[\"test/held\"]}}");
        controller.configure(List.of(Workloads.of(WorkloadKind.SERVICE,
                API.formatted("1", 1) + "namespace: kube-public")));
        await().until(() -> status(controller).phase() == Phase.Replacing);
        assertThat(person.apps().deployments().inNamespace("kube-public").list().getItems()).isEmpty();
        await().until(() -> deployment().getFinalizers().equals(List.of("test/held")));
        person.resource(deployment()).patch("{\"metadata\":{\"$deleteFromPrimitiveList/finalizers\":[\"test/held\"]}}");
        await().until(() -> status(controller).healthy());
        assertThat(nothing(Deployment.class)).isTrue();
    }

    private static Workload service(String version, int replicas) {
        return Workloads.of(WorkloadKind.SERVICE, API.formatted(version, replicas));
    }

    private static Workload report(String schedule, boolean suspend) {
        return Workloads.of(WorkloadKind.CRON_JOB,
                "{name: report, image: 'report:1', schedule: '%s', suspend: %s}".formatted(schedule, suspend));
    }

    private WorkloadController lead(long epoch, Workload... wish) {
        Handler server = cluster.handler();
        LocalClients counting = new LocalClients(exchange -> {
            note(exchange);
            server.handle(exchange);
        });
        KubernetesClient client = counting.client(new TrustedUser("c-" + epoch, List.of("system:masters",
                "system:authenticated")));
        closed.add(client);
        WorkloadController controller = WorkloadController.start(client, WorkloadSettings
                .of(new RenderIdentity("c-" + epoch, "test", "default"), "default", true), List.of(wish),
                ControllerEnvironment.of(InstantSource.system(), time), new WorkloadListener() {});
        closed.add(controller);
        controller.lead(new Believer(epoch));
        return controller;
    }

    private void note(Exchange exchange) {
        String resource = exchange.rawPath().replaceFirst(".*/namespaces/[^/]+/([a-z]+).*", "$1");
        if (!exchange.method().equals("GET") && !resource.equals("events")) {
            writes.add(exchange.method() + " " + resource);
        }
    }

    private static WorkloadStatus status(WorkloadController controller) {
        return controller.queries().reports().getFirst().status();
    }

    private Deployment deployment() {
        return get(Deployment.class, "api");
    }

    private <T extends io.fabric8.kubernetes.api.model.HasMetadata> T get(Class<T> type, String name) {
        return await().until(() -> person.resources(type).inNamespace("default").withName(name).get(),
                Objects::nonNull);
    }

    private WorkloadResource resource(WorkloadKind kind, String name) {
        return get(CustomResources.type(kind), name);
    }

    private <T extends io.fabric8.kubernetes.api.model.HasMetadata> boolean nothing(Class<T> type) {
        return person.resources(type).inNamespace("default").withLabel(Marks.MANAGED_BY, Marks.MANAGER).list()
                .getItems().isEmpty();
    }
}
