package dev.highlander.resources.config;

/** The kinds of lease store. */
public enum StorageType {
    /** A Redis server. */
    REDIS("redis"),
    /** A PostgreSQL or MySQL database. */
    DATABASE("db"),
    /** A Raft group of the controllers. */
    RAFT("raft"),
    /** A Lease object of the cluster. */
    LEASE("lease"),
    /** This process's memory, for trials and single-controller setups. */
    MEMORY("memory");

    private final String text;

    StorageType(String text) {
        this.text = text;
    }

    /** Whether controllers of several clusters may share it. A Raft group does not count: each of its owners must lead it. */
    public boolean spansClusters() {
        return this == REDIS || this == DATABASE;
    }

    /** The name by which configuration and status call it. */
    @Override
    public String toString() {
        return text;
    }
}
