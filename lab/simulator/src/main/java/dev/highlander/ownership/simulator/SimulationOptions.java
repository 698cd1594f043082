package dev.highlander.ownership.simulator;

/**
 * The options of a simulation.
 *
 * @param history whether to record an event trace, which makes it several times slower
 * @param candidates the system under test
 * @param store the store to model
 */
public record SimulationOptions(boolean history, Candidates candidates, StoreKind store) {
    /**
     * The production electors on the in-process store, without a history. A campaign replays failing seeds with one.
     */
    public static SimulationOptions standard() {
        return new SimulationOptions(false, Candidates.REAL, StoreKind.MEMORY);
    }

    /** Returns a copy that records the history. */
    public SimulationOptions withHistory() {
        return new SimulationOptions(true, candidates, store);
    }

    /** Returns a copy with another system under test. */
    public SimulationOptions withCandidates(Candidates other) {
        return new SimulationOptions(history, other, store);
    }

    /** Returns a copy with another store. */
    public SimulationOptions withStore(StoreKind other) {
        return new SimulationOptions(history, candidates, other);
    }
}
