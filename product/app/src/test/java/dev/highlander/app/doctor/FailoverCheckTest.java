package dev.highlander.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.app.Main;
import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.connect.InstalledControllers;
import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.controller.Definitions;
import dev.highlander.app.controller.RunningController;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.host.HostProgram;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.outage.NodeLoss;
import dev.highlander.workloads.guard.outage.NodeLossReader;
import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.outage.OutageReader;
import dev.highlander.workloads.guard.outage.Verdicts;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.LateWrites;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import dev.highlander.workloads.injected.manifest.InjectOptions;
import dev.highlander.workloads.injected.manifest.Injector;
import dev.highlander.workloads.injected.manifest.Manifest;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerImageBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.NonDeletingOperation;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An injected PostgreSQL on node a of two. The test plays the kubelets and Kubernetes' controllers. */
@Tag("integration")
class FailoverCheckTest {
    private static final String DISK = "csi: {driver: disk.example.com, volumeHandle: one}";
    private static final String ATTACHED = "kubernetes.io/csi/disk.example.com^one";
    private static final List<String> IMAGES = List.of("docker.io/library/postgres:17",
            "docker.io/library/highlander:1");

    @AutoClose
    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();

    @BeforeEach
    void addNodes() {
        node("a", IMAGES, List.of(ATTACHED));
        node("b", IMAGES, List.of());
        attach("disk.example.com", "attacher");
    }

    @Test
    void anUnknownDriverIsUnfencedUntilItIsListed() {
        database("StatefulSet", DISK);
        controller("[other.example.com]");
        Finding unlisted = finding(client);
        assertThat(unlisted.level()).isEqualTo(Finding.Level.WARN);
        assertThat(unlisted.message()).contains("default/db")
                .endsWith("until the node is back or somebody acts (volume)");
        assertThat(unlisted.remedy()).contains("lease, 15 s", "probe, 5 s",
                "volume, indefinite: claim data is unfenced (driver disk.example.com", "accept-late-writes=data",
                "guard.fencingDrivers");

        controller("[disk.example.com]");
        Finding listed = finding(client);
        assertThat(listed.level()).isEqualTo(Finding.Level.OK);
        assertThat(listed.message()).endsWith("22 s to 32 s, plus an unknown time (volume, start)");
        assertThat(listed.remedy()).doesNotContain("image");
    }

    @Test
    void anOperatorsObjectCanBeGuardedByTheLabelAndThenNeedsAController() throws IOException {
        apply("""
                ---
                {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db,
                  ownerReferences: [{apiVersion: example.com/v1, kind: Database, name: db, uid: owner, controller: true}]},
                  spec: {selector: {matchLabels: {app: db}}, template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}}}
                """);
        String kubeconfig = cluster.kubeconfig().toString();
        assertThat(run("doctor", "--singletons", "--kubeconfig", kubeconfig)).contains("yes, by the label",
                "Database db");
        client.apps().statefulSets().inNamespace("default").withName("db")
                .accept(set -> set.getSpec().getTemplate().getMetadata().getLabels().put(InjectedMarks.GUARD, "true"));
        assertThat(run("doctor", "--failover", "--kubeconfig", kubeconfig))
                .contains("StatefulSet default/db has no controller");
    }

    @Test
    void aBlockedAgentAndALostGuardAreNamed() {
        database("StatefulSet", DISK);
        controller("[]");
        apply("""
                ---
                {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed},
                  spec: {podSelector: {}, egress: [{ports: [{port: 24816}]}]}}
                """);
        GuardedObjectsCheck check = new GuardedObjectsCheck(client, "default", Optional.empty());
        assertThat(check.run()).hasSize(2).first().asString().contains("default/db", "NetworkPolicy closed");
        client.apps().statefulSets().inNamespace("default").withName("db")
                .accept(set -> set.getSpec().getTemplate().getSpec().setInitContainers(List.of()));
        assertThat(check.run()).singleElement().asString().contains("WARN", "default/db has lost its guard");
        client.serviceAccounts().inNamespace("default").withName("guard.statefulset.db").delete();
        assertThat(check.run()).extracting(Finding::level).containsExactly(Finding.Level.OK);

        client.apps().statefulSets().inNamespace("default").withName("db")
                .accept(set -> set.getMetadata().getLabels().put("highlander.plexobject.io/guard", "true"));
        assertThat(check.run()).singleElement().asString().contains("WARN", "is not on its pods");
    }

