package dev.highlander.e2e.generated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.generated.Case.Step;
import dev.highlander.e2e.generated.Shape.Container;
import dev.highlander.e2e.generated.Shape.Handler;
import dev.highlander.e2e.generated.Shape.Kind;
import dev.highlander.e2e.generated.Shape.ProbeType;
import dev.highlander.e2e.generated.Shape.Role;
import dev.highlander.e2e.generated.Shape.Volume;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(CoreSeeds.TAG)
class GeneratorTest {
    private final List<Case> cases = LongStream.range(0, 900).mapToObj(Generator::generate).toList();
    private final List<Shape> shapes = cases.stream().map(Case::shape).toList();

    @Test
    void aSeedAlwaysGivesTheSameCase() {
        assertThat(cases).allSatisfy(each -> assertThat(Generator.generate(each.seed())).isEqualTo(each));
    }

    @Test
    void aFewHundredSeedsHaveEveryShape() {
        assertThat(shapes).extracting(Shape::kind).containsOnly(Kind.values());
        assertThat(shapes).extracting(Shape::volume).containsOnly(Volume.values());
        assertThat(shapes).extracting(Shape::stopSeconds).containsOnly(0, 3);
        assertThat(shapes).extracting(shape -> shape.containers(Role.INIT).count()).containsOnly(0L, 1L, 2L);
        assertThat(shapes).extracting(shape -> shape.containers(Role.SIDECAR).count()).containsOnly(0L, 1L, 2L);
        assertThat(shapes).extracting(shape -> shape.containers(Role.NATIVE_SIDECAR).count()).containsOnly(0L, 1L);
        for (Function<Shape, Boolean> property : List.<Function<Shape, Boolean>>of(Shape::writesReplicas,
                Shape::usesSecret, Shape::hasStandby, shape -> shape.standbys() > 0 && !shape.hasStandby(),
                shape -> shape.probes().isEmpty(), shape -> shape.loader().equals(Shape.MAIN))) {
            assertThat(shapes).extracting(property).containsOnly(true, false);
        }
        for (Role role : Role.values()) {
            assertThat(shapes.stream().flatMap(shape -> shape.containers(role))).extracting(Container::active)
                    .containsOnly(true, false);
        }
        assertThat(shapes.stream().flatMap(shape -> shape.probes().stream()).distinct())
                .hasSize(ProbeType.values().length * Handler.values().length * 3);
    }

    @Test
    void aFewHundredSeedsHaveEveryOperationUnderEveryTool() {
        for (Tool tool : Tool.values()) {
            List<Case> ofTool = cases.stream().filter(each -> each.tool() == tool).toList();
            assertThat(ofTool.stream().flatMap(each -> each.operations().stream())).as(tool.name())
                    .hasSameElementsAs(List.of(Operation.values()).stream()
                            .filter(operation -> tool.isHelm() || operation != Operation.HELM_ROLLBACK).toList());
            assertThat(ofTool).extracting(Case::phase).containsOnly(Phase.values());
        }
        assertThat(cases.stream().flatMap(each -> each.steps().stream()).filter(step -> !step.revision().guarded()))
                .extracting(Step::operation)
                .containsOnly(Operation.INSTALL, Operation.REMOVE_LABEL, Operation.HELM_ROLLBACK,
                        Operation.ROLLOUT_UNDO);
    }

    @Test
    void undoChangesObjectButNotToolsNextRevision() {
        History history = new History(new Revision(1, false));
        List.of(Operation.ADD_GUARD, Operation.UPGRADE, Operation.ROLLOUT_UNDO, Operation.REAPPLY,
                Operation.ROLLOUT_RESTART, Operation.ROLLOUT_UNDO, Operation.HELM_ROLLBACK, Operation.REPLACE)
                .forEach(history::add);

        assertThat(history.steps()).extracting(step -> step.revision().toString()).containsExactly("v1 unguarded", "v1",
                "v2", "v1", "v2", "v2", "v2", "v1", "v3");
    }

    @Test
    void oneCoreSeedRollsBackAWholePodUnderHelm() {
        assertCoreSeed(CoreSeeds.WHOLE_POD, List.of(Operation.INSTALL, Operation.UPGRADE, Operation.HELM_ROLLBACK),
                each -> each.tool() == Tool.HELM_4 && each.shape().kind() == Kind.DEPLOYMENT
                        && !each.shape().loader().equals(Shape.MAIN) && each.shape().containers().size() == 3
                        && each.shape().containers().stream().filter(Container::active).map(Container::role).distinct()
                                .count() == Role.values().length);
    }

    @Test
    void oneCoreSeedHasAStandby() {
        assertCoreSeed(CoreSeeds.STANDBY, List.of(Operation.INSTALL, Operation.UPGRADE, Operation.DELETE_POD),
                each -> each.tool() == Tool.SERVER_SIDE_APPLY && each.shape().hasStandby()
                        && each.shape().containers().size() == 1 && !each.shape().probes().isEmpty());
    }

    /** The core installs no Helm 3, shares its controllers with tests that disturb them, and has no time for delays. */
    private static void assertCoreSeed(long seed, List<Operation> operations, Predicate<Case> wanted) {
        Predicate<Case> fits = wanted.and(each -> each.operations().equals(operations) && !each.hasController()
                && each.shape().containers().stream().noneMatch(Container::probed) && each.shape().probes().stream()
                        .allMatch(probe -> probe.delaySeconds() == 0 && probe.handler() != Handler.EXEC));
        assertThat(fits.test(Generator.generate(seed))).as(() -> "seed " + seed + " fits; the first that does is "
                + LongStream.range(0, 100_000_000).filter(other -> fits.test(Generator.generate(other))).findFirst())
                .isTrue();
    }
}
