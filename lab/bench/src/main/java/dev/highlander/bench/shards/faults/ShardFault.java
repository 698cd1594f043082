package dev.highlander.bench.shards.faults;

import java.util.Locale;

/** The faults injected into shard workers and managers. */
public enum ShardFault {
    /** A worker is killed, and restarted with the same name. */
    KILL("kill -9 of a worker"),
    /** A worker is paused for more than two leases, with requests in flight, and then resumes. */
    PAUSE("a worker is paused for 2.5 leases"),
    /** A shard is drained through its label, and then undrained. */
    DRAIN("a shard is drained and comes back"),
    /** Many workers join at once, and then all but three stop gracefully. */
    SCALE("from 2 workers to many, and to 3"),
    /** The manager is killed just after a worker has joined. */
    MANAGER_PLANNING("manager killed at planning"),
    /** The manager is killed after announcing the arriving ranges to the new owner. */
    MANAGER_PREPARATION("manager killed at preparation"),
    /** The manager is killed after announcing the leaving ranges to the old owner. */
    MANAGER_TRANSFER("manager killed at transfer"),
    /** The manager is killed after the new owner has received its ranges. */
    MANAGER_VERIFICATION("manager killed at verification"),
    /** The manager is killed after clearing the old owner's leaving ranges. */
    MANAGER_CLEANUP("manager killed at clean-up");

    private final String title;

    ShardFault(String title) {
        this.title = title;
    }

    /** The name on the command line, for example {@code manager-transfer}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The label in the table. */
    public String title() {
        return title;
    }

    /** Whether keys may be processed again after this fault, because a failed worker cannot report its progress. */
    public boolean losesMemory() {
        return this == KILL || this == PAUSE;
    }
}
