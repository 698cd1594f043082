package dev.highlander.server.node;

/** The container runtimes. The command line uses these names in lower case. */
public enum RuntimeKind {
    /** Docker if a local engine responds, else {@link #HOST}. A node that has run before keeps its runtime. */
    AUTO,
    /** Processes of this machine. A pod that names an image waits. */
    HOST,
    /** The same, but every image is ignored, and its command runs on this machine. It is never chosen automatically. */
    PROCESS,
    /** The local Docker engine. */
    DOCKER,
    /** Containers are only reported as running. */
    SIMULATED;

    /** Whether containers are processes of this machine, so that host programs can run. */
    public boolean runsProcesses() {
        return this == HOST || this == PROCESS;
    }
}
