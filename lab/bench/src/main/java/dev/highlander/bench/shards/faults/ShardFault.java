package dev.highlander.bench.shards.faults;

import java.util.Locale;

/** What is done to workers and managers. */
public enum ShardFault {
    /** A worker is killed, and comes back under its name. */
    KILL("kill -9 of a worker"),
    /** A worker is paused for more than two leases, with requests in flight, and then resumes. */
    PAUSE("a worker is paused for 2.5 leases"),
    /** A worker's shard is drained by its label, and takes part again. */
    DRAIN("a shard is drained and comes back"),
    /** Many workers join at once, and all but three of them end in good order. */
    SCALE("from 2 workers to many, and to 3"),
    /** The manager dies when a worker has just joined. */
    MANAGER_PLANNING("manager killed at planning"),
    /** The manager dies when the new owner has been told what comes. */
    MANAGER_PREPARATION("manager killed at preparation"),
    /** The manager dies when the old owner has been told what leaves. */
    MANAGER_TRANSFER("manager killed at transfer"),
    /** The manager dies when the new owner has its keys. */
    MANAGER_VERIFICATION("manager killed at verification"),
    /** The manager dies when the old owner's entry has been struck out. */
    MANAGER_CLEANUP("manager killed at clean-up");

    private final String title;

    ShardFault(String title) {
        this.title = title;
    }

    /** As the command line has it, for example {@code manager-transfer}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** What is done, in a few words. */
    public String title() {
        return title;
    }

    /** Whether keys may be done twice after it: a worker that dies cannot tell what it has done. */
    public boolean losesMemory() {
        return this == KILL || this == PAUSE;
    }
}
