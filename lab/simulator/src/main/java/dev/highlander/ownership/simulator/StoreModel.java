package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import java.util.List;

/** A model of a lease store: its servers, its client protocol and its faults. */
interface StoreModel {
    /**
     * Connects a process that has just started.
     *
     * @param client the process's machine
     * @param toStore the link for requests
     * @param fromStore the link for responses and notifications
     */
    Connection connect(Machine client, Network.Link toStore, Network.Link fromStore);

    /** Advances a lease's epoch if the store is up, as an operator does after an epoch regression. */
    void advance(LeaseName lease, Epoch atLeast);

    /** Injects a random fault that is typical of this store. */
    void injectFault();

    /** Heals all faults, leaving a single healthy primary. */
    void recover();

    /**
     * How much longer than its TTL a lease may now take to become free, in nanoseconds, because a clock was set back or
     * a leader must be elected.
     */
    long overhang();

    /** Provides the nodes to a store that runs on them. */
    default void setNodes(List<Node> all) {}

    /** Checks the store's liveness invariants after the recovery phase. */
    default void checkRecovered() {}

    /** A process's connection to the store. */
    interface Connection extends LeaseStore {
        /** Called when the process crashes. The store may or may not notice. */
        void crashed();

        /** Registers an elector that uses this connection. */
        default void elects(LeaseName lease, Elector elector) {}

        /** Sends a spurious wake-up to all waiting candidates. */
        void wakeSpuriously();
    }
}
