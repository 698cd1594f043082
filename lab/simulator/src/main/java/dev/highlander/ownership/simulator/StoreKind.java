package dev.highlander.ownership.simulator;

import java.util.Locale;

/** The lease stores that the simulator can model. */
public enum StoreKind {
    /** The real in-process table, behind a network. */
    MEMORY,
    /** Redis: atomic scripts on a primary with a replica. */
    REDIS,
    /** PostgreSQL: rows that expire by the database's clock and are bound to sessions, on a primary with a standby. */
    POSTGRES,
    /** Kubernetes Leases: updates by compare-and-swap, with expiry measured by each client's own clock. */
    KUBERNETES,
    /** Kubernetes Leases held in sessions, using the production session layer. */
    SESSIONS,
    /** A Raft group of the candidates, with the production state machine, clock and admission rules. */
    RAFT;

    /** The name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Draws the number of nodes. */
    int drawNodes(World world) {
        return this == RAFT ? (world.chance(0.6) ? 3 : 5) : (int) world.between(2, 7);
    }

    /**
     * Draws the probability that a node competes for a lease. All nodes compete for a lease that follows the Raft
     * leader.
     */
    double drawWanted(World world) {
        return this == RAFT && world.chance(0.7) ? 1 : 0.8;
    }

    StoreModel open(SimulationContext context) {
        return switch (this) {
            case MEMORY -> new MemoryStore(context);
            case REDIS -> new ReplicatedStore<>(context, context.candidates().scripts());
            case POSTGRES -> new ReplicatedStore<>(context, context.candidates().statements());
            case KUBERNETES -> new KubernetesStore(context);
            case SESSIONS -> new SessionStore(context);
            case RAFT -> new RaftGroup(context);
        };
    }
}
