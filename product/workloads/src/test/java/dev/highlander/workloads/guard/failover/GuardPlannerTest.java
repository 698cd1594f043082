package dev.highlander.workloads.guard.failover;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.witness.Takeover.Obstacle;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.host.HostProgram;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.controller.GuardedPods;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.LeaseView.State;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.lease.Protection;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.placement.Nodes;
import dev.highlander.workloads.guard.placement.PodUsage;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.storage.PodVolume;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GuardPlannerTest {
    private static final Instant NOW = Instant.parse("2027-03-01T12:00:00Z");
    private static final String MAIN = "containers: [{name: main, image: app, command: [serve], resources: {requests: {cpu: 500m}}}]";
    private static final String CLAIM = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}], ";
    private static final String SHARE = "volumes: [{name: share, nfs: {server: files, path: /}}], ";
    private static final String WRITER = CLAIM + "containers: [{name: main, image: app, command: [serve]},"
            + " {name: sync, image: app, volumeMounts: [{name: data, mountPath: /d}]}]";
    private static final LeaseRecord HELD = heldBy(LeaseRecord.fresh(), "old", "node-1");
    private static final LeaseRecord FREED = HELD.expired(NOW.minusSeconds(5));
    private static final KubernetesSerialization YAML = new KubernetesSerialization();

    private final List<Pod> pods = new ArrayList<>();
    private final Map<String, NodeView> nodes = new TreeMap<>();
    private String volume = "csi: {driver: ebs.csi.aws.com, volumeHandle: v}";
    private final List<Pod> neighbours = new ArrayList<>();
    private LeaseView view = view(State.HELD, HELD);
    private Optional<Pause> pause = Optional.empty();
    private Duration outOfServiceFor = Duration.ZERO;
    private Optional<String> admissionFailure = Optional.empty();
    private boolean listed = true;
    private boolean recovering;
    private boolean pinned;
    private List<GuardAction> actions = List.of();

    @Test
    void withoutANodeAPlaceholderAsksForOneOfTheHoldersSizeInItsVolumesZone() {
        volume = "csi: {driver: listed, volumeHandle: v}, nodeAffinity: {required: {nodeSelectorTerms:"
                + " [{matchExpressions: [{key: zone, operator: In, values: [b]}]}]}}";
        stranded(CLAIM + MAIN);
        assertThat(plan()).isEqualTo("NoSuccessor");
        Pod placeholder = ((GuardAction.RequestNode) actions.getFirst()).placeholder();
        assertThat(placeholder.getSpec().getNodeName()).isNull();
        assertThat(placeholder.getSpec().getVolumes()).isEmpty();
        assertThat(PodUsage.of(placeholder, "cpu")).isEqualTo(PodUsage.of(pods.getFirst(), "cpu"));
        Node other = requireNonNull(nodes.get("node-2")).node().orElseThrow();
        assertThat(NodeFit.accepts(other, placeholder)).isFalse();

        other.getMetadata().getLabels().put("zone", "b");
        assertThat(NodeFit.accepts(other, placeholder)).isTrue();
        admissionFailure = Optional.of("a webhook is down");
        assertThat(plan()).isEqualTo("NoSuccessor");
        assertThat(actions).as("a further node would not help").isEmpty();
    }

    @Test
    void whileTheLeaseIsFreeAStandbyOnTheLostNodeMayStillTakeOver() {
        threePods();
        view = view(State.FREE, FREED);
        assertThat(plan()).isEqualTo("remove old");
        view = view(State.HELD, heldBy(FREED, "beside", "node-1"));
        assertThat(plan()).isEqualTo("remove old");
    }

    @Test
    void standbysOnTheLostNodeGoWhenAnotherNodeHoldsTheLease() {
        threePods();
        view = view(State.HELD, heldBy(FREED, "elsewhere", "node-2"));
        assertThat(plan()).isEqualTo("remove old, remove beside");
    }

    @Test
    void aPodThatHasWonItsLeaseBackStays() {
        threePods();
        view = view(State.HELD, heldBy(FREED, "old", "node-1"));
        assertThat(plan()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10, ''", "60, remove old"})
    void aPodWhoseKubeletReportsThatItsAgentHasJustCrashedStays(int secondsAgo, String expected) {
        pods.add(GuardedPods.in(pod("old", "node-1", MAIN), "Running", Map.of(GuardedPod.AGENT,
                "{terminated: {exitCode: 137, finishedAt: '" + NOW.minusSeconds(secondsAgo) + "'}}")));
        view = view(State.FREE, FREED);
        assertThat(plan()).isEqualTo(expected);
    }

    @Test
    void aPodWithACrashedAgentStaysIfAnApiOutageHasDelayedTheExpiry() {
        pods.add(GuardedPods.in(pod("old", "node-1", MAIN), "Running", Map.of(GuardedPod.AGENT,
                "{terminated: {exitCode: 137, finishedAt: '" + NOW.minusSeconds(58) + "'}}")));
        view = view(State.FREE, FREED);
        assertThat(plan()).isEmpty();
        view = view(State.HELD, heldBy(FREED, "standby", "node-2").with(Field.ACQUIRED, NOW.toString())
                .with(Field.RENEWED, NOW.toString()).with(Field.GAP_MILLIS, "60000"));
        assertThat(plan()).isEmpty();
    }

    @Test
    void aHolderOnASilentNodeHandsOverIfAReadyNodeCanTakeIt() {
        stranded(MAIN);
        assertThat(plan()).isEqualTo("HAND_OVER");
        view = view(State.HELD, view.askedToHandOver());
        assertThat(plan()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"spec: {unschedulable: true}", "spec: {taints: [{key: gpu, effect: NoSchedule}]}"})
    void aHolderRunsOnIfTheOtherNodeAcceptsNoPod(String fields) {
        stranded(MAIN);
        node("node-2", "True", fields);
        assertThat(plan()).isEqualTo("NoSuccessor");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nodeSelector: {kubernetes.io/hostname: node-1}, ", CLAIM,
        "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms:"
                + " [{matchFields: [{key: metadata.name, operator: In, values: [node-1]}]}]}}}, "})
    void aHolderThatIsBoundToItsNodeRunsOn(String fields) {
        stranded(fields + MAIN);
        assertThat(plan()).isEqualTo("NoSuccessor");
    }

    @Test
    void aHolderRunsOnIfItsTemplateNamesItsNodeOrTheOtherIsFullOrUnknown() {
        stranded(MAIN);
        pinned = true;
        assertThat(plan()).isEqualTo("NoSuccessor");
        pinned = false;
        listed = false;
        assertThat(plan()).isEqualTo("NoSuccessor");
        listed = true;
        neighbours.add(pod("other", "node-2", MAIN));
        assertThat(plan()).isEqualTo("NoSuccessor");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nfs: {server: files, path: /, readOnly: true}          | HELD    | UnfencedVolume
            nfs: {server: files, path: /}                          | HELD    | UnfencedVolume
            csi: {driver: listed, volumeHandle: v}                 | VOUCHED | HAND_OVER
            csi: {driver: listed, volumeHandle: v}                 | HELD    | HAND_OVER
            csi: {driver: ebs.csi.aws.com, volumeHandle: v}        | VOUCHED | NoSuccessor
            csi: {driver: linstor.csi.linbit.com, volumeHandle: v} | HELD    | NoSuccessor
            """)
    void aHolderWithAVolumeMovesOnlyIfTheVolumeWillFollow(String source, State state, String expected) {
        stranded(CLAIM + MAIN);
        view = view(state, HELD);
        volume = source;
        assertThat(plan()).isEqualTo(expected);
    }

    @Test
    void aPodWithAnUnfencedVolumeIsRemovedOnlyFromANodeThatIsOutOfService() {
        stranded(SHARE + MAIN);
        view = view(State.FREE, FREED);
        assertThat(plan()).isEqualTo("UnfencedVolume");
        view = view(State.FREE, FREED.with(Field.FORCE_FAILOVER, "0"));
        assertThat(plan()).as("a forced failover says nothing of the kernel").isEqualTo("UnfencedVolume");
        node("node-1", "True", "");
        assertThat(plan()).as("the node is back").isEqualTo("UnfencedVolume");
        node("node-1", "Unknown", "spec: {taints: [{key: " + NodeView.OUT_OF_SERVICE + ", effect: NoExecute}]}");
        assertThat(plan()).isEqualTo("remove old");
    }

    @Test
    void theLeastSafeVolumeDecidesWhetherAPodMoves() {
        pods.add(GuardedPods.running(pod("old", "node-1", CLAIM + MAIN)));
        view = view(State.FREE, FREED);
        assertThat(plan()).isEqualTo("remove old");
        pods.getFirst().getSpec().getVolumes()
                .add(pod("other", "node-1", SHARE + MAIN).getSpec().getVolumes().getFirst());
        assertThat(plan()).isEqualTo("UnfencedVolume");
    }

    @Test
    void aStandbyOnAnUnfencedVolumeIsNotHandedTheLeaseButMayTakeIt() {
        stranded(SHARE + MAIN);
        pods.add(GuardedPods.running(pod("standby", "node-2", SHARE + MAIN)));
        assertThat(plan()).isEqualTo("UnfencedVolume");
        view = view(State.FREE, FREED);
        assertThat(plan()).isEmpty();
        view = view(State.HELD, heldBy(FREED, "standby", "node-2"));
        assertThat(plan()).isEqualTo("remove old");
    }

    @Test
    void aHolderHandsOverOnlyToAStandbyWhileNoPodCanBeCreated() {
        stranded(MAIN);
        admissionFailure = Optional.of("failed calling webhook");
        assertThat(plan()).isEqualTo("NoSuccessor");
        pods.add(GuardedPods.running(pod("standby", "node-2", MAIN)));
        assertThat(plan()).isEqualTo("HAND_OVER");
    }

    @ParameterizedTest
    @CsvSource({"podAffinity, cache, HAND_OVER", "podAffinity, queue, NoSuccessor",
        "podAntiAffinity, cache, NoSuccessor",
        "podAntiAffinity, queue, HAND_OVER"})
    void aHolderRunsOnIfItsAffinityToOtherPodsRulesTheOtherNodeOut(String kind, String app, String expected) {
        stranded("affinity: {" + kind
                + ": {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname,"
                + " labelSelector: {matchLabels: {app: " + app + "}}}]}}, " + MAIN);
        neighbour("metadata: {namespace: default, labels: {app: cache}}\nspec: {containers: [{name: main}]}");
        assertThat(plan()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"80, NoSuccessor", "81, HAND_OVER"})
    void aHolderRunsOnIfItsHostPortIsTaken(int port, String expected) {
        stranded(
                "containers: [{name: main, image: app, command: [serve], ports: [{containerPort: 80, hostPort: 80}]}]");
        neighbour(
                "metadata: {namespace: other}\nspec: {containers: [{name: main, ports: [{hostPort: " + port + "}]}]}");
        assertThat(plan()).isEqualTo(expected);
    }

    @Test
    void aHolderWithAnUnguardedWriterHandsOverOnlyToAStandbyAndIsNeverRemoved() {
        stranded(WRITER);
        assertThat(plan()).isEqualTo("NoSuccessor");
        pods.add(GuardedPods.running(pod("standby", "node-2", WRITER)));
        assertThat(plan()).isEqualTo("HAND_OVER");
        view = view(State.HELD, heldBy(FREED, "standby", "node-2"));
        assertThat(plan()).isEmpty();
    }

    @Test
    void nothingMovesWhileMostNodesAreSilentUnlessAnOperatorForcesIt() {
        stranded(MAIN);
        node("node-3", "Unknown", "");
        assertThat(plan()).isEqualTo("MostNodesSilent");
        view = view(State.FREE, FREED);
        assertThat(plan()).isEqualTo("MostNodesSilent");
        view = view(State.FREE, FREED.with(Field.FORCE_FAILOVER, "0"));
        assertThat(plan()).isEqualTo("remove old");
    }

    @Test
    void aNodeThatIsOutOfServiceDoesNotCountAsSilent() {
        stranded(MAIN);
        node("node-3", "Unknown", "spec: {taints: [{key: " + NodeView.OUT_OF_SERVICE + ", effect: NoExecute}]}");
        assertThat(plan()).isEqualTo("HAND_OVER");
    }

    @Test
    void theFirstNodeToFallSilentAndTheLastToReturnAreGivenTime() {
        stranded(MAIN);
        recovering = true;
        assertThat(plan()).isEmpty();
        recovering = false;
        nodes.computeIfPresent("node-1",
                (name, node) -> new NodeView(name, node.node(), Duration.ofSeconds(15)));
        assertThat(plan()).isEmpty();
    }

    @Test
    void aPauseIsWrittenOnTheLeaseAndKeepsEveryPod() {
        stranded(MAIN);
        pause = Optional.of(new Pause(true, "", ""));
        assertThat(plan()).isEqualTo("PAUSE");
        view = view(State.HELD, view.showing(pause).orElseThrow());
        assertThat(plan()).isEqualTo("Paused");
        view = view(State.FREE, view.expired(NOW.minusSeconds(3600)));
        assertThat(plan()).isEqualTo("Paused");

        pause = Optional.empty();
        assertThat(plan()).isEqualTo("PAUSE");
        nodes.clear();
        view = view(State.FREE, view.showing(pause).orElseThrow());
        assertThat(plan()).as("however long ago the lease expired").isEqualTo("remove old");
    }

    @Test
    void aPauseThatSomebodyElseHasSetOnTheLeaseIsKept() {
        stranded(MAIN);
        view = view(State.HELD, HELD.with(Field.PAUSED, "true"));
        assertThat(plan()).isEqualTo("Paused");
    }

    @ParameterizedTest
    @CsvSource({"Completed, NO_RESPONSE, free", "ContainerStatusUnknown, NO_RESPONSE, ''", "Completed, LIST_LOST, ''"})
    void aPodThatItsKubeletReportsAsTerminatedIsEvidence(String reason, Obstacle obstacle, String expected) {
        awaiting(obstacle);
        String exit = "{terminated: {exitCode: 0, reason: " + reason + "}}";
        pods.add(GuardedPods.in(pod("old", "node-1", MAIN), "Failed",
                Map.of("highlander-gate", GuardedPods.exited(0), GuardedPod.AGENT, exit, "main", exit)));
        assertThat(plan()).isEqualTo(expected);
    }

    @Test
    void aPodOrNodeThatIsGoneOrAPodThatAControllerHasFailedIsNoEvidence() {
        awaiting(Obstacle.NO_RESPONSE);
        nodes.put("node-1", new NodeView("node-1", Optional.empty(), Duration.ofHours(1)));
        assertThat(plan()).isEmpty();
        Pod failed = GuardedPods.running(pod("old", "node-1", MAIN));
        failed.getStatus().setPhase("Failed");
        pods.add(failed);
        assertThat(plan()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'old,first', second, -3600, 0, free", "'old,first', first, -3600, 0, ''",
        "'earlier,first', second, -3600, 0, ''",
        "'old,first', second, -10, 0, ''", "'old,first', second, -3600, -120, ''"})
    void aRebootOfTheSameNodeSinceTheLastRenewalIsEvidence(String claimed, String reported, int created, int heard,
            String expected) {
        awaiting(Obstacle.NO_RESPONSE);
        view = new LeaseView(view.state(), HELD.with(Field.BOOT_ID, claimed), view.obstacle());
        nodes.put("node-1", new NodeView("node-1", Optional.of(YAML.unmarshal("""
                metadata: {name: node-1, creationTimestamp: '%s'}
                status: {nodeInfo: {bootID: %s}, conditions: [{type: Ready, status: 'True', lastHeartbeatTime: '%s'}]}
                """.formatted(NOW.plusSeconds(created), reported, NOW.plusSeconds(heard)), Node.class)),
                Duration.ZERO));
        assertThat(plan()).isEqualTo(expected);
    }

    @Test
    void aNodeThatHasBeenOutOfServiceForALeaseIsEvidenceUnlessAWitnessVouches() {
        awaiting(Obstacle.NO_RESPONSE);
        outOfServiceFor = Duration.ofSeconds(14);
        assertThat(plan()).isEmpty();
        outOfServiceFor = Duration.ofSeconds(15);
        assertThat(plan()).isEqualTo("free");
        view = view(State.VOUCHED, HELD);
        assertThat(plan()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, '', highlander servers remove node-1 --confirm-off --force-failover",
        "true, lost-changes, kubectl -n", "false, '', kubectl -n"})
    void theRemedyForAWaitNeedsNoKubectlIfTheLeaseReliablyNamesAServer(boolean host, String recordedUid,
            String command) {
        Pod pod = pod("new", "node-2", MAIN);
        pod.getSpec().setNodeSelector(host ? Map.of(HostProgram.NODE_LABEL, "true") : Map.of());
        view = new LeaseView(State.AWAITING_WITNESSES, HELD.with(Field.RECORDED_UID, recordedUid),
                Obstacle.NO_RESPONSE);

        assertThat(Protection.of(new ObservedLease("lease", List.of(pod), view)).orElseThrow().message())
                .contains(command);
    }

    private void neighbour(String yaml) {
        neighbours.add(YAML.unmarshal(yaml, Pod.class));
    }

    @Test
    void aPodStoppedByItsNodesShutdownIsRemovedOnceItsLeaseIsFreeIfThereIsAnotherNode() {
        pods.add(GuardedPods.in(pod("old", "node-1", MAIN), "Running",
                Map.of(GuardedPod.AGENT, "{terminated: {exitCode: 0, reason: NodeShutdown}}")));
        node("node-1", "False", "");
        node("node-2", "True", "");
        assertThat(plan()).as("it still holds the lease").isEmpty();

        view = view(State.FREE, LeaseRecord.fresh());
        assertThat(plan()).isEqualTo("remove old");

        node("node-1", "True", "");
        assertThat(plan()).as("its node is back").isEmpty();

        node("node-1", "False", "");
        nodes.remove("node-2");
        assertThat(plan()).as("a single server").isEmpty();
    }

    private void threePods() {
        Stream.of(pod("old", "node-1", MAIN), pod("beside", "node-1", MAIN), pod("elsewhere", "node-2", MAIN))
                .map(GuardedPods::running).forEach(pods::add);
    }

    /** The holder renews, and Kubernetes has not heard from its node for a while. */
    private void stranded(String spec) {
        pods.add(GuardedPods.in(pod("old", "node-1", spec), "Running", Map.of("main", GuardedPods.RUNNING)));
        node("node-1", "Unknown", "");
        node("node-2", "True", "");
    }

    private void awaiting(Obstacle obstacle) {
        pods.add(GuardedPods.running(pod("new", "node-2", MAIN)));
        view = new LeaseView(State.AWAITING_WITNESSES, HELD, obstacle);
    }

    private void node(String name, String ready, String fields) {
        nodes.put(name, new NodeView(name, Optional.of(YAML.unmarshal("""
                metadata: {name: %1$s, labels: {kubernetes.io/hostname: %1$s}}
                status: {allocatable: {cpu: '1'}, conditions: [{type: Ready, status: '%2$s'}]}
                %3$s
                """.formatted(name, ready, fields), Node.class)), Duration.ofMinutes(1)));
    }

    /** The actions other than a placeholder, and the reason for leaving a pod where it is. */
    private String plan() {
        GuardTarget target = new GuardTarget(new WorkloadKey(WorkloadKind.SERVICE, "default", "web"), pods,
                Optional.empty(),
                pause, () -> pinned);
        Map.Entry<String, List<Pod>> lease = target.podsByLease().firstEntry();
        GuardPlan plan = GuardPlanner.plan(new GuardSnapshot(target,
                List.of(new ObservedLease(lease.getKey(), lease.getValue(), view, false, outOfServiceFor,
                        NodeFit.whyNoOtherNode(pods.getFirst(), volumes().of(pods.getFirst()),
                                nodes.values().stream().flatMap(node -> node.node().stream()).toList(), _ -> neighbours)
                                .map(reason -> new ObservedLease.NoNewPod(reason, true))
                                .or(() -> admissionFailure.map(reason -> new ObservedLease.NoNewPod(reason, false))),
                        Duration.ofSeconds(1))),
                new Nodes(nodes, Optional.of(Nodes.Census.of(nodes.values(), recovering)).filter(_ -> listed)),
                volumes(),
                List.of(), Optional.empty(), NOW));
        actions = plan.actions();
        return Stream.concat(actions.stream().filter(action -> !(action instanceof GuardAction.RequestNode))
                .map(action -> switch (action) {
                    case GuardAction.WriteLease free when free.evidence().isPresent() && free.record().isFree() ->
                        "free";
                    case GuardAction.WriteLease write -> write.purpose().name();
                    case GuardAction.RemovePod remove -> "remove " + remove.pod().getMetadata().getName();
                    default -> action.toString();
                }), plan.blocked().map(Fault::reason).stream()).collect(Collectors.joining(", "));
    }

    private Volumes volumes() {
        VolumeClassifier classifier = new VolumeClassifier(true, List.of("listed", "linstor.csi.linbit.com"));
        PersistentVolume bound = YAML.unmarshal("spec: {" + volume + "}", PersistentVolume.class);
        return new Volumes(pods.stream().collect(Collectors.toMap(pod -> pod.getMetadata().getUid(),
                pod -> classifier.classify(PodVolume.of(pod.getSpec()).stream()
                        .map(each -> each.claim().isPresent() ? each.boundTo(bound) : each).toList()))),
                Map.of(), Set.of(), Map.of(), Set.of());
    }

    private static Pod pod(String name, String node, String spec) {
        Pod pod = GuardedPods.of(name, node, spec);
        pod.getMetadata().setCreationTimestamp(NOW.minusSeconds(7200).toString());
        return pod;
    }

    private static LeaseView view(State state, LeaseRecord record) {
        return new LeaseView(state, record, Obstacle.NONE);
    }

    private static LeaseRecord heldBy(LeaseRecord record, String pod, String node) {
        return record.with(Field.HOLDER, pod).with(Field.POD_UID, pod).with(Field.CLAIM, pod).with(Field.NODE, node)
                .with(Field.ACQUIRED, NOW.minusSeconds(600).toString())
                .with(Field.RENEWED, NOW.minusSeconds(60).toString());
    }
}
