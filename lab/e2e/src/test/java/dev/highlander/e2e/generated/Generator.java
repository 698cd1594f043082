package dev.highlander.e2e.generated;

import dev.highlander.e2e.generated.Case.Step;
import dev.highlander.e2e.generated.Shape.Container;
import dev.highlander.e2e.generated.Shape.Handler;
import dev.highlander.e2e.generated.Shape.Kind;
import dev.highlander.e2e.generated.Shape.Probe;
import dev.highlander.e2e.generated.Shape.ProbeType;
import dev.highlander.e2e.generated.Shape.Role;
import dev.highlander.e2e.generated.Shape.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Turns a seed into a case, with no I/O. Any change to the draws gives every seed another case, the {@link CoreSeeds} too. */
final class Generator {
    private static final int MIN_OPERATIONS = 2;
    private static final int MAX_OPERATIONS = 6;

    private final SplittableRandom random;

    private Generator(long seed) {
        random = new SplittableRandom(seed);
    }

    static Case generate(long seed) {
        Generator generator = new Generator(seed);
        Shape shape = generator.shape();
        Tool tool = generator.oneOf(List.of(Tool.values()));
        boolean hasController = generator.random.nextBoolean();
        if (hasController && generator.random.nextBoolean()) {
            return new Case(seed, shape.forLabel(), tool, true, generator.labelSteps(shape, tool));
        }
        return new Case(seed, shape, tool, hasController, generator.steps(shape, tool));
    }

    private Shape shape() {
        int standbys = random.nextInt(2);
        // One active container rules a standby out, so independent draws would leave few cases with one.
        boolean allPassive = standbys > 0 && random.nextInt(4) > 0;
        List<Container> containers = new ArrayList<>();
        addContainers(containers, "native", Role.NATIVE_SIDECAR, random.nextInt(2), allPassive);
        addContainers(containers, "init", Role.INIT, random.nextInt(3), allPassive);
        addContainers(containers, "sidecar", Role.SIDECAR, random.nextInt(3), allPassive);
        List<Probe> probes = new ArrayList<>();
        for (ProbeType type : ProbeType.values()) {
            if (random.nextBoolean()) {
                probes.add(new Probe(type, oneOf(List.of(Handler.values())), oneOf(List.of(0, 0, 3, 8))));
            }
        }
        return new Shape(oneOf(List.of(Kind.values())), random.nextBoolean(), List.copyOf(containers),
                List.copyOf(probes), oneOf(List.of(Volume.values())), random.nextInt(3) == 0, oneOf(List.of(0, 3)),
                standbys);
    }

    private void addContainers(List<Container> containers, String prefix, Role role, int count, boolean allPassive) {
        for (int i = 1; i <= count; i++) {
            containers.add(new Container(prefix + "-" + i, role, !allPassive && random.nextInt(3) > 0,
                    role != Role.INIT && random.nextInt(4) == 0));
        }
    }

    private List<Step> steps(Shape shape, Tool tool) {
        History history = new History(new Revision(1, random.nextBoolean()));
        for (int left = random.nextInt(MIN_OPERATIONS, MAX_OPERATIONS + 1); left > 0; left--) {
            history.add(oneOf(choices(shape, tool, history)));
        }
        return history.steps();
    }

    private List<Step> labelSteps(Shape shape, Tool tool) {
        History history = new History(
                oneOf(List.of(new Revision(1, false), new Revision(1, true), new Revision(1, true, true))));
        for (int left = random.nextInt(MIN_OPERATIONS, MAX_OPERATIONS + 1); left > 0; left--) {
            Operation operation = history.live().isInjected() ? Operation.MOVE_TO_LABEL : Operation.ADD_LABEL;
            if (history.live().labelled()) {
                operation = oneOf(choices(shape, tool, history));
            }
            history.add(operation);
            // No tool removes what an undo has brought back of an injected template.
            if (operation == Operation.UNINSTALL
                    || (operation == Operation.ROLLOUT_UNDO && history.live().isInjected())) {
                break;
            }
        }
        return history.steps();
    }

    /** An unguarded revision only gets the guard: Kubernetes itself would run it twice in a rolling update or after a deletion. */
    private static List<Operation> choices(Shape shape, Tool tool, History history) {
        if (!history.live().guarded()) {
            return List.of(Operation.ADD_GUARD);
        }
        // The ways back are often impossible, so they count twice where they are possible.
        return Stream.concat(Stream.of(Operation.values()), Stream.of(Operation.HELM_ROLLBACK, Operation.ROLLOUT_UNDO))
                .filter(operation -> switch (operation) {
                    case INSTALL, ADD_GUARD, ADD_LABEL, MOVE_TO_LABEL -> false;
                    case REMOVE_LABEL, ROTATE_CERTIFICATE, UNINSTALL -> history.live().labelled();
                    case HELM_ROLLBACK -> tool.isHelm() && history.canRollBack();
                    case ROLLOUT_UNDO -> history.canUndo();
                    case CRASH_SIDECAR -> shape.crashingSidecar().isPresent();
                    case NODE_CUT -> !history.has(operation);
                    case UPGRADE, REPLACE, REAPPLY, ROLLOUT_RESTART, SCALE_TO_0_AND_1, SCALE_TO_0_AND_REAPPLY,
                            CRASH_MAIN, DELETE_POD ->
                        true;
                }).toList();
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