    @Test
    void theSingletonsAreListedWithWhatWouldGoWrongUnderTheGuard() throws IOException {
        apply("""
                ---
                {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: media}, spec: {selector: {matchLabels: {app: media}},
                  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}],
                  template: {metadata: {labels: {app: media}}, spec: {containers: [{name: media, image: registry.test/linuxserver/media}]}}}}
                ---
                {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-media-0},
                  spec: {accessModes: [ReadWriteOnce], volumeName: share, resources: {requests: {storage: 1Gi}}}}
                ---
                {apiVersion: v1, kind: PersistentVolume, metadata: {name: share},
                  spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, nfs: {server: files, path: /}}}
                ---
                {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}, spec: {podSelector: {}, policyTypes: [Egress]}}
                """);
        assertThat(run("doctor", "--singletons", "--kubeconfig", cluster.kubeconfig().toString()))
                .contains("not yet: a NetworkPolicy", "Before you guard StatefulSet default/media",
                        "NetworkPolicy closed",
                        "probably has an init", "claim data is unfenced", "pass --read-images")
                .containsOnlyOnce("Not checked");
    }

    @Test
    void anInitThatHasFailedUnderTheGateIsNamed() throws IOException {
        client.resource(database("StatefulSet", DISK)).subresource("status")
                .patch(PatchContext.of(PatchType.JSON_MERGE), """
                        {"status": {"containerStatuses": [{"name": "db", "lastState": {"terminated":
                          {"exitCode": 1, "message": "init has failed, probably because it is not PID 1."}}}]}}""");
        assertThat(doctor("--failover")).contains("has an init that needs PID 1", "container db", "Set `command`");
    }

    @Test
    void aGuardedObjectWithoutAControllerIsNamedEvenIfItHasNoPod() {
        client.resource(database("StatefulSet", DISK)).withGracePeriod(0).delete();
        GuardedObjectsCheck check = new GuardedObjectsCheck(client, "other", Optional.empty());
        assertThat(check.run()).hasSize(2).first().asString().contains("WARN",
                "StatefulSet default/db has no controller",
                "allNamespaces=true");
        controller("[]");
        assertThat(check.run()).allMatch(finding -> finding.level() == Finding.Level.OK).last().asString()
                .contains("StatefulSet default/db is guarded by `highlander inject`");
        client.apps().statefulSets().inNamespace("default").withName("db")
                .accept(set -> set.getSpec().getTemplate().getMetadata().getLabels().put(Marks.TENANT, "blue"));
        assertThat(check.run()).hasSize(2).first().asString().contains("a controller of tenant blue");
        assertThat(new GuardedObjectsCheck(cluster.client("user"), "default", Optional.empty()).run())
                .extracting(Finding::level).containsExactly(Finding.Level.SKIP);
    }

    @Test
    void doctorAndDescribePrintThePartsOfTheOutageEstimate() throws IOException {
        database("StatefulSet", DISK);
        controller("[]");
        String kubeconfig = cluster.kubeconfig().toString();
        assertThat(run("doctor", "--failover", "--kubeconfig", kubeconfig))
                .containsPattern("WARN +failover .*until the node is back").contains("-> volume, indefinite");
        client.pods().inNamespace("default").withName("controller").withGracePeriod(0).delete();
        assertThat(run("describe", "db", "--kubeconfig", kubeconfig))
                .containsPattern("Node loss: +until the node is back")
                .containsPattern("replacement +indefinite: no controller");
    }

