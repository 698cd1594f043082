package dev.highlander.guard.internal.witness;

import java.time.Duration;

/**
 * An agent's Lease, and what the agent asks for.
 *
 * @param podUid of the agent's pod
 * @param tolerance zero for an agent that lists no witnesses, and only respects those of others
 * @param work what a completion records; empty for a program that always runs
 */
public record WitnessSettings(String namespace, String name, String podUid, Duration lease, Duration tolerance,
        String work) {
    /** For a program that always runs. */
    public WitnessSettings(String namespace, String name, String podUid, Duration lease, Duration tolerance) {
        this(namespace, name, podUid, lease, tolerance, "");
    }

    /** The name by which witnesses know the Lease. */
    public String qualifiedName() {
        return namespace + "/" + name;
    }
}
