package dev.highlander.e2e.generated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.generated.Case.Step;
import dev.highlander.e2e.generated.Outcome.Placement;
import dev.highlander.e2e.generated.Outcome.Side;
import dev.highlander.e2e.generated.Shape.Kind;
import dev.highlander.e2e.generated.Shape.Volume;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the verdict on synthetic records. It must detect each fault, or the generated cases could never fail. */
@Tag(CoreSeeds.TAG)
class VerdictTest {
    private static final Shape SHAPE = new Shape(Kind.DEPLOYMENT, true, List.of(), List.of(), Volume.NONE, false, 0, 0);
    private static final Revision GUARDED = new Revision(1, true);
    private static final Revision UNGUARDED = new Revision(1, false);
    private static final Side SETTLED = side(2);
    private static final Side STALLED = new Side(Duration.ZERO, Optional.empty(),
            Optional.of("the client is not served"));

    @Test
    void anInitContainerBesideTheOldPodIsAnOverlap() {
        assertThat(
                violationsOfUpgrade("a app-0 old main active", "b app-0 new init-1 active", "a app-0 old main active"))
                .singleElement().asString().startsWith("overlap: in UPGRADE");
    }

    @Test
    void passiveContainersAndThoseOfOnePodMayRunTogether() {
        assertThat(violationsOfUpgrade("a app-0 old main active", "b app-1 new sidecar-1 passive",
                "c app-0 old sidecar-2 active", "a app-0 old main active", "b app-1 new sidecar-1 passive")).isEmpty();
    }

    @Test
    void aNewVersionMayStartOnlyOnce() {
        assertThat(violationsOfUpgrade("a app-0 new main active", "b app-0 new main active")).singleElement().asString()
                .endsWith("started 2 times");
    }

    @Test
    void aCopyThatIsOutOfDateLosesWrites() {
        assertThat(new Journal(List.of("load a", "write a 1", "load b", "write b 2")).lost(List.of(1, 2))).isEmpty();
        List<Integer> lost = new Journal(List.of("load a", "write a 1", "load b", "write a 2", "write b 3"))
                .lost(List.of(1, 2, 3));

        assertThat(lost).containsExactly(2);
        assertThat(Verdict.of(testCase(false), List.of(), Heartbeats.parse(List.of()), lost).violations())
                .singleElement().asString().startsWith("lost writes: 1");
    }

    @Test
    void aLongOutageIsAFindingAndNoViolation() {
        assertThat(verdict(false, Operation.CRASH_MAIN, GUARDED, side(7)).findings()).isEmpty();
        assertThat(verdict(false, Operation.CRASH_MAIN, GUARDED, side(8))).isEqualTo(
                new Verdict(List.of(), List.of("outage: in CRASH_MAIN (v1), 8.0 s is above the limit of 7.0 s")));
        assertThat(verdict(false, Operation.ADD_GUARD, GUARDED, side(22)).findings()).isEmpty();
        assertThat(verdict(false, Operation.ADD_GUARD, GUARDED, side(23)).findings()).hasSize(1);
    }

    @Test
    void aCutHasALimitOnlyIfSomethingCanAct() {
        assertThat(verdict(false, Operation.NODE_CUT, GUARDED, side(80)).findings()).isEmpty();
        assertThat(verdict(true, Operation.NODE_CUT, GUARDED, side(35)).findings()).isEmpty();
        assertThat(verdict(true, Operation.NODE_CUT, GUARDED, side(36)).findings()).hasSize(1);
    }

    @Test
    void onlyTheReturnToAnUnguardedRevisionWithoutAControllerMayStall() {
        assertThat(verdict(false, Operation.ROLLOUT_UNDO, UNGUARDED, STALLED).violations()).isEmpty();
        assertThat(verdict(true, Operation.ROLLOUT_UNDO, UNGUARDED, STALLED).violations()).hasSize(1);
        assertThat(verdict(false, Operation.REAPPLY, GUARDED, STALLED).violations()).hasSize(1);
    }

    @Test
    void aProbeWithTwoHandlersAfterAnUndoFailsACaseWithAController() {
        List<Outcome> outcomes = List.of(outcome(Operation.ROLLOUT_UNDO, UNGUARDED, SETTLED),
                outcome(Operation.ADD_GUARD, GUARDED, new Side(Duration.ZERO,
                        Optional.of("may not specify more than 1 handler type"), Optional.empty())));
        Heartbeats none = Heartbeats.parse(List.of());

        assertThat(Verdict.of(testCase(true), outcomes, none, List.of()).violations()).hasSize(1);
        assertThat(Verdict.of(testCase(false), outcomes, none, List.of()).violations()).isEmpty();
    }

    @Test
    void aLeftoverProbeIsAKnownLimitOnlyAfterAnUndoThatNoControllerCanRepair() {
        Outcome undo = outcome(Operation.ROLLOUT_UNDO, UNGUARDED, SETTLED);
        Outcome leftover = outcome(Operation.ADD_GUARD, GUARDED,
                new Side(Duration.ZERO, Optional.empty(), Optional.of(Workload.LEFTOVER_PROBE)));
        Outcome otherStall = outcome(Operation.ADD_GUARD, GUARDED, STALLED);
        Case helm3 = new Case(0, SHAPE, Tool.HELM_3, true, List.of());
        Heartbeats none = Heartbeats.parse(List.of());

        Verdict known = Verdict.of(helm3, List.of(undo, leftover), none, List.of());
        assertThat(known.violations()).isEmpty();
        assertThat(known.findings()).singleElement().asString().contains(Workload.LEFTOVER_PROBE);
        assertThat(Verdict.of(helm3, List.of(leftover), none, List.of()).violations()).hasSize(1);
        assertThat(Verdict.of(helm3, List.of(undo, otherStall), none, List.of()).violations()).hasSize(1);
        assertThat(Verdict.of(testCase(true), List.of(undo, leftover), none, List.of()).violations()).hasSize(1);
    }

    private static List<String> violationsOfUpgrade(String... beats) {
        return Verdict.of(testCase(false), List.of(outcome(Operation.UPGRADE, new Revision(2, true), SETTLED)),
                Heartbeats.parse(Stream.of(beats)
                        .map(beat -> beat + (beat.contains(" old ") ? " 1" : " 2") + " guarded 100.00").toList()),
                List.of()).violations();
    }

    private static Verdict verdict(boolean hasController, Operation operation, Revision revision, Side guarded) {
        return Verdict.of(testCase(hasController), List.of(outcome(operation, revision, guarded)),
                Heartbeats.parse(List.of()), List.of());
    }

    private static Case testCase(boolean hasController) {
        return new Case(0, SHAPE, Tool.HELM_4, hasController, List.of());
    }

    private static Outcome outcome(Operation operation, Revision revision, Side guarded) {
        return new Outcome(new Step(operation, revision), 0, Placement.ALL_ON_CUT_NODE, guarded, SETTLED);
    }

    private static Side side(int outageSeconds) {
        return new Side(Duration.ofSeconds(outageSeconds), Optional.empty(), Optional.empty());
    }
}
