package dev.highlander.testkit.history;

import java.util.List;

/**
 * The recorded history of a test run against a replicated group.
 *
 * @param operations the clients' operations, in any order
 * @param reigns the intervals in which nodes held the leader's lease, in any order
 * @param leads the observed Raft leaders, in any order
 * @param ends each node's final state
 */
public record History(List<Operation> operations, List<Reign> reigns, List<Lead> leads, List<EndState> ends) {
    public History {
        operations = List.copyOf(operations);
        reigns = List.copyOf(reigns);
        leads = List.copyOf(leads);
        ends = List.copyOf(ends);
    }

    /** The earliest instant of an operation; 0 if there is none. */
    long began() {
        return operations.stream().mapToLong(Operation::invoked).min().orElse(0);
    }
}
