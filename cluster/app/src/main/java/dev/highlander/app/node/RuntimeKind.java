package dev.highlander.app.node;

/** The container runtimes. The command line uses these names in lower case. */
public enum RuntimeKind {
    /** Docker if a local engine responds, else processes. A node that has run before keeps its runtime. */
    AUTO,
    /** Host processes. */
    PROCESS,
    /** The local Docker engine. */
    DOCKER,
    /** Containers are only reported as running. */
    SIMULATED;
}
