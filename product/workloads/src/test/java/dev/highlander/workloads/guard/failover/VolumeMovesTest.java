package dev.highlander.workloads.guard.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.ownership.time.TimeSource.Cancellable;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.objects.SchedulingGate;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.controller.GuardedPods;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.NoServers;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.LateWrites;
import dev.highlander.workloads.guard.storage.VolumeAttachment;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real observer and planner, on a cluster whose node "lost" has the volume that a pod on "next" waits for. */
class VolumeMovesTest implements ClusterReads, LeaseObject {
    private static final Instant NOW = Instant.parse("2027-03-01T12:00:00Z");
    private static final KubernetesSerialization YAML = new KubernetesSerialization();
    private static final CsiVolume DISK = new CsiVolume("disk.example.com", "d1");
    private static final String SOURCE = "csi: {driver: disk.example.com, volumeHandle: d1}";
    private static final String CLAIM = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}], ";
    private static final String FORBIDDEN = "forbidden";
    private static final String MAIN = "containers: [{name: main, image: app, command: [serve]}]";
    private static final LeaseRecord HELD = LeaseRecord.fresh().with(Field.HOLDER, "old").with(Field.POD_UID, "old")
            .with(Field.NODE, "lost").with(Field.RELEASED, "").with(Field.RENEWED, NOW.toString());

    private Duration elapsed = Duration.ZERO;
    private final TimeSource time = new TimeSource() {
        @Override
        public long nanos() {
            return elapsed.toNanos();
        }

        @Override
        public Cancellable after(Duration delay, Runnable task) {
            throw new UnsupportedOperationException();
        }
    };

    private final Map<String, PersistentVolume> volumes = new HashMap<>();
    private final List<Pod> neighbours = new ArrayList<>();
    private Pod waiting = GuardedPods.of("new", "next", CLAIM + MAIN);
    private LeaseRecord lease = HELD.expired(NOW);
    private CsiVolume listed = DISK;
    private boolean inUse = true;
    private String ready = "True";
    private int heartbeatAge = 13;
    private Duration nodeClockBehind = Duration.ZERO;
    private String attachment = "metadata: {uid: attachment, name: csi-1, finalizers: [attacher]}";
    private String nextAttachment = "";
    private String accepted = "";
    private int requests;
    private boolean earlierRole;
    private Optional<Pause> pause = Optional.empty();

    @BeforeEach
    void bindTheClaim() {
        bind("default", "data", "ReadWriteOnce", SOURCE);
    }

    @ParameterizedTest
    @CsvSource({"True, 13, in-use", "True, 11, ''", "Unknown, 60, in-use or attachment",
        "False, 1, in-use or attachment"})
    void aVolumeMovesAsSoonAsTheKubeletHasMissedAHeartbeat(String condition, int age, String expected) {
        ready = condition;
        heartbeatAge = age;
        assertThat(summary()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"4, 9, ''", "3600, 9, ''", "-3600, 13, in-use"})
    void theClockOfTheNodeDoesNotMatter(int secondsBehind, int age, String expected) {
        nodeClockBehind = Duration.ofSeconds(secondsBehind);
        heartbeatAge = age;
        assertThat(summary()).isEqualTo(expected);
    }

    @Test
    void aListedDriverWhoseDetachDoesNothingMovesOnlyAnAcceptedVolume() {
        attachment = "metadata: {uid: attachment}\nstatus: {attached: true}";
        assertThat(summary()).isEqualTo("UnfencedVolume");
        accepted = "true";
        assertThat(summary()).isEqualTo("in-use");
    }

    @Test
    void aDiskStaysIfAnotherVolumeOfThePodIsUnfenced() {
        waiting = GuardedPods.of("new", "next",
                CLAIM.replace("[", "[{name: share, nfs: {server: s, path: /}}, ") + MAIN);
        assertThat(summary()).isEqualTo("UnfencedVolume");
    }

    @Test
    void aPodThatWaitsForTheUnmountOnAHealthyNodeCostsFewRequests() {
        heartbeatAge = 0;
        GuardObserver observer = observerThatSawTheHeartbeat();
        requests = 0;
        while (elapsed.toSeconds() < 10) {
            elapsed = elapsed.plus(plan(observer, "db", waiting).requeueAfter().orElseThrow());
        }
        assertThat(requests).isLessThanOrEqualTo(20);
    }

    @Test
    void aDiskWithoutAClaimMoves() {
        listed = new CsiVolume("ebs.csi.aws.com", "vol-1");
        waiting = GuardedPods.of("new", "next",
                "volumes: [{name: d, awsElasticBlockStore: {volumeID: vol-1}}], " + MAIN);
        assertThat(summary()).isEqualTo("in-use");
    }

    @Test
    void aDetachThatIsLeftToKubernetesGetsOneMarkerToo() {
        bind("default", "data", "ReadWriteOnce", "csi: {driver: unlisted, volumeHandle: d1}");
        listed = new CsiVolume("unlisted", "d1");
        accepted = "data";
        assertThat(summary()).isEqualTo("DetachPending");
        neighbours.add(marker());
        assertThat(plan().actions()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"5, '', ''", "31, '', reports no error", "5, volume is busy, 'node lost: volume is busy'"})
    void aDetachThatHangsIsReportedWithTheErrorOfTheDriver(int seconds, String error, String expected) {
        inUse = false;
        attachment = "metadata: {name: csi-1, finalizers: [attacher], deletionTimestamp: '%s'}\nstatus: {detachError: {message: '%s'}}"
                .formatted(NOW.minusSeconds(seconds), error);
        assertThat(summary()).isEqualTo(expected.isEmpty() ? "" : "DetachPending");
        assertThat(plan().blocked().map(Fault::message).orElse("")).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"13, 1", "9, 0"})
    void aGuardedPodThatNeverStartedIsRemovedWhenAnotherWorkloadWaitsForTheirDisk(int age, int removals) {
        heartbeatAge = age;
        Pod sharing = GuardedPods.of("backup", "lost", CLAIM + MAIN);
        neighbours.add(sharing);
        GuardObserver observer = observerThatSawTheHeartbeat();
        assertThat(plan(observer, "db", waiting).blocked().map(Fault::reason)).contains("VolumeInUse");
        lease = LeaseRecord.fresh();
        assertThat(plan(observer, "backup", sharing).actions()).hasSize(removals)
                .allMatch(GuardAction.RemovePod.class::isInstance);
    }

    @Test
    void aVolumeMovesWhenItsLeaseWasReleasedOnASilentNode() {
        lease = lease.with(Field.LOST_NODE, "").with(Field.LOST_POD_UID, "").with(Field.CAUSE, "switchover");
        assertThat(summary()).isEqualTo("in-use");
    }

    @Test
    void nothingMovesWhileTheLeaseIsHeldOrHasNeverBeen() {
        lease = HELD;
        assertThat(summary()).isEmpty();
        lease = LeaseRecord.fresh();
        assertThat(summary()).isEmpty();
    }

    @Test
    void nothingMovesDuringAPause() {
        pause = Optional.of(new Pause(false, "", ""));
        lease = lease.with(Field.PAUSED, "workload");
        assertThat(summary()).isEqualTo("Paused");
    }

    @Test
    void nothingMovesForAnUnguardedWriter() {
        waiting = GuardedPods.of("new", "next", CLAIM + "containers: [{name: main, image: app, command: [serve]},"
                + " {name: sync, image: app, volumeMounts: [{name: data, mountPath: /d}]}]");
        assertThat(summary()).isEmpty();
    }

    @Test
    void theNextControllerLeavesABegunMoveToKubernetesUntilTheNodeIsNotReady() {
        inUse = false;
        assertThat(summary()).isEmpty();
        ready = "Unknown";
        assertThat(summary()).isEqualTo("attachment");
    }

    @Test
    void withAnEarlierVersionsRoleAVolumeStillMovesFromANotReadyNode() {
        earlierRole = true;
        assertThat(summary()).isEmpty();
        ready = "Unknown";
        assertThat(summary()).isEqualTo("in-use or attachment");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ReadWriteOncePod | csi: {driver: disk.example.com, volumeHandle: d1}        | disk.example.com^d1   | in-use
            ReadWriteMany    | csi: {driver: disk.example.com, volumeHandle: d1}        | disk.example.com^d1   | ''
            ReadWriteOnce    | csi: {driver: unlisted.example.com, volumeHandle: d1}    | unlisted.example.com^d1 | UnfencedVolume
            ReadWriteOnce    | csi: {driver: disk.example.com, volumeHandle: d1}        | disk.example.com^d10  | ''
            ReadWriteOnce    | awsElasticBlockStore: {volumeID: 'aws://zone-a/vol-1'}   | ebs.csi.aws.com^vol-1 | in-use
            ReadWriteOnce    | gcePersistentDisk: {pdName: d} | pd.csi.storage.gke.io^projects/UNSPECIFIED/zones/a/disks/d | in-use
            ReadWriteOnce    | gcePersistentDisk: {pdName: d} | pd.csi.storage.gke.io^projects/other/zones/a/disks/d       | ''
            """)
    void onlyTheExclusiveVolumeOfAListedOrKnownDriverMoves(String mode, String source, String entry, String expected) {
        bind("default", "data", mode, source);
        listed = CsiVolume.parse("kubernetes.io/csi/" + entry).orElseThrow();
        assertThat(summary()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            default | Running   | persistentVolumeClaim: {claimName: data}  | VolumeInUse
            other   | Running   | persistentVolumeClaim: {claimName: alias} | VolumeInUse
            other   | Pending   | ephemeral: {}                             | VolumeInUse
            other   | Running   | awsElasticBlockStore: {volumeID: vol-1}   | VolumeInUse
            other   | Running   | persistentVolumeClaim: {claimName: data}  | in-use
            default | Succeeded | persistentVolumeClaim: {claimName: data}  | in-use
            """)
    void aVolumeThatAnotherPodUsesUnderAnyClaimStays(String namespace, String phase, String source, String expected) {
        listed = new CsiVolume("ebs.csi.aws.com", "vol-1");
        bind("default", "data", "ReadWriteOnce", "csi: {driver: ebs.csi.aws.com, volumeHandle: vol-1}");
        bind("other", "alias", "ReadWriteOnce", "awsElasticBlockStore: {volumeID: 'aws://zone-a/vol-1'}");
        bind("other", "user-v", "ReadWriteOnce", "csi: {driver: ebs.csi.aws.com, volumeHandle: vol-1}");
        bind("other", "data", "ReadWriteOnce", "csi: {driver: ebs.csi.aws.com, volumeHandle: vol-2}");
        neighbours.add(YAML.unmarshal(
                "metadata: {namespace: %s, name: user}\nspec: {volumes: [{name: v, %s}]}\nstatus: {phase: %s}"
                        .formatted(namespace, source, phase),
                Pod.class));
        assertThat(summary()).isEqualTo(expected);
    }

    @Test
    void theMarkerKeepsEveryRevisionOfThePodOffTheNode() {
        waiting.getMetadata()
                .setLabels(Map.of(Marks.APP, "db", Marks.KIND, "persistent", Marks.TENANT, "team", "version", "1"));
        Pod marker = marker();
        assertThat(marker.getSpec().getNodeName()).isEqualTo("lost");
        assertThat(marker.getMetadata().getLabels())
                .isEqualTo(Map.of(NodeMarkers.STALE_MOUNT, "team", "sidecar.istio.io/inject", "false"));
        assertThat(marker.getSpec().getVolumes()).isEmpty();
        PodAffinityTerm term = marker.getSpec().getAffinity().getPodAntiAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution().getFirst();
        assertThat(term.getLabelSelector().getMatchLabels())
                .isEqualTo(Map.of(Marks.APP, "db", Marks.KIND, "persistent"));
    }

    @ParameterizedTest
    @CsvSource({"20, 0, false, true", "20, 0, true, false", "14, 0, false, false", "40, 39, false, false",
        "-1, 0, false, false"})
    void theMarkerStaysUntilTheKubeletIsBackAndHasReportedThatItUnmounted(int seenAgo, int age, boolean mounted,
            boolean spent) {
        PodBuilder marker = new PodBuilder(marker());
        if (seenAgo >= 0) {
            marker.withNewStatus().withStartTime(NOW.minusSeconds(seenAgo).toString()).endStatus();
        }
        heartbeatAge = age;
        inUse = mounted;
        assertThat(NodeMarkers.isSpent(marker.build(), heartbeat("lost"), nodeView("lost"), NOW))
                .isEqualTo(spent);
    }

    @ParameterizedTest
    @CsvSource({"StatefulSet, Unschedulable, true", "Job, Unschedulable, false", "StatefulSet, SchedulingGated, false"})
    void aPodThatTheMarkerHasKeptUnschedulableIsReplacedUnlessThatCountsAsAFailure(String owner, String reason,
            boolean replaced) {
        Pod pod = new PodBuilder(waiting).editMetadata().addNewOwnerReference().withKind(owner).endOwnerReference()
                .endMetadata()
                .editSpec().withNodeName(null).endSpec().withNewStatus().withPhase("Pending").addNewCondition()
                .withType("PodScheduled")
                .withStatus("False").withReason(reason).endCondition().endStatus().build();
        assertThat(NodeMarkers.wasKeptWaiting(pod)).isEqualTo(replaced);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            expired  | 13 | in-use
            expired  | 3  | ''
            released | 13 | in-use
            released | 3  | gate
            held     | 3  | ''
            """)
    void aGateOpensOnlyIfTheOldNodeIsHealthyAndItsHolderHasReleasedTheLease(String how, int age, String expected) {
        heartbeatAge = age;
        lease = switch (how) {
            case "held" -> HELD; // by a pod that somebody has force-deleted
            case "released" -> lease.with(Field.CAUSE, "released"); // it keeps an earlier loss
            default -> lease;
        };
        gate();
        assertThat(summary()).isEqualTo(expected);
    }

    @Test
    void aNewLeaderDoesNotTakeTheEditOfTheLastForAnUnmount() {
        inUse = false;
        heartbeatAge = 0;
        gate();
        assertThat(summary()).isEmpty();
    }

    @Test
    void aGateOpensWhenAnotherPodGoesOnUsingTheDiskOnAHealthyNode() {
        heartbeatAge = 0;
        lease = HELD.expired(NOW.minusSeconds(20));
        neighbours.add(GuardedPods.of("backup", "lost", CLAIM + MAIN));
        gate();
        GuardObserver observer = observerThatSawTheHeartbeat();
        for (int beat = 1; beat <= 2; beat++) {
            assertThat(plan(observer, "db", waiting).actions()).isEmpty();
            elapsed = elapsed.plusSeconds(10);
            heartbeatAge -= 10;
        }
        assertThat(plan(observer, "db", waiting).actions()).singleElement().isInstanceOf(GuardAction.OpenGate.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            disk.example.com         | {}                     | DetachPending
            cinder.csi.openstack.org | {}                     | DetachPending
            pd.csi.storage.gke.io    | {force-attach: 'true'} | DetachPending
            pd.csi.storage.gke.io    | {}                     | gate
            """)
    void anAttachmentThatCannotBeReadHoldsThePodBackUnlessTheDriverRefusesASecondOne(String driver, String attributes,
            String expected) {
        bind("default", "data", "ReadWriteOnce",
                "csi: {driver: %s, volumeHandle: d1, volumeAttributes: %s}".formatted(driver, attributes));
        listed = new CsiVolume(driver, "d1");
        inUse = false;
        attachment = FORBIDDEN;
        gate();
        assertThat(summary()).isEqualTo(expected);
    }

    @Test
    void theAdviceForAFailedDetachNamesTheFailedAttachmentOfAScheduledPodToo() {
        inUse = false;
        attachment = "metadata: {name: csi-1, finalizers: [attacher], deletionTimestamp: '%s'}\nstatus: {detachError: {message: busy}}"
                .formatted(NOW);
        nextAttachment = "metadata: {name: csi-2}\nstatus: {attachError: {message: in use}}";
        assertThat(plan().blocked().orElseThrow().message()).contains("volumeattachment csi-1 csi-2 retry=");
    }

    @Test
    void anAttachThatFailsOnTheNewNodeBlocksTheFailover() {
        inUse = false;
        attachment = "";
        nextAttachment = "metadata: {name: csi-2}\nstatus: {attachError: {message: no free slot}}";
        assertThat(summary()).isEqualTo("AttachFailed");
        assertThat(plan().blocked().orElseThrow().message()).contains("node next: no free slot", "csi-2");
    }

    private void gate() {
        waiting.getSpec().setNodeName(null);
        SchedulingGate.close(waiting);
    }

    private Pod marker() {
        return ((GuardAction.MarkStaleMount) plan().actions().getFirst()).marker();
    }

    @Test
    void aHeartbeatThatWasMissedDuringAnOutageOfTheApiServerDoesNotCount() {
        WatchedLeases leases = new WatchedLeases(_ -> Optional.empty(), time);
        NodeHeartbeats heartbeats = new NodeHeartbeats(this, Optional.empty(), leases, time);
        assertThat(heartbeats.isOverdue("lost")).isFalse();
        leases.trackConnection(() -> Duration.ofSeconds(30).toNanos());
        elapsed = Duration.ofSeconds(41);
        assertThat(heartbeats.isOverdue("lost")).isFalse();
        elapsed = Duration.ofSeconds(43);
        assertThat(heartbeats.isOverdue("lost")).isTrue();
    }

    /** The ways by which the volume is to be moved, or the reason against it. */
    private String summary() {
        GuardPlan plan = plan();
        return Stream.concat(plan.actions().stream().filter(action -> !(action instanceof GuardAction.MarkStaleMount))
                .flatMap(VolumeMovesTest::describe), plan.blocked().map(Fault::reason).stream())
                .collect(Collectors.joining(" or "));
    }

    private static Stream<String> describe(GuardAction action) {
        if (action instanceof GuardAction.OpenGate) {
            return Stream.of("gate");
        }
        Volumes.Attachment found = ((GuardAction.MoveVolume) action).attachment();
        return Stream.concat(Stream.of("in-use").filter(_ -> found.inUse()),
                found.deletable().map(VolumeAttachment::uid).stream());
    }

    private GuardPlan plan() {
        return plan(observerThatSawTheHeartbeat(), "db", waiting);
    }

    private GuardObserver observerThatSawTheHeartbeat() {
        GuardObserver observer = new GuardObserver(
                new ClusterCache(new StorageReader(this, new VolumeClassifier(true, List.of(DISK.driver()))), time),
                new WatchedLeases(_ -> Optional.empty(), time),
                UdpNetwork::new, NoServers.followers(),
                new NodeHeartbeats(this, Optional.empty(), new WatchedLeases(_ -> Optional.empty(), time), time),
                new WorkloadMemory(), () -> NOW, time);
        GuardPlan _ = plan(observer, "db", waiting);
        elapsed = elapsed.plusSeconds(heartbeatAge);
        return observer;
    }

    private GuardPlan plan(GuardObserver observer, String workload, Pod pod) {
        return GuardPlanner
                .plan(observer.read(new GuardTarget(new WorkloadKey(WorkloadKind.PERSISTENT, "default", workload),
                        List.of(pod), Optional.empty(), pause, () -> false)));
    }

    private void bind(String namespace, String claim, String mode, String source) {
        String name = namespace + "." + claim;
        volumes.put(name,
                YAML.unmarshal("metadata: {name: %s}\nspec: {accessModes: [%s], %s}".formatted(name, mode, source),
                        PersistentVolume.class));
    }

    @Override
    public Optional<LeaseRecord> read() {
        return Optional.of(lease);
    }

    @Override
    public Optional<LeaseRecord> write(LeaseRecord record) {
        throw new AssertionError("the observer writes nothing");
    }

    @Override
    public LeaseObject lease(String namespace, String name) {
        return this;
    }

    @Override
    public Optional<Node> node(String name) {
        requests++;
        boolean lost = name.equals("lost");
        return Optional.of(new NodeBuilder().withNewMetadata().withName(name).endMetadata().withNewStatus()
                .withVolumesInUse(lost && inUse ? List.of("kubernetes.io/nfs/other", listed.uniqueName()) : List.of())
                .addNewCondition().withType("Ready").withStatus(lost ? ready : "True").endCondition().endStatus()
                .build());
    }

    @Override
    public List<Node> nodes(int limit) {
        return Stream.of("lost", "next").flatMap(name -> node(name).stream()).toList();
    }

    @Override
    public List<Pod> podsOn(String node) {
        requests++;
        return neighbours;
    }

    @Override
    public Optional<PersistentVolumeClaim> claim(String namespace, String name) {
        return volume(namespace + "." + name).map(volume -> new PersistentVolumeClaimBuilder().withNewMetadata()
                .addToAnnotations(LateWrites.ANNOTATION, accepted).endMetadata().withNewSpec()
                .withVolumeName(namespace + "." + name).withAccessModes(volume.getSpec().getAccessModes()).endSpec()
                .build());
    }

    @Override
    public Optional<PersistentVolume> volume(String name) {
        requests++;
        return Optional.ofNullable(volumes.get(name));
    }

    @Override
    public Optional<String> admissionFailure(Pod pod) {
        return Optional.empty();
    }

    @Override
    public Optional<JsonNode> json(String path) {
        requests++;
        if (path.endsWith("/" + listed.attachmentName("lost"))) {
            if (attachment.equals(FORBIDDEN)) {
                throw new KubernetesClientException("forbidden", 403, null);
            }
            return attachment.isEmpty() ? Optional.empty() : Optional.of(YAML.unmarshal(attachment, JsonNode.class));
        }
        if (path.contains("/volumeattachments/")) {
            return nextAttachment.isEmpty()
                    ? Optional.empty()
                    : Optional.of(YAML.unmarshal(nextAttachment, JsonNode.class));
        }
        if (earlierRole) {
            throw new KubernetesClientException("forbidden", 403, null);
        }
        String body = path.endsWith("/kube-node-lease/leases/lost")
                ? "spec: {leaseDurationSeconds: 40, renewTime: '"
                        + NOW.minusSeconds(heartbeatAge).minus(nodeClockBehind) + "'}"
                : path.endsWith("continue=")
                        ? "metadata: {continue: second}"
                        : "items: [{metadata: {name: %s}, spec: {attacher: %s, nodeName: lost}}]"
                                .formatted(listed.attachmentName("lost"), listed.driver());
        return Optional.of(YAML.unmarshal(body, JsonNode.class));
    }
}
