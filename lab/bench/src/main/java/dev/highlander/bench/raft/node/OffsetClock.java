package dev.highlander.bench.raft.node;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** A wall clock with an adjustable offset. Thread-safe. */
final class OffsetClock implements InstantSource {
    private final InstantSource machine;
    private volatile Duration shift = Duration.ZERO;

    OffsetClock(InstantSource machine) {
        this.machine = machine;
    }

    /** Sets the offset from the machine's clock. */
    void shift(Duration by) {
        shift = by;
    }

    @Override
    public Instant instant() {
        return machine.instant().plus(shift);
    }
}
