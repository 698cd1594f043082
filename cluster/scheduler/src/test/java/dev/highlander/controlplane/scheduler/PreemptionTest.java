package dev.highlander.controlplane.scheduler;

import static dev.highlander.controlplane.scheduler.World.cpu;
import static dev.highlander.controlplane.scheduler.World.label;
import static dev.highlander.controlplane.scheduler.World.nowhere;
import static dev.highlander.controlplane.scheduler.World.priority;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.scheduler.Planner.Verdict;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The choice of victims, and the preemptor's state until it is bound. */
class PreemptionTest {
    private final World world = new World();

    @Test
    void theLeastImportantGoAndNoMoreThanNeeded() {
        world.node("a").standing("high", "a", cpu("1").andThen(priority(5)))
                .standing("low", "a", cpu("1").andThen(priority(1)))
                .standing("middle", "a", cpu("2").andThen(priority(2)));

        ScheduleResult.Unschedulable decision = tried("vip", cpu("1").andThen(priority(10)));
        assertThat(victims(decision)).containsExactly("low");
        assertThat(decision.message()).isEqualTo("0/1 nodes are available: 1 Insufficient cpu.");
    }

    @Test
    void theNodeWithTheLeastImportantVictimsIsTaken() {
        world.node("a").node("b").node("c").standing("x", "a", cpu("4").andThen(priority(3)))
                .standing("y", "b", cpu("4").andThen(priority(2))).standing("z", "c", cpu("2").andThen(priority(1)))
                .standing("w", "c", cpu("2").andThen(priority(4)));

        assertThat(room(tried("vip", cpu("4").andThen(priority(10)))).node()).isEqualTo("b");
        assertThat(room(tried("small", cpu("2").andThen(priority(10)))).node()).isEqualTo("c");
    }

    @Test
    void preemptsYoungestPodAmongEquals() {
        world.node("a").standing("old", "a", cpu("2").andThen(started("2026-01-01T00:00:00Z")))
                .standing("young", "a", cpu("2").andThen(started("2026-01-02T00:00:00Z")));

        assertThat(victims(tried("vip", cpu("1").andThen(priority(10))))).containsExactly("young");
    }

    @Test
    void budgetsAreHonouredAsLongAsThereIsAnotherWay() {
        world.node("a").node("b").standing("kept", "a", cpu("4").andThen(label("app", "x")))
                .standing("free", "b", cpu("4").andThen(priority(5)));
        world.seen(budget("x", 0));

        assertThat(victims(tried("vip", cpu("4").andThen(priority(10))))).containsExactly("free");
        assertThat(victims(tried("other", cpu("4").andThen(priority(10))))).containsExactly("kept");
    }

    @Test
    void podWithPreemptionPolicyNeverDoesNotPreempt() {
        world.node("a").standing("low", "a", cpu("4"));

        assertThat(tried("polite", cpu("1").andThen(priority(10))
                .andThen(pod -> pod.editSpec().withPreemptionPolicy("Never").endSpec())).message())
                .isEqualTo("0/1 nodes are available: 1 Insufficient cpu."
                        + " preemption: not eligible due to preemptionPolicy=Never.");
    }

    @Test
    void equalsAreNotEvicted() {
        world.node("a").standing("equal", "a", cpu("4").andThen(priority(10)));

        assertThat(tried("vip", cpu("1").andThen(priority(10))).message()).endsWith(
                " preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod.");
    }

    @Test
    void whileVictimsGoTheRoomIsKeptAndNobodyElseHasToGo() {
        world.node("a").standing("low", "a", cpu("2")).standing("low2", "a", cpu("2"));
        List<String> victims = victims(tried("vip", cpu("2").andThen(priority(10))));
        assertThat(victims).hasSize(1);
        world.time.advance(Duration.ofMinutes(6));

        // A periodic retry while the victim is still terminating.
        assertThat(world.settle().get("vip")).isEqualTo("0/1 nodes are available: 1 Insufficient cpu."
                + " preemption: not eligible due to a terminating pod on the nominated node.");
        world.planner.gone("uid-" + victims.getFirst(), world.time.nanos());
        world.pod("sneaky", cpu("2"));
        assertThat(world.settle().get("sneaky")).startsWith("0/1 nodes are available: 1 Insufficient cpu.");
        world.time.advance(Duration.ofSeconds(10));
        assertThat(world.settle()).containsEntry("vip", "a");
    }

