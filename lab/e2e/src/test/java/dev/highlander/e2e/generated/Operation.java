package dev.highlander.e2e.generated;

/** What a user or a fault does to a workload. {@link Operations} carries them out. */
enum Operation {
    /** The first step of every case. */
    INSTALL,
    /** Applies the output of {@code inject} over the unguarded revision. */
    ADD_GUARD,
    /** Applies a new version. */
    UPGRADE,
    /** Installs a new version by {@code kubectl replace}, or Helm's forced replacement. */
    REPLACE,
    /** Applies the last manifest again. */
    REAPPLY,
    /** Goes back to the last release with another manifest. */
    HELM_ROLLBACK,
    /** {@code kubectl rollout undo}. */
    ROLLOUT_UNDO,
    /** {@code kubectl rollout restart}. */
    ROLLOUT_RESTART,
    /** Scales the object to 0, and to 1 once its program has stopped. */
    SCALE_TO_0_AND_1,
    /** Scales the object and its standbys to 0, and applies the last manifest again once the program has stopped. */
    SCALE_TO_0_AND_REAPPLY,
    /** The main program exits with 1. */
    CRASH_MAIN,
    /** A sidecar of the serving pod exits with 1. */
    CRASH_SIDECAR,
    /** Deletes the serving pod. */
    DELETE_POD,
    /** Cuts a node off, and reconnects it: see {@link NodeCut}. */
    NODE_CUT;

    /** Whether the tool writes a whole manifest, after which every pod of that manifest must be there. */
    boolean writesManifest() {
        return switch (this) {
            case INSTALL, ADD_GUARD, UPGRADE, REPLACE, REAPPLY, HELM_ROLLBACK, SCALE_TO_0_AND_REAPPLY -> true;
            case ROLLOUT_UNDO, ROLLOUT_RESTART, SCALE_TO_0_AND_1, CRASH_MAIN, CRASH_SIDECAR, DELETE_POD, NODE_CUT ->
                false;
        };
    }

    /** Whether the program that served before must be gone afterwards, even if the revision is the same. */
    boolean restartsProgram() {
        return switch (this) {
            case ROLLOUT_UNDO, ROLLOUT_RESTART, SCALE_TO_0_AND_1, SCALE_TO_0_AND_REAPPLY, CRASH_MAIN, DELETE_POD ->
                true;
            case INSTALL, ADD_GUARD, UPGRADE, REPLACE, REAPPLY, HELM_ROLLBACK, CRASH_SIDECAR, NODE_CUT -> false;
        };
    }
}
