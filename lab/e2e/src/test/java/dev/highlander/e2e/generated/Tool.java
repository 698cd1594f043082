package dev.highlander.e2e.generated;

/** The tool that applies a case's manifests. */
enum Tool {
    HELM_3, HELM_4, CLIENT_SIDE_APPLY, SERVER_SIDE_APPLY;

    boolean isHelm() {
        return this == HELM_3 || this == HELM_4;
    }
}