    @Test
    void higherPriorityPodDisplacesNominatedPod() {
        world.node("a").standing("low", "a", cpu("4"));
        tried("vip", cpu("4").andThen(priority(10)));

        ScheduleResult.Unschedulable decision = tried("king", cpu("4").andThen(priority(20)));
        assertThat(room(decision).victims()).as("the victim of the other is going anyway").isEmpty();
        assertThat(room(decision).displaced()).extracting(pod -> pod.name().name()).containsExactly("vip");
        world.time.advance(Duration.ofSeconds(2));
        assertThat(world.settle().get("vip")).contains("Insufficient cpu");
        world.planner.gone("uid-low", world.time.nanos());
        world.time.advance(Duration.ofSeconds(10));
        assertThat(world.settle()).containsEntry("king", "a");
    }

    @Test
    void failedEvictionKeepsVictimAndRetriesPod() {
        world.node("a").standing("low", "a", cpu("4"));
        world.pod("vip", cpu("4").andThen(priority(10)));
        Verdict verdict = world.verdicts().getFirst();
        PodFacts victim = room(nowhere(verdict)).victims().getFirst();

        world.planner.evictionFailed(verdict.attempt().pod(), victim, world.time.nanos());
        world.time.advance(Duration.ofSeconds(1));
        assertThat(victims(nowhere(world.verdicts().getFirst()))).containsExactly("low");
    }

    @Test
    void aNominationOutlivesTheSchedulerThatMadeIt() {
        world.node("a").node("b", node -> node.editSpec().withUnschedulable(true).endSpec())
                .standing("low", "a", cpu("4")
                        .andThen(
                                pod -> pod.editMetadata().withDeletionTimestamp("2026-01-01T00:00:00Z").endMetadata()));
        world.pod("vip", cpu("4").andThen(priority(10)).andThen(
                pod -> pod.withNewStatus().withNominatedNodeName("a").endStatus()));

        assertThat(world.settle().get("vip")).endsWith("a terminating pod on the nominated node.");
        world.pod("sneaky", cpu("1"));
        world.planner.gone("uid-low", world.time.nanos());
        assertThat(world.settle()).containsEntry("vip", "a").hasEntrySatisfying("sneaky",
                why -> assertThat(why).contains("Insufficient cpu"));
    }

    @Test
    void antiAffinityToLesserPodsIsAReasonToEvictThem() {
        world.node("a").standing("low", "a", label("app", "noisy")).standing("quiet", "a", cpu("1"));

        assertThat(victims(tried("vip", priority(10).andThen(
                pod -> pod.editSpec().withNewAffinity().withNewPodAntiAffinity()
                        .addNewRequiredDuringSchedulingIgnoredDuringExecution()
                        .withTopologyKey("kubernetes.io/hostname")
                        .withNewLabelSelector().addToMatchLabels("app", "noisy").endLabelSelector()
                        .endRequiredDuringSchedulingIgnoredDuringExecution().endPodAntiAffinity().endAffinity()
                        .endSpec()))))
                .containsExactly("low");
    }

    private ScheduleResult.Unschedulable tried(String name, Consumer<PodBuilder> change) {
        world.pod(name, change);
        return nowhere(world.verdicts().getLast());
    }

    private static PreemptionResult.Nominated room(ScheduleResult.Unschedulable decision) {
        assertThat(decision.room()).isInstanceOf(PreemptionResult.Nominated.class);
        return (PreemptionResult.Nominated) decision.room();
    }

    private static List<String> victims(ScheduleResult.Unschedulable decision) {
        return room(decision).victims().stream().map(pod -> pod.name().name()).toList();
    }

    private static Consumer<PodBuilder> started(String time) {
        return pod -> pod.withNewStatus().withPhase("Running").withStartTime(time).endStatus();
    }

    static PodDisruptionBudget budget(String app, int allowed) {
        return new PodDisruptionBudgetBuilder().withNewMetadata().withNamespace("ns").withName(app).endMetadata()
                .withNewSpec().withNewSelector().addToMatchLabels("app", app).endSelector().endSpec().withNewStatus()
                .withDisruptionsAllowed(allowed).endStatus().build();
    }
}
