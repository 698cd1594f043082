package dev.highlander.workloads.guard.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.ownership.Ownership;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.EventRecorder;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.guard.lease.GuardCache;
import dev.highlander.workloads.guard.lease.NoServers;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.PodVolume;
import dev.highlander.workloads.guard.storage.VolumeAttachment;
import dev.highlander.workloads.guard.storage.VolumeClass;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk is still attached to the silent node "lost". When is a hold placed, what waits for it, and when does it end? */
class HoldsTest {
    private static final String NODE = "lost";
    private static final String MAY_ATTACH_TWICE = "lun.example.com";
    private static final String REFUSES_SECOND_NODE = "ebs.csi.aws.com";
    private static final Duration HEARTBEAT = Duration.ofSeconds(10);

    @AutoClose
    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient other = cluster.client();
    @AutoClose
    private final KubernetesClient client = new LocalClients(this::handle)
            .client(new TrustedUser("leader", List.of("system:masters")));
    private final ManualTime time = new ManualTime();
    @AutoClose
    private final Events events = new Events(other, "test", null, time.clock(), time);
    private final ClusterCache cache = new ClusterCache(new StorageReader(client, VolumeClassifier.DEFAULT), time);
    private final DetachWait detach = new DetachWait(cache, new NodeHeartbeats(cache.direct(), Optional.empty(),
            new WatchedLeases(_ -> Optional.empty(), time), time));
    private final ApiWriter api = new ApiWriter(client, new Authority() {
        @Override
        public long epoch() {
            return 1;
        }

        @Override
        public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
            return action.run();
        }
    }, WorkloadSettings.of(new RenderIdentity("c", "test", "default"), "default", true));
    private final Holds holds = new Holds(new ApiReader(client), api, detach, time.clock());
    /** The leader's writes in their order, each as its method and path. */
    private final List<String> writes = new CopyOnWriteArrayList<>();
    private volatile String forbidden = "none";
    private CsiVolume disk = new CsiVolume(MAY_ATTACH_TWICE, "d1");

    HoldsTest() {
        create("{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}");
        create("{apiVersion: v1, kind: Node, metadata: {name: lost, labels: {kubernetes.io/os: linux}}}");
    }

    @Test
    void theHoldIsPlacedBeforeThePodIsRemovedAndTheDiskMoves() {
        attach(MAY_ATTACH_TWICE);

        assertThat(failOver()).isEmpty();

        assertThat(writes).containsSubsequence("POST /api/v1/namespaces/default/pods",
                "DELETE /api/v1/namespaces/default/pods/db", "PATCH /api/v1/nodes/lost/status");
        assertThat(pods()).containsExactly("hold");
        assertThat(isInUse()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({MAY_ATTACH_TWICE + ", true", REFUSES_SECOND_NODE + ", false"})
    void withoutItsHoldOnlyADiskMovesWhoseDriverRefusesASecondNode(String driver, boolean waits) {
        attach(driver);
        forbidden = "POST /api/v1/namespaces/default/pods";

        assertThat(failOver().isPresent()).isEqualTo(waits);

        assertThat(pods().contains("db")).isEqualTo(waits);
        assertThat(isInUse()).isEqualTo(waits);
    }

    @Test
    void aMarkerThatWouldNotBindTheSchedulerIsNoHold() {
        attach(MAY_ATTACH_TWICE);
        patchNode("", "{'metadata': {'labels': null}}");

        assertThat(failOver()).get().asString().contains("has no label kubernetes.io/os");
        assertThat(isInUse()).isTrue();
    }

    @Test
    void noHoldIsPlacedIfForcedDeletionsAreForbidden() {
        attach(MAY_ATTACH_TWICE);
        forbidden = "DELETE /api/v1/namespaces/default/pods/db";

        assertThat(failOver()).isPresent();

        assertThat(pods()).containsExactly("db");
        assertThat(isInUse()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"Running, false", "Failed, true"})
    void aHoldIsPlacedAgainOnlyIfItHasEnded(String phase, boolean replaced) {
        attach(MAY_ATTACH_TWICE);
        Pod first = place();
        other.resource(first).editStatus(pod -> pod.edit().editStatus().withPhase(phase).endStatus().build());

        assertThat(!place().getMetadata().getUid().equals(first.getMetadata().getUid())).isEqualTo(replaced);
    }

    @ParameterizedTest
    @ValueSource(strings = {"detach", "deleted node", "out of service"})
    void aHoldStaysUntilTheDiskIsSafe(String end) {
        attach(MAY_ATTACH_TWICE);
        Pod marker = place();
        reportNode("Unknown", false);
        assertThat(staysAfter(Duration.ofHours(1), marker)).isTrue();

        switch (end) {
            case "detach" -> other.raw(VolumeAttachment.path(disk, NODE), "DELETE", Map.of());
            case "deleted node" -> other.nodes().withName(NODE).delete();
            default -> taintOutOfService();
        }

        assertThat(staysAfter(ClusterCache.FRESH, marker)).isFalse();
    }

    @Test
    void aDeletedHoldGoesOnlyWhenItsReplacementStands() {
        attach(MAY_ATTACH_TWICE);
        other.resource(place()).withGracePeriod(0).delete();
        Pod deleted = other.pods().withName("hold").require();

        forbidden = "POST /api/v1/namespaces/default/pods";
        assertThat(staysAfter(ClusterCache.FRESH, deleted)).isTrue();

        forbidden = "none";
        assertThat(staysAfter(ClusterCache.FRESH, deleted)).isFalse();
        assertThat(holds.place(hold())).isEmpty();
        assertThat(other.pods().list().getItems()).singleElement().matches(Hold::isProtected)
                .satisfies(marker -> assertThat(marker.getSpec().getNodeName()).isEqualTo(NODE))
                .extracting(NodeMarkers::termOf).isEqualTo(NodeMarkers.termOf(deleted));
    }

    @Test
    void aHoldDoesNotKeepItsNamespaceFromBeingDeleted() {
        attach(MAY_ATTACH_TWICE);
        create("{apiVersion: v1, kind: Namespace, metadata: {name: team}}");
        other.resource(new ServiceAccountBuilder().withNewMetadata().withNamespace("team").withName("default")
                .endMetadata().build()).serverSideApply();
        Pod marker = other.resource(new PodBuilder(hold().marker()).editMetadata().withNamespace("team").endMetadata()
                .build()).create();
        other.namespaces().withName("team").delete();
        other.resource(marker).withGracePeriod(0).delete();

        Outcome _ = holds.reconcile(other.resource(marker).require());

        assertThat(other.pods().inNamespace("team").list().getItems()).isEmpty();
    }

    @Test
    void aHoldOfTheLastReleaseIsReplacedByOneThatHasAFinalizerAndNoOwner() {
        attach(MAY_ATTACH_TWICE);
        HasMetadata role = other
                .resource("---\n{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: read}}")
                .create();
        Pod old = new PodBuilder(hold().marker()).editMetadata().withFinalizers().endMetadata().build();
        old.addOwnerReference(role);

        assertThat(staysAfter(ClusterCache.FRESH, other.resource(old).create())).isFalse();

        assertThat(other.pods().list().getItems()).singleElement().matches(Hold::isProtected)
                .satisfies(marker -> assertThat(marker.getMetadata().getOwnerReferences()).isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"True, 1", "Unknown, 0"})
    void aLiveNodeIsMarkedAgainBeforeItsHoldEnds(String ready, int markers) {
        attach(MAY_ATTACH_TWICE);
        Pod hold = place();
        create("{apiVersion: v1, kind: Pod, metadata: {name: next, labels: {app: db}}, spec: {initContainers: [{name: "
                + GuardedPod.AGENT + ", image: guard}], containers: [{name: main, image: db}]}}");
        reportNode(ready, false);
        other.raw(VolumeAttachment.path(disk, NODE), "DELETE", Map.of());
        writes.clear();

        assertThat(staysAfter(ClusterCache.FRESH, hold)).isFalse();

        assertThat(writes.indexOf("PATCH /api/v1/namespaces/default/pods/hold")).isEqualTo(markers);
        assertThat(other.pods().withLabel(InjectedMarks.LOST_NODE, "true").list().getItems()).hasSize(markers)
                .allSatisfy(marker -> {
                    assertThat(marker.getSpec().getNodeName()).isEqualTo(NODE);
                    assertThat(NodeMarkers.selectorOf(marker)).isEqualTo(Map.of("app", "db"));
                    assertThat(NodeMarkers.termOf(marker).getTopologyKey()).isEqualTo("kubernetes.io/hostname");
                });
    }

    @Test
    void aMissingMountCountsOnlyOnceTheNodeIsReadyAndHasHadTimeToReport() {
        attach(MAY_ATTACH_TWICE);
        reportNode("True", false);
        assertThat(lastsAfterHeartbeats(2)).as("alive for 10 s").isTrue();
        reportNode("True", true);
        assertThat(lastsAfterHeartbeats(1)).as("alive for 20 s, and still mounted").isTrue();
        reportNode("True", false);
        assertThat(lastsAfterHeartbeats(1)).isFalse();
        reportNode("Unknown", false);
        assertThat(lastsAfterHeartbeats(1)).as("not ready").isTrue();
    }

    @Test
    void theTaintOutOfServiceCountsOnlyOnceTheNodeIsSilent() {
        attach(MAY_ATTACH_TWICE);
        reportNode("True", true);
        taintOutOfService();
        assertThat(lastsAfterHeartbeats(1)).isTrue();

        time.advance(Duration.ofMinutes(1));
        assertThat(lastsAfterHeartbeats(0)).isFalse();
    }

    @Test
    void anotherUserOfTheDiskEndsTheWaitOnlyOnceTheNodeHasOutlastedTheLoss() {
        attach(MAY_ATTACH_TWICE);
        reportNode("True", true);
        Pod user = createUser();
        assertThat(lastsAfterHeartbeats(3)).isFalse();
        assertThat(detach.lasts(disk, false, NODE, Duration.ZERO)).isTrue();

        other.resource(user).delete();
        assertThat(lastsAfterHeartbeats(1)).isTrue();
    }

    private void attach(String driver) {
        disk = new CsiVolume(driver, "d1");
        create("{apiVersion: v1, kind: PersistentVolume, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce],"
                + " capacity: {storage: 1Gi}, csi: {driver: " + driver + ", volumeHandle: d1}}}");
        create("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec:"
                + " {volumeName: data, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}");
        other.raw(VolumeAttachment.PATH, "POST", Map.of("apiVersion", "storage.k8s.io/v1", "kind", "VolumeAttachment",
                "metadata", Map.of("name", disk.attachmentName(NODE)), "spec",
                Map.of("attacher", driver, "nodeName", NODE, "source", Map.of("persistentVolumeName", "data"))));
        reportNode("Unknown", true);
    }

    /** Removes the pod "db" and moves its disk, under a hold. Returns what has prevented that. */
    private Optional<Fault> failOver() {
        Pod lost = createUser();
        Hold hold = hold();
        Pod marker = new PodBuilder(hold.marker()).editMetadata().withName("lost-node").withFinalizers().endMetadata()
                .build();
        Volumes.Attachment attachment = new Volumes.Attachment(hold.disks().getFirst(),
                cache.node(NODE, Duration.ZERO), true, disk, true, Optional.empty(), List.of(), Set.of(), true);
        WorkloadMemory memory = new WorkloadMemory();
        GuardExecutor executor = new GuardExecutor(api, new EventRecorder(events, new WorkloadListener() {}),
                new PodPlacement(new GuardCache(time.clock(), time, memory), List.of(), (_, _) -> {}),
                new OutageRecorder((_, _) -> {}, memory), new RemovalTrial(_ -> {}, (_, _) -> {}, memory, time), cache,
                holds, NoServers.followers());
        EventSubject subject = new EventSubject(new WorkloadKey(WorkloadKind.SERVICE, "default", "db"),
                Optional.empty(), Optional.of(lost));
        return executor.apply(GuardPlan.of(new GuardAction.UnderHold(hold,
                List.of(new GuardAction.RemovePod(lost, GuardAction.RemovalCause.SILENT_NODE, Optional.of(marker)),
                        new GuardAction.MoveVolume(attachment)))),
                new FailoverController.Handoff(subject, GuardStatus.NONE, _ -> true));
    }

    private Hold hold() {
        Pod marker = other.getKubernetesSerialization().unmarshal("""
                metadata:
                  name: hold
                  namespace: default
                  finalizers: [highlander.plexobject.io/hold]
                  labels: {%s: hold}
                  annotations: {%s: guard.deployment.db, highlander.plexobject.io/disks: '%s'}
                spec:
                  nodeName: lost
                  containers: [{name: marker, image: idle}]
                  affinity:
                    podAntiAffinity:
                      requiredDuringSchedulingIgnoredDuringExecution:
                      - {topologyKey: kubernetes.io/os, labelSelector: {matchLabels: {app: db}}}
                """.formatted(InjectedMarks.LOST_NODE, InjectedMarks.LEASE, disk.uniqueName()), Pod.class);
        PodVolume volume = new PodVolume(
                new VolumeBuilder().withName("data").withNewPersistentVolumeClaim("data", false).build(), false, false,
                Optional.of(other.persistentVolumes().withName("data").require()), Optional.empty(),
                PodVolume.Detach.BY_DRIVER);
        return new Hold(marker, List.of(
                new ClassifiedVolume(volume, VolumeClass.EXCLUSIVE, "it is a disk",
                        ClassifiedVolume.Move.AFTER_EXPIRY)));
    }

    private Pod place() {
        assertThat(holds.place(hold())).isEmpty();
        return other.pods().withName("hold").require();
    }

    private boolean staysAfter(Duration span, Pod marker) {
        time.advance(span);
        Outcome _ = holds.reconcile(marker);
        return pods().contains("hold");
    }

    /** Asks after each heartbeat, as the leader's poll does, and returns the last response. */
    private boolean lastsAfterHeartbeats(int count) {
        for (int i = 0; i < count; i++) {
            time.advance(HEARTBEAT);
            other.resource(new LeaseBuilder().withNewMetadata().withName(NODE).withNamespace("kube-node-lease")
                    .endMetadata().withNewSpec().withLeaseDurationSeconds(40)
                    .withRenewTime(time.clock().instant().atZone(ZoneOffset.UTC)).endSpec().build()).serverSideApply();
            boolean _ = detach.lasts(disk, false, NODE, Duration.ofHours(1));
        }
        return detach.lasts(disk, false, NODE, Duration.ofHours(1));
    }

    private Pod createUser() {
        return (Pod) create("{apiVersion: v1, kind: Pod, metadata: {name: db}, spec: {nodeName: lost, containers:"
                + " [{name: main, image: db}], volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}}");
    }

    private List<String> pods() {
        return other.pods().list().getItems().stream().map(pod -> pod.getMetadata().getName()).toList();
    }

    private boolean isInUse() {
        return !other.nodes().withName(NODE).require().getStatus().getVolumesInUse().isEmpty();
    }

    private void reportNode(String ready, boolean inUse) {
        patchNode("/status", "{'status': {'conditions': [{'type': 'Ready', 'status': '%s'}], 'volumesInUse': [%s]}}"
                .formatted(ready, inUse ? "'" + disk.uniqueName() + "'" : ""));
    }

    private void taintOutOfService() {
        patchNode("", "{'spec': {'taints': [{'key': 'node.kubernetes.io/out-of-service', 'effect': 'NoExecute'}]}}");
    }

    private void patchNode(String subresource, String patch) {
        byte[] _ = new ApiRequests(other).patch("/api/v1/nodes/lost" + subresource, patch.replace('\'', '"'));
    }

    private HasMetadata create(String yaml) {
        return other.resource("---\n" + yaml).create();
    }

    private void handle(Exchange request) throws IOException {
        String line = request.method() + " " + request.rawPath();
        if (line.equals(forbidden)) {
            request.respond(403, Map.of(), new byte[0]);
            return;
        }
        if (!request.method().equals("GET")) {
            writes.add(line);
        }
        cluster.handler().handle(request);
    }
}
