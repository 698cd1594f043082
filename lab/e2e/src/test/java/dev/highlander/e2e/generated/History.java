package dev.highlander.e2e.generated;

import dev.highlander.e2e.generated.Case.Step;
import java.util.ArrayList;
import java.util.List;

/** Predicts the revision after each operation. The tool and the object have a history each, and {@code kubectl rollout} changes only the object's. */
final class History {
    private final List<Step> steps = new ArrayList<>();
    private final List<Revision> manifests = new ArrayList<>();
    private final List<Revision> templates = new ArrayList<>();

    History(Revision first) {
        write(first);
        steps.add(new Step(Operation.INSTALL, first));
    }

    void add(Operation operation) {
        switch (operation) {
            case INSTALL -> throw new IllegalArgumentException("a case is installed once");
            case ADD_GUARD -> write(new Revision(live().version(), true));
            case ADD_LABEL, MOVE_TO_LABEL -> write(new Revision(live().version(), true, true));
            case REMOVE_LABEL -> write(new Revision(live().version(), false));
            case UPGRADE, REPLACE -> write(
                    new Revision(manifests.stream().mapToInt(Revision::version).max().orElseThrow() + 1, true,
                            live().labelled()));
            case REAPPLY, SCALE_TO_0_AND_REAPPLY -> write(manifests.getLast());
            case HELM_ROLLBACK -> write(manifests.get(manifests.size() - 2));
            case ROLLOUT_UNDO -> templates.add(templates.get(templates.size() - 2));
            case ROLLOUT_RESTART -> templates.add(live());
            case SCALE_TO_0_AND_1, CRASH_MAIN, CRASH_SIDECAR, DELETE_POD, NODE_CUT, ROTATE_CERTIFICATE, UNINSTALL -> {
            }
        }
        steps.add(new Step(operation, live()));
    }

    Revision live() {
        return templates.getLast();
    }

    boolean has(Operation operation) {
        return steps.stream().anyMatch(step -> step.operation() == operation);
    }

    boolean canRollBack() {
        return manifests.size() > 1;
    }

    boolean canUndo() {
        return templates.size() > 1;
    }

    List<Step> steps() {
        return List.copyOf(steps);
    }

    private void write(Revision revision) {
        for (List<Revision> history : List.of(manifests, templates)) {
            if (history.isEmpty() || !history.getLast().equals(revision)) {
                history.add(revision);
            }
        }
    }
}
