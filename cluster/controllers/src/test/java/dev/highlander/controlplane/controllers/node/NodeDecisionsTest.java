package dev.highlander.controlplane.controllers.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import dev.highlander.controlplane.controllers.node.EvictionRateLimiter.Zone;
import dev.highlander.controlplane.controllers.node.NodeTaints.EvictionDecision;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeDecisionsTest {
    private static final String NOW = "2026-01-01T00:00:00Z";
    private final ManualTime time = new ManualTime();

    @Test
    void aNodeLivesForItsGraceAfterItsLeaseLastMoved() {
        Node node = node("True");
        NodeHeartbeat vitals = NodeHeartbeat.observe(null, node, lease(1), time.nanos());
        time.advance(Duration.ofSeconds(30));
        vitals = NodeHeartbeat.observe(vitals, node, lease(1), time.nanos());
        assertThat(vitals.left(node, time.nanos())).isEqualTo(Duration.ofSeconds(10));
        vitals = NodeHeartbeat.observe(vitals, node, lease(2), time.nanos());
        assertThat(vitals.left(node, time.nanos())).isEqualTo(Duration.ofSeconds(40));
        time.advance(Duration.ofSeconds(40));
        assertThat(NodeHeartbeat.observe(vitals, node, lease(2), time.nanos()).left(node, time.nanos())).isZero();
    }

    @Test
    void theNodesOwnClockIsNeverReadOnlyWhetherItMoves() {
        Node node = node("True");
        // The node's clock is a century behind and jumps backwards, but any change counts as a heartbeat.
        NodeHeartbeat vitals = NodeHeartbeat.observe(null, node, lease(-3_000_000_000L), time.nanos());
        time.advance(Duration.ofSeconds(39));
        vitals = NodeHeartbeat.observe(vitals, node, lease(-3_000_000_500L), time.nanos());
        time.advance(Duration.ofSeconds(39));
        assertThat(vitals.left(node, time.nanos())).isPositive();
    }

    @Test
    void aHeartbeatInTheStatusCountsAsWell() {
        NodeHeartbeat vitals = NodeHeartbeat.observe(null, node("True"), null, time.nanos());
        time.advance(Duration.ofSeconds(39));
        Node beat = new NodeBuilder(node("True")).editStatus().editFirstCondition()
                .withLastHeartbeatTime("2026-01-01T00:05:00Z")
                .endCondition().endStatus().build();
        vitals = NodeHeartbeat.observe(vitals, beat, null, time.nanos());
        assertThat(vitals.left(beat, time.nanos())).isEqualTo(Duration.ofSeconds(40));
    }

    @Test
    void aNodeThatNeverReportedHasAMinuteToDoSo() {
        Node silent = new NodeBuilder().withNewMetadata().withName("n").withUid("u").endMetadata().build();
        assertThat(NodeHeartbeat.observe(null, silent, null, time.nanos()).left(silent, time.nanos()))
                .isEqualTo(Duration.ofMinutes(1));
    }

    @Test
    void marksAllConditionsOfSilentNodeUnknown() {
        List<NodeCondition> conditions = UnknownConditions.of(node("True"), NOW);

        assertThat(conditions).extracting(NodeCondition::getType, NodeCondition::getStatus, NodeCondition::getReason)
                .containsExactly(
                        tuple("Ready", "Unknown", "NodeStatusUnknown"),
                        tuple("MemoryPressure", "Unknown", "NodeStatusNeverUpdated"),
                        tuple("DiskPressure", "Unknown", "NodeStatusNeverUpdated"),
                        tuple("PIDPressure", "Unknown", "NodeStatusNeverUpdated"));
        Node marked = new NodeBuilder(node("True")).editStatus().withConditions(conditions).endStatus().build();
        assertThat(UnknownConditions.of(marked, "2027-01-01T00:00:00Z")).isEqualTo(conditions);
    }

    @Test
    void anUnreachableNodeIsTaintedForNewPodsAndForThoseThatAreThere() {
        List<Taint> taints = taints("Unknown", List.of(), EvictionDecision.BEGIN);

        assertThat(taints).extracting(Taint::getKey, Taint::getEffect, Taint::getTimeAdded).containsExactly(
                tuple("node.kubernetes.io/unreachable", "NoSchedule", NOW),
                tuple("node.kubernetes.io/unreachable", "NoExecute", NOW));
        assertThat(NodeTaints.of(List.of(condition("Ready", "Unknown")), false, taints, EvictionDecision.HOLD, "later"))
                .isEqualTo(taints);
        assertThat(taints("True", taints, EvictionDecision.HOLD)).isEmpty();
    }

    @Test
    void aNodeThatBecomesUnreachableAfterNotReadyChangesBothTaints() {
        List<Taint> notReady = taints("False", List.of(), EvictionDecision.BEGIN);
        assertThat(notReady).extracting(Taint::getKey).containsOnly("node.kubernetes.io/not-ready").hasSize(2);

        assertThat(taints("Unknown", notReady, EvictionDecision.HOLD)).extracting(Taint::getKey)
                .containsOnly("node.kubernetes.io/unreachable")
                .hasSize(2);
    }

    @Test
    void clearingHasToBeAllowedAndCanBeStopped() {
        assertThat(taints("Unknown", List.of(), EvictionDecision.HOLD)).extracting(Taint::getEffect)
                .containsExactly("NoSchedule");
        assertThat(taints("Unknown", taints("Unknown", List.of(), EvictionDecision.BEGIN), EvictionDecision.STOP))
                .extracting(Taint::getEffect)
                .containsExactly("NoSchedule");
    }

    @Test
    void pressuresAndCordonAreTaintsAndForeignTaintsStay() {
        Taint foreign = new TaintBuilder().withKey("mine").withEffect("NoExecute").build();
        List<Taint> taints = NodeTaints.of(
                List.of(condition("Ready", "True"), condition("MemoryPressure", "True"),
                        condition("DiskPressure", "False")),
                true,
                List.of(foreign), EvictionDecision.HOLD, NOW);

        assertThat(taints).extracting(Taint::getKey).containsExactly("mine", "node.kubernetes.io/memory-pressure",
                "node.kubernetes.io/unschedulable");
        assertThat(NodeTaints.of(List.of(condition("Ready", "True")), false, taints, EvictionDecision.HOLD, NOW))
                .containsExactly(foreign);
    }

    @Test
    void nodesAreClearedOneByOne() {
        EvictionRateLimiter pace = new EvictionRateLimiter();
        Map<String, Zone> zones = Map.of("z", new Zone(8, 2));

        assertThat(pace.ask("z", zones, time.nanos())).isEqualTo(EvictionDecision.BEGIN);
        assertThat(pace.ask("z", zones, time.nanos())).isEqualTo(EvictionDecision.HOLD);
        time.advance(Duration.ofSeconds(10));
        assertThat(pace.ask("z", zones, time.nanos())).isEqualTo(EvictionDecision.BEGIN);
    }

    @Test
    void theMoreNodesAreInTroubleTheLessIsDone() {
        EvictionRateLimiter pace = new EvictionRateLimiter();

        assertThat(pace.ask("small", Map.of("small", new Zone(4, 6)), time.nanos())).isEqualTo(EvictionDecision.HOLD);
        Map<String, Zone> large = Map.of("large", new Zone(40, 60));
        assertThat(pace.ask("large", large, time.nanos())).isEqualTo(EvictionDecision.BEGIN);
        time.advance(Duration.ofSeconds(99));
        assertThat(pace.ask("large", large, time.nanos())).isEqualTo(EvictionDecision.HOLD);
        time.advance(Duration.ofSeconds(1));
        assertThat(pace.ask("large", large, time.nanos())).isEqualTo(EvictionDecision.BEGIN);
        assertThat(pace.ask("dark", Map.of("dark", new Zone(0, 3), "other", new Zone(1, 0)), time.nanos()))
                .isEqualTo(EvictionDecision.BEGIN);
        assertThat(pace.ask("dark", Map.of("dark", new Zone(0, 3), "other", new Zone(0, 1)), time.nanos()))
                .isEqualTo(EvictionDecision.STOP);
    }

    @Test
    void aPodStaysAsLongAsItBearsEveryTaintThatDrivesOut() {
        Taint unreachable = taint("node.kubernetes.io/unreachable", "NoExecute");
        Taint other = taint("other", "NoExecute");
        Taint harmless = taint("x", "NoSchedule");

        assertThat(TolerationTime.stay(pod(null, null), List.of(harmless))).isEmpty();
        assertThat(TolerationTime.stay(pod(null, null), List.of(unreachable))).contains(Duration.ZERO);
        Pod patient = pod("node.kubernetes.io/unreachable", 300L);
        assertThat(TolerationTime.stay(patient, List.of(unreachable, harmless))).contains(Duration.ofMinutes(5));
        assertThat(TolerationTime.stay(patient, List.of(unreachable, other))).contains(Duration.ZERO);
        assertThat(TolerationTime.stay(pod("node.kubernetes.io/unreachable", null), List.of(unreachable))).isEmpty();
        assertThat(TolerationTime.stay(pod("", 5L), List.of(unreachable, other))).contains(Duration.ofSeconds(5));
        assertThat(TolerationTime.stay(pod("", -5L), List.of(unreachable))).contains(Duration.ZERO);
        Pod both = new PodBuilder(patient).editSpec().addNewToleration().withKey("other").withOperator("Exists")
                .withTolerationSeconds(10L)
                .endToleration().endSpec().build();
        assertThat(TolerationTime.stay(both, List.of(unreachable, other))).contains(Duration.ofSeconds(10));
    }

    private static List<Taint> taints(String ready, List<Taint> current, EvictionDecision clearing) {
        return NodeTaints.of(List.of(condition("Ready", ready)), false, current, clearing, NOW);
    }

    private static Node node(String ready) {
        return new NodeBuilder().withNewMetadata().withName("n").withUid("u").endMetadata().withNewStatus()
                .withConditions(condition("Ready", ready)).endStatus().build();
    }

    private static NodeCondition condition(String type, String status) {
        return new NodeConditionBuilder().withType(type).withStatus(status).withReason("KubeletReady").build();
    }

    private static Lease lease(long seconds) {
        return new LeaseBuilder().withNewSpec().withRenewTime(ZonedDateTime.parse(NOW).plusSeconds(seconds)).endSpec()
                .build();
    }

    private static Taint taint(String key, String effect) {
        return new TaintBuilder().withKey(key).withEffect(effect).build();
    }

    private static Pod pod(@Nullable String key, @Nullable Long seconds) {
        PodBuilder pod = new PodBuilder().withNewMetadata().withName("p").endMetadata().withNewSpec().endSpec();
        return key == null
                ? pod.build()
                : pod.editSpec().addNewToleration().withKey(key.isEmpty() ? null : key).withOperator("Exists")
                        .withTolerationSeconds(seconds).endToleration().endSpec().build();
    }
}
