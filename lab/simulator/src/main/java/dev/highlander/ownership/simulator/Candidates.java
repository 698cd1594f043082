package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.ElectorContext;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseTable;
import dev.highlander.ownership.OwnershipListener;

/**
 * Creates the system under test: the electors and each store's protocol. Mutation tests override a method with a broken
 * variant, to verify that the simulator detects it.
 */
public interface Candidates {
    /** The unmodified implementations. */
    Candidates REAL = Elector::start;

    /** Starts an elector. */
    Elector start(ElectorConfig config, ElectorContext around, OwnershipListener listener);

    /** Creates the in-process store's lease table. */
    default LeaseTable table() {
        return new LeaseTable();
    }

    /** Creates the model of the Redis scripts. */
    default RedisScripts scripts() {
        return new RedisScripts();
    }

    /** Creates the model of the PostgreSQL statements. */
    default PostgresStatements statements() {
        return new PostgresStatements();
    }

    /** Creates one client's model of the Kubernetes Lease protocol. */
    default KubernetesProtocol protocol() {
        return new KubernetesProtocol();
    }

    /** Wraps the connection beneath a process's session layer. By default it is unchanged. */
    default LeaseStore beneathSessions(LeaseStore connection) {
        return connection;
    }

    /** Creates the safety rules of the Raft model. */
    default RaftRules raft() {
        return new RaftRules();
    }
}
