package dev.highlander.bench.election.faults;

import dev.highlander.bench.election.witness.Checker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of one fault injection.
 *
 * @param tally the checker's counts
 * @param gap the longest time without a write; empty if writes never resumed
 * @param reachedOutcome whether the expected outcome occurred
 * @param violations descriptions of the violations
 * @param how a note on how the fault was injected; may be null
 */
public record FaultRun(Checker.Tally tally, Optional<Duration> gap, boolean reachedOutcome, List<String> violations,
        @Nullable String how) {
    public FaultRun {
        violations = List.copyOf(violations);
    }
}
