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
    NODE_CUT,
    /** Applies the labelled manifest over the unguarded revision. */
    ADD_LABEL,
    /** Applies it over the injected one. */
    MOVE_TO_LABEL,
    /** Applies the manifest without the label. */
    REMOVE_LABEL,
    /** Restarts the controllers, which gives the webhooks new CAs and certificates, and then deletes the serving pod. */
    ROTATE_CERTIFICATE,
    /** Uninstalls Highlander, and waits for two leases. Nothing follows it. */
    UNINSTALL;

    /** Whether the tool writes a whole manifest, after which every pod of that manifest must be there. */
    boolean writesManifest() {
        return switch (this) {
            case INSTALL, ADD_GUARD, UPGRADE, REPLACE, REAPPLY, HELM_ROLLBACK, SCALE_TO_0_AND_REAPPLY, ADD_LABEL,
                    MOVE_TO_LABEL, REMOVE_LABEL ->
                true;
            case ROLLOUT_UNDO, ROLLOUT_RESTART, SCALE_TO_0_AND_1, CRASH_MAIN, CRASH_SIDECAR, DELETE_POD, NODE_CUT,
                    ROTATE_CERTIFICATE, UNINSTALL ->
                false;
        };
    }

    /** Whether the program that served before must be gone afterwards, even if the revision is the same. */
    boolean restartsProgram() {
        return switch (this) {
            case ROLLOUT_UNDO, ROLLOUT_RESTART, SCALE_TO_0_AND_1, SCALE_TO_0_AND_REAPPLY, CRASH_MAIN, DELETE_POD,
                    MOVE_TO_LABEL, ROTATE_CERTIFICATE ->
                true;
            case INSTALL, ADD_GUARD, UPGRADE, REPLACE, REAPPLY, HELM_ROLLBACK, CRASH_SIDECAR, NODE_CUT, ADD_LABEL,
                    REMOVE_LABEL, UNINSTALL ->
                false;
        };
    }
}
