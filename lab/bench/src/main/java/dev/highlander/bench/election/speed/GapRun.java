package dev.highlander.bench.election.speed;

import java.time.Duration;
import java.util.Optional;

/**
 * The measurements of one change of owner.
 *
 * @param takeOver for a handover, the time from the old owner's loss to the new owner's gain; otherwise from the fault
 *     to the new owner's first write; empty without a takeover
 * @param idle the time between the new owner's first write and the old owner's last one before it; empty without a
 *     takeover, or if writes were not recorded
 * @param doubles the old owner's writes after the new owner's first
 */
public record GapRun(Optional<Duration> takeOver, Optional<Duration> idle, long doubles) {
    /** A run without a takeover. */
    static final GapRun NOT_TAKEN_OVER = new GapRun(Optional.empty(), Optional.empty(), 0);
}
