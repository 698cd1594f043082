package dev.highlander.bench.raft;

import java.time.Duration;
import java.util.Optional;

/**
 * The result of killing the leader once. The stages come from sampling the survivors' roles every millisecond, and are
 * empty if a transition was missed.
 *
 * @param gap from the signal to the next accepted write
 * @param detection from the signal until a node became a candidate
 * @param election from then until a node became the leader
 * @param readiness from then until the new leader accepted commands
 * @param terms the number of terms needed; 1 unless there was a split vote
 */
public record FailOverRun(Duration gap, Optional<Duration> detection, Optional<Duration> election,
        Optional<Duration> readiness, long terms) {}
