package dev.highlander.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.ShardWorker;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** What a manager deploys for a config, and what it reports. The cluster has no controllers, so the test creates the pods. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class ShardConfigStatusTest {
    private static final Map<String, String> RESTRICTED = Map.of("pod-security.kubernetes.io/enforce", "restricted");

    private final TestCluster cluster = TestCluster.start();
    private final SystemTime time = new SystemTime("test-time");
    private final KubernetesClient client = cluster.client();
    private final ShardManager manager = start();

    private ShardManager start() {
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> client.resource(definition).create());
        return ShardManager.start(client,
                new ManagerSettings("highlander", ManagerSettings.DEFAULT.command(), Duration.ofMillis(100)),
                ManagerListener.NONE, time, InstantSource.system());
    }

    @AfterAll
    void stop() {
        manager.close();
        time.close();
        cluster.close();
    }

    @Test
    void theDefaultImageIsRestrictedEverywhereAndAnotherOnlyWhereItMustBe() {
        assertThat(worker(config("usual", Map.of(), "minShards: 1")).getSecurityContext().getRunAsUser())
                .isEqualTo(65532);
        assertThat(worker(config("own", Map.of(), "workers: {image: mine}")).getSecurityContext()).isNull();

        ShardConfig strict = config("strict", RESTRICTED, "workers: {image: mine}");
        assertThat(worker(strict).getSecurityContext().getRunAsUser()).isNull();
        assertThat(createPod(strict)).isNotNull();
        assertThat(createPod(config("strict-usual", RESTRICTED, "minShards: 1"))).isNotNull();
    }

    @Test
    void workersHaveProbesWhereTheyAreKnownToServeThemOrTheTemplateAsks() {
        Container usual = worker(config("probed", Map.of(), "minShards: 1"));
        assertThat(usual.getLivenessProbe().getHttpGet().getPath()).isEqualTo("/healthz");
        assertThat(usual.getReadinessProbe().getHttpGet().getPath()).isEqualTo("/readyz");
        assertThat(usual.getEnv()).contains(new EnvVar("HIGHLANDER_HEALTH_PORT", "9781", null));
        assertThat(worker(config("unprobed", Map.of(), "workers: {image: mine}")).getLivenessProbe()).isNull();

        Container asking = worker(config("asking", Map.of(),
                """
                        workers: {template: {spec: {containers: [{name: w, image: mine, ports: [{name: shard-health, containerPort: 1234}],
                          readinessProbe: {exec: {command: [mine]}}}]}}}"""));
        assertThat(asking.getEnv()).contains(new EnvVar("HIGHLANDER_HEALTH_PORT", "1234", null));
        assertThat(asking.getLivenessProbe()).isNotNull();
        assertThat(asking.getReadinessProbe().getExec()).isNotNull();
    }

    @Test
    void workersHaveABudgetAndAGracePeriodForTheirTasksAndRestartForMigrationSettings() {
        ShardConfig config = config("settings", Map.of(), "processor: {timeout: 10m}");
        PodTemplateSpec before = set(config).getSpec().getTemplate();
        assertThat(before.getSpec().getTerminationGracePeriodSeconds()).isEqualTo(660);
        assertThat(await()
                .until(client.policy().v1().podDisruptionBudget().inNamespace("settings")
                        .withName("work-shard-workers")::get, Objects::nonNull)
                .getSpec().getUnhealthyPodEvictionPolicy()).isEqualTo("AlwaysAllow");
        patch(config, "{\"migration\":{\"statePreserving\":true}}");
        await().until(() -> !set(config).getSpec().getTemplate().equals(before));
    }

    @Test
    void aWorkerIsReadyOnceItIsAdmitted() {
        ShardConfig config = config("ready", Map.of(), "maxShards: 1");
        try (ShardWorker worker = startWorker(config)) {
            await().until(worker::isReady);
            assertThat(worker.isLive()).isTrue();
            assertThat(manager.isLive()).isTrue();
        }
    }

    @Test
    void aNewInstanceIsKeptForOneLeaseUntilItsWorkerReports() {
        ShardConfig config = config("joining", Map.of(), "healthCheckInterval: 5m, workers: {managed: false}");
        ShardInstance joining = createInstance(config, "a-joining");
        ShardInstance left = createInstance(config, "b-left");
        client.resource(left).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"status\":{\"heartbeat\":1}}");

        await().until(() -> client.resource(left).get() == null);
        assertThat(client.resource(joining).get()).isNotNull();

        patch(config, "{\"healthCheckInterval\":\"1s\"}");
        await().until(() -> client.resource(joining).get() == null);
    }

    @Test
    void anInstanceThatSomebodyWroteSaysWhyItIsNotAdopted() {
        namespace("stray", Map.of());
        var stray = client.resource("""
                apiVersion: shard.io/v1
                kind: ShardInstance
                metadata:
                  name: shard-001
                spec:
                  shardId: "shard-001"
                  hashRange:
                    start: 0
                    end: 1073741823
                status:
                  phase: "Running"
                  load: 0.65
                  lastHeartbeat: "2024-01-15T10:30:00Z"
                  assignedResources: ["resource-001", "resource-002"]
                """).inNamespace("stray");
        stray.create();
        var shard = client.resources(ShardInstance.class).inNamespace("stray").withName("shard-001");
        assertThat(await().until(() -> shard.require().statusOrSilent().conditions(), found -> !found.isEmpty()))
                .filteredOn(one -> one.status() == Condition.Status.True).singleElement().satisfies(one -> {
                    assertThat(one.type()).isEqualTo("Stalled");
                    assertThat(one.message()).startsWith("spec.config names no ShardConfig");
                });
    }

    @Test
    void theShortFieldsAreMergedOverTheTemplate() {
        ShardConfig config = config("template", RESTRICTED,
                """
                        zones: [a], resources: {requests: {cpu: '0.5'}}, workers: {template: {metadata: {labels: {team: x}}, spec: {
                          nodeSelector: {pool: y}, containers: [{name: proxy, image: proxy},
                            {name: worker, env: [{name: A, value: b}, {name: POD_NAME, value: wrong}], resources: {requests: {cpu: '1', memory: 1Gi}}}]}}}""");

        Pod pod = createPod(config);
        assertThat(pod.getMetadata().getLabels()).containsEntry("team", "x").containsEntry(ShardNames.CONFIG, "work");
        PodSpec spec = pod.getSpec();
        assertThat(spec.getNodeSelector()).containsEntry("pool", "y");
        assertThat(spec.getServiceAccountName()).isEqualTo("work");
        assertThat(spec.getTopologySpreadConstraints()).hasSize(1);
        Container worker = spec.getContainers().get(1);
        assertThat(worker.getImage()).isEqualTo("highlander");
        assertThat(worker.getCommand()).endsWith("worker", "--config", "work");
        assertThat(worker.getEnv()).extracting(EnvVar::getValue).contains("b").doesNotContain("wrong");
        assertThat(worker.getResources().getRequests()).containsOnlyKeys("cpu", "memory");
        assertThat(worker.getResources().getRequests().get("cpu")).hasToString("500m");

        patch(config, "{\"workers\":{\"template\":{\"spec\":{\"nodeSelector\":{\"pool\":\"z\"}}}}}");
        await().until(() -> set(config).getSpec().getTemplate().getSpec().getNodeSelector().containsValue("z"));
    }

    @Test
    void aSetOfVersion020KeepsItsTemplateUntilAdmissionRejectsItsPods() {
        ShardConfig config = config("old", Map.of(), "minShards: 1");
        PodTemplateSpec old = client.resource(set(config))
                .unlock().edit(set -> new StatefulSetBuilder(set).editSpec().editTemplate().editSpec()
                        .withNewSecurityContext().endSecurityContext().editFirstContainer().withSecurityContext(null)
                        .endContainer().endSpec().endTemplate().endSpec().build())
                .getSpec().getTemplate();

        patch(config, "{\"minShards\":2}");
        await().until(() -> set(config).getSpec().getReplicas() == 2);
        assertThat(set(config).getSpec().getTemplate()).isEqualTo(old);

        client.namespaces().withName("old")
                .edit(namespace -> new NamespaceBuilder(namespace).editMetadata().addToLabels(RESTRICTED).endMetadata()
                        .build());
        await().until(() -> worker(config).getSecurityContext() != null);
    }

    @Test
    void theStatusReportsAPodThatAdmissionRejects() {
        ShardConfig config = config("host", RESTRICTED,
                "workers: {template: {spec: {hostNetwork: true, containers: [{name: w}]}}}");

        assertThat(awaitCondition(config, "Stalled", "WorkersRejected").message()).contains("PodSecurity",
                "hostNetwork");
    }

    @Test
    void theStatusReportsAWorkerThatCannotStart() {
        ShardConfig config = config("failing", Map.of(), "minShards: 1");
        awaitCondition(config, "Reconciling", "Changing");
        client.resource(new PodBuilder(createPod(config)).editStatus().addNewContainerStatus().withName("worker")
                .withImage("highlander").withNewState().withNewWaiting("not found", "ImagePullBackOff").endState()
                .endContainerStatus().endStatus().build()).updateStatus();

        assertThat(awaitCondition(config, "Stalled", "WorkerFailing").message())
                .isEqualTo("pod work-0, container worker: ImagePullBackOff: not found");
    }

    @Test
    void theStatusReportsARejectedRequest() {
        ShardConfig config = config("invalid", Map.of(),
                "workers: {template: {spec: {restartPolicy: Never, containers: [{name: w}]}}}");

        assertThat(awaitCondition(config, "Stalled", "RequestRejected").message()).contains("restartPolicy");
    }

    @Test
    void aRestoreWithoutUidsStatusAndOwnersWorksUnderAHigherTerm() {
        ShardConfig config = config("backup", Map.of(),
                "maxShards: 1, healthCheckInterval: 1s, sharded: [{apiVersion: v1, kind: ConfigMap}]");
        List<HasMetadata> backup;
        long epoch;
        try (ShardWorker _ = startWorker(config)) {
            awaitReady(config);
            epoch = instance(config).orElseThrow().getSpec().epoch();
            backup = List.of(client.serviceAccounts().inNamespace("backup").withName("work").require(),
                    instance(config).orElseThrow(), set(config), client.resource(config).require());
        }

        namespace("restored", Map.of());
        for (HasMetadata object : backup) {
            ObjectMeta metadata = object.getMetadata();
            metadata.setNamespace("restored");
            metadata.setUid(null);
            metadata.setResourceVersion(null);
            metadata.setOwnerReferences(List.of());
            metadata.setManagedFields(List.of());
            client.resource(object).create();
        }
        ShardConfig restored = client.resources(ShardConfig.class).inNamespace("restored").withName("work").require();
        await().until(() -> set(restored).hasOwnerReferenceFor(restored));
        try (ShardWorker _ = startWorker(restored)) {
            awaitReady(restored);
            ShardInstance shard = instance(restored).orElseThrow();
            assertThat(shard.hasOwnerReferenceFor(restored)).isTrue();
            assertThat(shard.getSpec().epoch()).isGreaterThan(epoch);
            assertThat(shard.statusOrSilent().conditions()).extracting(Condition::type).containsExactly("Ready");
        }
    }

    private void awaitReady(ShardConfig config) {
        StatefulSet set = set(config);
        client.resource(set).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"status\":{\"observedGeneration\":%s,\"replicas\":1,\"updatedReplicas\":1}}"
                        .formatted(set.getMetadata().getGeneration()));
        awaitCondition(config, "Ready", "Balanced");
        assertThat(instance(config).orElseThrow().getSpec().hashRanges().stream().mapToLong(HashRange::size).sum())
                .isEqualTo(1L << 32);
    }

    private Condition awaitCondition(ShardConfig config, String type, String reason) {
        List<Condition> holding = await().until(
                () -> client.resource(config).require().statusOrUnknown().conditions().stream()
                        .filter(one -> one.status() == Condition.Status.True && !one.type().equals(Condition.ACCEPTED))
                        .toList(),
                found -> found.stream().anyMatch(one -> one.reason().equals(reason)));
        assertThat(holding).extracting(Condition::type).containsExactly(type);
        return holding.getFirst();
    }

    private ShardWorker startWorker(ShardConfig config) {
        return ShardWorker.start(client,
                new ShardWorker.Place(new Identity(config.getMetadata().getNamespace(), "work", "work-0", "", ""),
                        config,
                        config.read(new Problems()).orElseThrow(), Duration.ofSeconds(1)),
                _ -> {}, time, InstantSource.system());
    }

    private ShardInstance createInstance(ShardConfig config, String name) {
        ShardInstance shard = new ShardInstance();
        shard.setMetadata(new ObjectMetaBuilder().withName(name).withNamespace(config.getMetadata().getNamespace())
                .addToLabels(ShardNames.CONFIG, "work").build());
        shard.addOwnerReference(config);
        shard.setSpec(ShardInstanceSpec.joining(name, "work"));
        return client.resource(shard).create();
    }

    private Optional<ShardInstance> instance(ShardConfig config) {
        return Optional.ofNullable(client.resources(ShardInstance.class)
                .inNamespace(config.getMetadata().getNamespace()).withName("work-0").get());
    }

    private Pod createPod(ShardConfig config) {
        PodTemplateSpec template = set(config).getSpec().getTemplate();
        return client.resource(new PodBuilder().withMetadata(template.getMetadata()).withSpec(template.getSpec())
                .editMetadata().withName("work-0").withNamespace(config.getMetadata().getNamespace()).endMetadata()
                .build())
                .create();
    }

    private Container worker(ShardConfig config) {
        return set(config).getSpec().getTemplate().getSpec().getContainers().getFirst();
    }

    private StatefulSet set(ShardConfig config) {
        return await().until(
                client.apps().statefulSets().inNamespace(config.getMetadata().getNamespace()).withName("work")::get,
                Objects::nonNull);
    }

    private void patch(ShardConfig config, String spec) {
        client.resource(config).patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":" + spec + "}");
    }

    private ShardConfig config(String namespace, Map<String, String> labels, String fields) {
        namespace(namespace, labels);
        return client.resource(client.getKubernetesSerialization().unmarshal(
                "---\n{apiVersion: shard.io/v1, kind: ShardConfig, metadata: {name: work, namespace: %s}, spec: {%s}}"
                        .formatted(namespace, fields),
                ShardConfig.class)).create();
    }

    private void namespace(String name, Map<String, String> labels) {
        client.resource(
                new NamespaceBuilder().withNewMetadata().withName(name).withLabels(labels).endMetadata().build())
                .create();
    }
}
