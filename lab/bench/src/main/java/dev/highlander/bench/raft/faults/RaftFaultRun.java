package dev.highlander.bench.raft.faults;

import dev.highlander.testkit.history.Violation;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one fault injection.
 *
 * @param operations the number of client operations
 * @param unknown how many of them had an unknown outcome
 * @param withoutWrites the longest time without an acknowledged write
 * @param withoutOwner the longest time without an owner
 * @param reached whether the expected outcome occurred
 * @param goesOn whether all nodes accepted writes after the fault was healed
 * @param violations the violations that the checker found
 * @param how a note on how the fault was injected; may be null
 */
public record RaftFaultRun(int operations, int unknown, Duration withoutWrites, Duration withoutOwner, boolean reached,
        boolean goesOn, List<Violation> violations, @Nullable String how) {
    public RaftFaultRun {
        violations = List.copyOf(violations);
    }

    boolean isClean() {
        return reached && goesOn && violations.isEmpty();
    }
}