    @Test
    void aDeclaredWorkloadNeedsAControllerOfItsTenant() {
        database("ReplicaSet", DISK, pod -> pod.getMetadata().getLabels().putAll(
                Map.of(Marks.APP, "queue", Marks.MANAGED_BY, Marks.MANAGER, Marks.KIND, "service", Marks.TENANT,
                        "other")));
        controller("[disk.example.com]");
        assertThat(finding(client).message()).contains("default/queue");
        assertThat(finding(client).remedy()).contains("guard.leaseDuration", "replacement, indefinite: no controller");
    }

    @Test
    void aControllerServesTheEstimateAndItsSuccessorTheLastOutage(@TempDir Path folder) throws Exception {
        Pod pod = database("StatefulSet", DISK);
        Definitions.install(client, CustomResources.GROUP);
        Instant grant = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        LeaseRecord held = new LeaseRecord("",
                Map.of(Field.HOLDER, "db-0", Field.POD_UID, pod.getMetadata().getUid(), Field.EPOCH, "2",
                        Field.CAUSE, "expired", Field.GAP_MILLIS, "21000", Field.DURATION_MILLIS, "3600000",
                        Field.ACQUIRED, grant.toString().replace("Z", ".000000Z")));
        assertThat(
                new RemoteLeaseObject(new ClientApi(client, Duration.ofMinutes(1)), "default", "guard.statefulset.db")
                        .write(held.with(Field.RENEWED, held.get(Field.ACQUIRED))))
                .isPresent();
        Path file = Files.writeString(folder.resolve("config.yaml"), "guard: {fencingDrivers: [disk.example.com]}");
        HighlanderConfig config = Configuration.load(file, Map.of("--port", "0", "--storage-type", "lease")).config();
        for (int readyAfter : List.of(3, 12)) {
            client.pods().inNamespace("default").withName("db-0")
                    .editStatus(now -> new PodBuilder(now).editStatus().withConditions(List.of()).addNewCondition()
                            .withType("Ready").withStatus("True")
                            .withLastTransitionTime(grant.plusSeconds(readyAfter).toString())
                            .endCondition().endStatus().build());
            try (Closing closing = new Closing()) {
                SystemTime time = closing.add("time", new SystemTime("test-time"));
                OwnershipStore store = closing.add("store",
                        OwnershipStores.open(config, () -> client, time, InstantSource.system()));
                String url = closing.add("controller",
                        RunningController.start(new RunningController.Place(client, false, store, Optional::empty),
                                config, time, InstantSource.system(), _ -> {}, _ -> {}))
                        .consoleUrl();
                await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(run("status", "--url", url))
                        .containsPattern("failover +default/db: 24 s until ready again"));
                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(run("describe", "db", "--url", url))
                                .contains("Last outage: 24 s", "Node loss:   22 s to 32 s"));
                if (readyAfter == 3) {
                    await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(run("workloads", "--url", url))
                            .contains("fails over in at least 22 s to 32 s"));
                    assertThat(run("status", "--url", url)).contains("1 would fail over, 0 at risk");
                }
            }
        }
    }

    @Test
    void aMigratedVolumeCountsUnderItsCsiDriver() {
        database("StatefulSet", "awsElasticBlockStore: {volumeID: vol-1}");
        controller("[]");
        assertThat(finding(client).remedy()).contains("volume, 17 s to 1 min 2 s", "exclusive (driver ebs.csi.aws.com");
        controller("[]\n  moveVolumes: false");
        assertThat(finding(client).remedy()).contains("volume, 6 min or more", "turn guard.moveVolumes on");
    }

    @Test
    void aShareIsUnfencedAlthoughItsDriverIsListedUntilLateWritesAreAccepted() {
        database("ReplicaSet", "csi: {driver: nfs.csi.k8s.io, volumeHandle: share}");
        controller("[nfs.csi.k8s.io]");
        assertThat(finding(client).level()).isEqualTo(Finding.Level.WARN);
        assertThat(finding(client).remedy()).contains("volume, 5 min 40 s to 5 min 50 s", "without an attach step",
                "a StatefulSet avoids");
        acceptLateWrites();
        assertThat(finding(client).level()).isEqualTo(Finding.Level.OK);
        assertThat(finding(client).remedy()).contains("volume, none: claim data is harmless");
    }

    @Test
    void aListedDriverWhoseAttachmentHasNoFinalizerIsUnfenced() {
        database("StatefulSet", "csi: {driver: iscsi.example.com, volumeHandle: one}");
        attach("iscsi.example.com", "");
        controller("[iscsi.example.com]");
        assertThat(finding(client).remedy()).contains("volume, indefinite", "has no finalizer");
    }

    @Test
    void aCsiControllerThatRunsOnlyOnTheNodeOfTheHolderIsNamed() {
        database("StatefulSet", DISK);
        controller("[disk.example.com]");
        for (String node : List.of("a", "b")) {
            start(new PodBuilder().withNewMetadata().withName("csi-" + node).addNewOwnerReference()
                    .withApiVersion("apps/v1").withKind("ReplicaSet").withName("csi").withUid("csi").endOwnerReference()
                    .endMetadata().withNewSpec().withNodeName(node).addNewContainer().withName("csi-attacher")
                    .withImage("csi-attacher").endContainer().endSpec().build());
            assertThat(finding(client).remedy().contains("CSI controller default/csi-a")).isEqualTo(node.equals("a"));
        }
    }

    @ParameterizedTest
    @CsvSource({"kubernetes.io/hostname,local: {path: /data}", "topology.topolvm.io/node,'" + DISK + "'"})
    void aVolumeOfOneNodeIsNamed(String key, String source) {
        database("StatefulSet",
                source + ", nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: " + key
                        + ", operator: In, values: [a]}]}]}}");
        controller("[disk.example.com]");
        assertThat(finding(client).message()).endsWith("until the node is back or somebody acts (volume)");
        assertThat(finding(client).remedy()).contains("claim data ties the pod to its node");
    }

    @Test
    void aHostPathLeavesItsDataBehind() {
        database("StatefulSet", "hostPath: {path: /data}");
        controller("[]");
        assertThat(finding(client).remedy()).contains("claim data is unfenced");
        acceptLateWrites();
        assertThat(finding(client).remedy()).contains("claim data is a hostPath");
    }

    @ParameterizedTest
    @CsvSource({"StatefulSet,indefinite", "ReplicaSet,5 min 40 s to 5 min 50 s"})
    void withoutAControllerOnlyAReplicaSetReplacesThePod(String owner, String delay) {
        database(owner, "nfs: {server: files, path: /data}");
        assertThat(finding(client).remedy()).contains("replacement, " + delay + ": no controller");
    }

    @Test
    void anUnguardedWriterKeepsPodAndVolumeOnTheLostNode() {
        database("StatefulSet", DISK, pod -> pod.getSpec().getContainers().add(new ContainerBuilder().withName("backup")
                .withImage("postgres:17").addNewVolumeMount().withName("data").withMountPath("/data").endVolumeMount()
                .build()));
        controller("[disk.example.com]");
        assertThat(finding(client).message()).endsWith("(replacement, volume)");
        assertThat(finding(client).remedy()).contains("backup can write a volume without the lease");
    }

    @Test
    void nodesWithTheProcessRuntimeNeedNoImage() {
        database("StatefulSet", DISK, pod -> pod.getSpec().getContainers().getFirst().setImagePullPolicy("Always"));
        controller("[disk.example.com]");
        node("c", List.of(), List.of());
        client.nodes().resources().forEach(node -> node
                .edit(old -> old.edit().editMetadata().addToLabels(HostProgram.NODE_LABEL, "true").endMetadata()
                        .build()));
        assertThat(finding(client).remedy()).doesNotContain("postgres:17");
    }

    @Test
    void anImageIsMissingOnlyFromAListThatIsComplete() {
        database("StatefulSet", DISK, pod -> pod.getSpec().getContainers().getFirst().setImagePullPolicy("Always"));
        controller("[disk.example.com]");
        node("c", IntStream.range(0, 50).mapToObj(i -> "other:" + i).toList(), List.of());
        assertThat(finding(client).level()).isEqualTo(Finding.Level.OK);
        assertThat(finding(client).remedy()).contains("image postgres:17 may be missing on node c",
                "imagePullPolicy Always");

        node("d", List.of("docker.io/library/postgres:16", "docker.io/library/highlander:1"), List.of());
        assertThat(finding(client).level()).isEqualTo(Finding.Level.WARN);
        assertThat(finding(client).remedy()).contains("image postgres:17 has to be pulled on node d",
                "inject --pre-pull");
    }

    @Test
    void aStandbyNeedsNeitherAControllerNorAMove() {
        Pod holder = database("StatefulSet", DISK);
        start(new PodBuilder(holder).editMetadata().withName("db-1").withResourceVersion(null).withUid(null)
                .endMetadata()
                .editSpec().withNodeName("b").endSpec().build());
        assertThat(finding(client).message()).endsWith("20 s, plus an unknown time (start)");
    }

    @Test
    void reportsUnknownForResourcesTheAccountCannotRead() {
        database("StatefulSet", DISK);
        controller("[disk.example.com]");
        KubernetesClient user = cluster.client("user");
        allow("pods", "persistentvolumeclaims");
        assertThat(finding(user).remedy()).contains("volume, unknown", "may not get persistentvolumes",
                "may not list nodes", "guard.fencingDrivers are unknown", "ConfigMap default/controller");
        assertThat(finding(user).message()).endsWith("20 s, plus an unknown time (replacement, volume, image, start)");
    }

    @Test
    void aConfigMapThatIsNoYamlLeavesTheDriversUnknown() {
        database("StatefulSet", DISK);
        controller("[[");
        assertThat(finding(client).remedy()).contains("volume, unknown", "holds no valid YAML");
    }

    @Test
    void verdictsAreReadAgainOnlyAfterAChangeOrAMinute() {
        List<GuardTarget> targets = FailoverCheck.targets(client, List.of(database("StatefulSet", DISK)));
        GuardTarget db = targets.getFirst();
        Controller controller = new Controller.Present(new VolumeClassifier(true, List.of("disk.example.com")),
                List.of());
        ManualTime time = new ManualTime();
        Map<Field, String> lease = new HashMap<>();
        Verdicts verdicts = new Verdicts(client, _ -> Optional.of(new LeaseRecord("", lease)), time,
                InstantSource.system());
        verdicts.refresh(targets, controller, false);
        client.nodes().withName("b").editStatus(node -> new NodeBuilder(node).editStatus()
                .addToAllocatable("pods", new Quantity("0")).endStatus().build());
        verdicts.refresh(targets, controller, false);
        assertThat(verdicts.of(db.key())).containsEntry("state", "fails-over").containsEntry("nodes", List.of("a"));

        time.advance(Duration.ofMinutes(1));
        verdicts.refresh(targets, controller, false);
        assertThat(verdicts.of(db.key())).containsEntry("summary", "at risk: stays down");

        lease.put(Field.PAUSED, "workload");
        verdicts.refresh(targets, controller, true);
        assertThat(verdicts.of(db.key()).get("cause")).asString().contains("no other node has room");
        verdicts.refresh(targets, controller, false);
        assertThat(verdicts.of(db.key()).get("cause")).asString().contains("paused");
    }

    @Test
    @Tag("long")
    void theViewByNodeHasGuardedAndUnguardedSingletons() throws IOException {
        database("StatefulSet", DISK);
        unguarded("Deployment", "shop", 1);
        unguarded("Deployment", "many", 2);
        unguarded("StatefulSet", "queue", 1);
        assertThat(doctor("--node", "a")).contains("1 would move, 2 would stay down, 0 would stop")
                .containsPattern("shop-0 +a +no +moves +5 min 40 s").containsPattern("queue-0 +a +no +stays down")
                .contains("default/db: no controller").doesNotContain("many");

        controller("[disk.example.com]");
        assertThat(doctor("--node", "a")).containsPattern("db-0 +a +yes +moves +22 s to 32 s");
        assertThat(new JsonMapper().readTree(doctor("--node", "a", "-o", "json")).findValuesAsText("outcome"))
                .containsExactly("stays-down", "moves", "moves");
        assertThat(doctor("--node", "b")).contains("0 would move, 0 would stay down");
        assertThat(doctor("--node", "../x")).contains("no such node");
        assertThat(doctor("--node", "a", "--failover")).contains("choose one");
        assertThat(doctor("--singletons", "-o", "json")).contains("\"name\" : \"shop\"");
    }

    @Test
    void aDeclaredProcessIsJudgedByItsNodeLossPolicy() {
        database("StatefulSet", DISK);
        apply("""
                ---
                {apiVersion: v1, kind: Pod, metadata: {name: ticker-pod,
                    labels: {app: ticker, managed-by: k8-highlander, highlander.plexobject.io/kind: process}},
                  spec: {nodeName: a, containers: [{name: main, image: main}],
                    tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 300}]}}
                """);
        assertThat(ticker(Optional.of(NodeLossPolicy.WAIT)).outcome()).isEqualTo(NodeLoss.Outcome.STAYS_DOWN);
        assertThat(ticker(Optional.of(NodeLossPolicy.REPLACE)).after()).startsWith("6 min 20 s");
        assertThat(ticker(Optional.empty()).outcome()).isEqualTo(NodeLoss.Outcome.UNKNOWN);
    }

    @Test
    void aHostProgramIsAdvisedFailoverInsteadOfAGuard() {
        database("StatefulSet", DISK);
        apply("""
                ---
                {apiVersion: v1, kind: Pod, metadata: {name: ticker-pod,
                    labels: {app: ticker, managed-by: k8-highlander, highlander.plexobject.io/kind: process}},
                  spec: {nodeName: a, nodeSelector: {highlander.plexobject.io/host-programs: 'true'},
                    containers: [{name: main, image: main}]}}
                """);
        assertThat(ticker(Optional.of(NodeLossPolicy.WAIT)).remedy()).isEqualTo("set `failover` in its workload");
    }

    private NodeLoss.Effect ticker(Optional<NodeLossPolicy> policy) {
        return new NodeLossReader(client, new OutageReader(client, Instant.EPOCH))
                .read("a", List.of(), new InstalledControllers(client, Optional.empty())::of, _ -> policy).orElseThrow()
                .effects().stream().filter(effect -> effect.name().equals("ticker")).findFirst().orElseThrow();
    }

    @Test
    void aHolderWithoutWitnessesStopsWithTheNodeOfTheOnlyApiServer() throws IOException {
        Pod pod = database("StatefulSet", DISK);
        apply("""
                ---
                {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: kubernetes}, addressType: IPv4,
                  endpoints: [{addresses: [192.0.2.2]}]}
                """);
        client.nodes().withName("b").editStatus(node -> new NodeBuilder(node).editStatus()
                .addNewAddress("192.0.2.2", "InternalIP").endStatus().build());
        assertThat(new RemoteLeaseObject(new ClientApi(client, Duration.ofMinutes(1)), "default",
                "guard.statefulset.db")
                .write(new LeaseRecord("", Map.of(Field.HOLDER, "db-0", Field.POD_UID, pod.getMetadata().getUid(),
                        Field.DURATION_MILLIS, "15000"))))
                .isPresent();
        assertThat(doctor("--node", "b")).contains("with it the only API server")
                .containsPattern("db-0 +a +yes +stops +15 s");
    }

    @Test
    void aReaderWithFewRightsGetsAnUnknownOutcomeAndNoGuess() {
        database("StatefulSet", DISK);
        controller("[disk.example.com]");
        allow("pods", "nodes");
        assertThat(NodeReport.read(cluster.client("user"), "a", Optional.empty(), Instant.EPOCH).loss().effects())
                .extracting(NodeLoss.Effect::outcome).containsExactly(NodeLoss.Outcome.UNKNOWN);
    }

    @Test
    void withoutAConfigurationDoctorChecksTheInstalledControllersAndNoStore() throws IOException {
        assertThat(doctor()).containsPattern("FAIL +controllers +the cluster has no controller pod");
        controller("[]");
        assertThat(doctor()).containsPattern("FAIL +controllers +tenant default: 0 of 1");
        client.pods().inNamespace("default").withName("controller").editStatus(pod -> new PodBuilder(pod).editStatus()
                .addNewCondition().withType("Ready").withStatus("True").endCondition().endStatus().build());
        JsonNode report = new JsonMapper().readTree(doctor("-o", "json"));
        assertThat(report.findValuesAsText("message")).contains("tenant default: 1 of 1 controllers are ready");
        assertThat(report.findValuesAsText("check")).doesNotContain("store");
    }

    @Test
    @Tag("long")
    void theControllerOfAnEmbeddedClusterNeedsNoPod() throws IOException, InterruptedException {
        database("StatefulSet", DISK);
        Definitions.install(client, CustomResources.GROUP);
        client.nodes().withName("a").editStatus(node -> new NodeBuilder(node).editStatus().withNewNodeInfo()
                .withKubeletVersion("v1.32.0+highlander-1").endNodeInfo().endStatus().build());
        assertThat(doctor()).contains("an embedded cluster", "failures: 0").doesNotContain("no controller");
    }

    private String doctor(String... options) throws IOException {
        return run(
                Stream.concat(Stream.of("doctor", "--kubeconfig", cluster.kubeconfig().toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private void unguarded(String kind, String name, int replicas) {
        apply("""
                ---
                {apiVersion: apps/v1, kind: %1$s, metadata: {name: %2$s}, spec: {replicas: %3$s, selector: {matchLabels: {app: %2$s}},
                  template: {metadata: {labels: {app: %2$s}}, spec: {containers: [{name: main, image: main}]}}}}
                ---
                {apiVersion: v1, kind: Pod, metadata: {name: %2$s-0, ownerReferences: [{apiVersion: apps/v1, uid: owner, %4$s}]},
                  spec: {nodeName: a, containers: [{name: main, image: main}],
                    tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 300}]}}
                """
                .formatted(kind, name, replicas,
                        kind.equals("Deployment")
                                ? "kind: ReplicaSet, name: " + name + "-5d8f"
                                : "kind: StatefulSet, name: " + name));
    }

    private static Finding finding(KubernetesClient as) {
        List<Finding> findings = new FailoverCheck(as, "default", Optional.empty(), Instant.EPOCH).run();
        assertThat(findings).hasSize(1);
        return findings.getFirst();
    }

    private static String run(String... command) {
        StringWriter output = new StringWriter();
        int _ = Main.commandLine().setOut(new PrintWriter(output, true)).setErr(new PrintWriter(output, true))
                .execute(command);
        return output.toString();
    }

    private Pod database(String owner, String volume) {
        return database(owner, volume, _ -> {});
    }

    private Pod database(String owner, String volume, Consumer<Pod> admission) {
        Manifest manifest = Manifest.read("db.yaml",
                """
                        ---
                        {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {selector: {matchLabels: {app: db}},
                          template: {metadata: {labels: {app: db}}, spec: {volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
                            containers: [{name: db, image: 'postgres:17', command: [postgres], readinessProbe: {tcpSocket: {port: 5432}, initialDelaySeconds: 5}}]}}}}
                        """);
        InjectOptions.Agent agent = new InjectOptions.Agent("highlander:1",
                new ResourceAmounts(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()), List.of(),
                false);
        new Injector(new InjectOptions(agent, Duration.ofSeconds(15), Optional.empty(), Set.of(), Optional.empty(),
                Optional.empty(), List.of(), Optional.empty(), Optional.empty(), false, true, false),
                (_, _) -> new ImageConfig("sha256:" + "a".repeat(64), List.of(), List.of(), ""), _ -> {})
                .inject(manifest);
        apply(manifest.text());
        apply("""
                ---
                {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
                  spec: {accessModes: [ReadWriteOnce], volumeName: disk, resources: {requests: {storage: 1Gi}}}}
                ---
                {apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, %s}}
                """
                .formatted(volume));
        PodTemplateSpec template = client.apps().statefulSets().inNamespace("default").withName("db").require()
                .getSpec().getTemplate();
        Pod pod = new PodBuilder().withNewMetadataLike(template.getMetadata()).withName("db-0").addNewOwnerReference()
                .withApiVersion("apps/v1").withKind(owner).withName("db").withUid("owner").endOwnerReference()
                .endMetadata()
                .withNewSpecLike(template.getSpec()).withNodeName("a").addNewToleration()
                .withKey("node.kubernetes.io/unreachable").withOperator("Exists").withEffect("NoExecute")
                .withTolerationSeconds(300L).endToleration().endSpec().build();
        admission.accept(pod);
        return start(pod);
    }

    /** As the Helm chart installs it. */
    private void controller(String drivers) {
        client.resource(
                new ConfigMapBuilder().withNewMetadata().withName("controller").withNamespace("default").endMetadata()
                        .addToData("config.yaml",
                                "tenant: default\nnamespace: default\nguard:\n  fencingDrivers: " + drivers)
                        .build())
                .createOr(NonDeletingOperation::update);
        if (client.pods().inNamespace("default").withName("controller").get() == null) {
            start(client.getKubernetesSerialization().unmarshal(
                    """
                            ---
                            {apiVersion: v1, kind: Pod, metadata: {name: controller, labels: {highlander.plexobject.io/controls: default}},
                              spec: {volumes: [{name: config, configMap: {name: controller}}], containers: [{name: controller, image: 'highlander:1',
                                args: [controller], volumeMounts: [{name: config, mountPath: /etc/k8-highlander}]}]}}
                            """,
                    Pod.class));
        }
    }

    private Pod start(Pod pod) {
        PodBuilder running = new PodBuilder(client.resource(pod).inNamespace("default").create()).withNewStatus()
                .withPhase("Running").endStatus();
        pod.getSpec().getInitContainers().forEach(container -> running.editStatus().addNewInitContainerStatus()
                .withName(container.getName()).withNewState().withNewRunning().endRunning().endState()
                .endInitContainerStatus().endStatus());
        pod.getSpec().getContainers().forEach(container -> running.editStatus().addNewContainerStatus()
                .withName(container.getName()).withNewState().withNewRunning().endRunning().endState()
                .endContainerStatus().endStatus());
        return client.resource(running.build()).updateStatus();
    }

    private void node(String name, List<String> images, List<String> volumes) {
        Node node = client
                .resource(new NodeBuilder().withNewMetadata().withName(name).addToLabels("kubernetes.io/hostname", name)
                        .addToLabels("topology.topolvm.io/node", name).addToLabels("kubernetes.io/os", "linux")
                        .endMetadata().build())
                .create();
        node.getSpec().setTaints(List.of());
        client.resource(new NodeBuilder(client.resource(node).update()).withNewStatus().addNewCondition()
                .withType("Ready").withStatus("True").endCondition()
                .withImages(images.stream().map(image -> new ContainerImageBuilder().withNames(image).build()).toList())
                .withVolumesInUse(volumes).endStatus().build()).updateStatus();
    }

    private void attach(String driver, String finalizer) {
        String name = new CsiVolume(driver, "one").attachmentName("a");
        apply("""
                ---
                {apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: %s, finalizers: [%s]},
                  spec: {attacher: %s, nodeName: a, source: {persistentVolumeName: disk}}}
                """.formatted(name, finalizer.isEmpty() ? "" : "example.com/" + finalizer, driver));
        client.genericKubernetesResources("storage.k8s.io/v1", "VolumeAttachment").withName(name).subresource("status")
                .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"status\": {\"attached\": true}}");
    }

    private void acceptLateWrites() {
        client.apps().statefulSets().inNamespace("default").withName("db")
                .accept(set -> set.getMetadata().getAnnotations().put(LateWrites.ANNOTATION, "data"));
    }

    private void allow(String... resources) {
        apply("""
                ---
                {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: user}, rules: [{apiGroups: [''], resources: [%s], verbs: [get, list]}]}
                ---
                {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: user},
                  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: user}, subjects: [{kind: User, name: user}]}
                """
                .formatted(String.join(", ", resources)));
    }

    private void apply(String objects) {
        client.load(new ByteArrayInputStream(objects.getBytes(StandardCharsets.UTF_8))).inNamespace("default").create();
    }
}
