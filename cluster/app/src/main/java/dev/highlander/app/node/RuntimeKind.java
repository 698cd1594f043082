package dev.highlander.app.node;

/** What runs a node's containers; the names are those of the command line, in small letters. */
public enum RuntimeKind {
    /** Docker, if an engine answers on this machine, else processes; a node that has run pods before stays with what ran them. */
    AUTO,
    /** Processes of this machine. */
    PROCESS,
    /** Containers of this machine's Docker engine. */
    DOCKER,
    /** Nothing: containers are only said to run. */
    SIMULATED;
}
