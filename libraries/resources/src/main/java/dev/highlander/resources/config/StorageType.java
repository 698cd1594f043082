package dev.highlander.resources.config;

/** Where ownership is kept. */
public enum StorageType {
    /** A Redis server. */
    REDIS("redis"),
    /** A PostgreSQL database. */
    DATABASE("db"),
    /** The controllers among themselves. */
    RAFT("raft"),
    /** A Lease object of the cluster. */
    LEASE("lease"),
    /** This process alone: for trying out and for a cluster of one. */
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
