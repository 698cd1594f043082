package dev.highlander.controlplane.node.runtime;

/**
 * A feature that a machine may not support. A pod that requests it runs without it, and gets a condition that says so.
 */
public enum Lack {
    /** Mount namespaces. Without them, volumes do not appear at their mount paths. */
    MOUNTS("volumes do not appear at their mount paths, their directories are in HIGHLANDER_MOUNT_… variables; no file system is read-only"),
    /** PID namespaces. Without them, containers see the host's processes. */
    PROCESSES("containers see the machine's processes"),
    /** Memory and CPU limits (cgroups). */
    LIMITS("limits of memory and cpu are not enforced"),
    /** Running as a user other than the agent's. */
    USERS("containers run as the user of the agent"),
    /** Terminals for containers and commands. */
    TERMINALS("containers get no terminal");

    private final String meaning;

    Lack(String meaning) {
        this.meaning = meaning;
    }

    /** Describes the consequence for the user. */
    public String meaning() {
        return meaning;
    }
}
