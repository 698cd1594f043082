package dev.highlander.e2e.generated;

import java.util.List;

/**
 * A test case, fully determined by its seed.
 *
 * @param hasController whether Highlander's chart is installed
 * @param steps the operations, starting with the installation
 */
record Case(long seed, Shape shape, Tool tool, boolean hasController, List<Step> steps) {
    /** An operation, and the revision that must serve after it. */
    record Step(Operation operation, Revision revision) {
        @Override
        public String toString() {
            return operation + " (" + revision + ")";
        }
    }

    List<Operation> operations() {
        return steps.stream().map(Step::operation).toList();
    }

    Phase phase() {
        if (!hasController) {
            return Phase.NO_CONTROLLERS;
        }
        return operations().contains(Operation.ROTATE_CERTIFICATE) || operations().contains(Operation.UNINSTALL)
                ? Phase.DISTURBED_CONTROLLERS
                : Phase.SHARED_CONTROLLERS;
    }

    /** Without a controller, nothing unblocks the return to an unguarded revision. */
    boolean mayStall(Step step) {
        return !hasController && !step.revision.guarded() && step.operation != Operation.INSTALL;
    }

    String describe() {
        return """
                seed:       %s
                shape:      %s
                tool:       %s, %s a controller
                operations: %s
                replay:     scripts/e2e generated --seeds %1$s --cut %s
                """.formatted(seed, shape, tool, hasController ? "with" : "without", steps, NodeCut.NODE);
    }
}
