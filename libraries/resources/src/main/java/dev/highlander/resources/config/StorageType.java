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

    /**
     * Returns whether controllers in several clusters can share this kind of store. They cannot share a Raft group,
     * because only its leader can own a lease.
     */
    public boolean spansClusters() {
        return this == REDIS || this == DATABASE;
    }

    /** Returns the name by which configuration and status call it. */
    @Override
    public String toString() {
        return text;
    }
}
