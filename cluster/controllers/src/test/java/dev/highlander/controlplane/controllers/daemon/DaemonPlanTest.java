package dev.highlander.controlplane.controllers.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DaemonPlanTest {
    private final DaemonWorld world = new DaemonWorld("a", "b", "c");

    private List<String> run() {
        List<String> all = new ArrayList<>();
        for (List<String> steps = world.turn(); !steps.isEmpty(); steps = world.turn()) {
            all.addAll(steps);
            world.settle();
        }
        return all;
    }

    private String on(String node) {
        return world.look().on(node).getFirst().getMetadata().getName();
    }

    @Test
    void eachNodeGetsOnePodThatOnlyItCanRun() {
        assertThat(world.turn()).containsExactly("a", "b", "c");
        assertThat(world.turn()).isEmpty();
        Pod pod = world.look().on("b").getFirst();
        assertThat(pod.getSpec().getNodeName()).isNull();
        assertThat(DaemonPods.node(pod)).isEqualTo("b");
        assertThat(pod.getMetadata().getLabels()).containsEntry("controller-revision-hash", "1");
        assertThat(pod.getSpec().getTolerations()).extracting(Toleration::getKey).contains(
                "node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable", "node.kubernetes.io/unschedulable");

        world.node("d");
        assertThat(world.turn()).containsExactly("d");
    }

    @Test
    void selectorsAndTaintsChooseTheNodes() {
        world.taint("a", "node.kubernetes.io/unschedulable", "NoSchedule");
        world.taint("b", "mine", "NoSchedule");
        assertThat(run()).containsExactly("a", "c");

        world.taint("c", "mine", "NoSchedule");
        assertThat(run()).as("who is there may stay").isEmpty();
        assertThat(DaemonStatus.of(world.look(), 0).getNumberMisscheduled()).isEqualTo(1);
        world.taint("c", "mine", "NoExecute");
        assertThat(run()).containsExactly("SURPLUS c");

        world.with(old -> old.editSpec().editTemplate().editSpec().addToNodeSelector("name", "c").endSpec()
                .endTemplate().endSpec());
        assertThat(run()).containsExactly("SURPLUS a");
    }

    @Test
    void anUpdateTakesNoMorePodsThanMayBeMissing() {
        run();
        world.rolling(0, 2).image("2");
        assertThat(world.turn()).containsExactly("OUTDATED a", "OUTDATED b");
        assertThat(world.turn()).as("two are ending").isEmpty();
        world.settle();
        assertThat(run()).containsExactly("a", "b", "OUTDATED c", "c");
    }

    @Test
    void aSurgePutsTheNewPodBesideTheOldOne() {
        run();
        world.rolling(1, 0).image("2");
        assertThat(world.turn()).containsExactly("a");
        assertThat(world.turn()).as("the new one is not ready").isEmpty();
        world.settle();
        assertThat(world.turn()).containsExactly("OUTDATED a");
        world.settle();
        assertThat(run()).containsExactly("b", "OUTDATED b", "c", "OUTDATED c");
    }

    @Test
    void anOldPodThatDoesNotWorkIsReplacedAtOnceButCostsTheOthersTheirTurn() {
        run();
        world.ready(on("b"), false);
        world.image("2");
        assertThat(world.turn()).containsExactly("OUTDATED b");
    }

    @Test
    void aRollbackLeavesThePodsThatWereNotUpdatedAlone() {
        run();
        world.image("broken");
        world.turn();
        world.settle();
        world.turn();
        world.image("1");
        assertThat(run()).containsExactly("OUTDATED a", "a");
    }

    @Test
    void aFailedPodIsReplacedAfterItsBackOff() {
        run();
        world.fail(on("b"));
        DaemonPlan held = DaemonPlan.of(world.look(),
                node -> node.equals("b") ? Duration.ofSeconds(8) : Duration.ZERO);
        assertThat(held.isEmpty()).isTrue();
        assertThat(held.held()).contains(Duration.ofSeconds(8));
        assertThat(run()).containsExactly("FAILED b", "b");
    }

    @Test
    void keepsOldestOfSeveralPodsOnANode() {
        run();
        String oldest = on("a");
        world.create("a");
        assertThat(world.turn()).containsExactly("SURPLUS a");
        world.settle();
        assertThat(on("a")).isEqualTo(oldest);
    }

    @Test
    void aPodForANodeThatIsGoneIsNotKeptWaiting() {
        world.turn();
        world.bind(on("b"));
        world.nodes.remove("a");
        world.nodes.remove("b");
        assertThat(world.turn()).as("what was bound is left to the pod collector").containsExactly("SURPLUS a");
    }

    @Test
    void theStatusCountsNodes() {
        run();
        world.rolling(0, 1).image("2");
        world.turn();
        DaemonSetStatus status = DaemonStatus.of(world.look(), 0);
        assertThat(status.getDesiredNumberScheduled()).isEqualTo(3);
        assertThat(status.getCurrentNumberScheduled()).isEqualTo(3);
        assertThat(status.getUpdatedNumberScheduled()).isNull();
        assertThat(status.getNumberUnavailable()).isNull();
        world.settle();
        status = DaemonStatus.of(world.look(), 0);
        assertThat(status.getCurrentNumberScheduled()).isEqualTo(2);
        assertThat(status.getNumberUnavailable()).isEqualTo(1);
    }
}
