package dev.highlander.guard.internal.witness;

import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Versions of one Lease, for the tests of single rules. */
final class TestLeases {
    static final Witness A = witness("a");
    static final Witness B = witness("b");
    static final Witness C = witness("c");

    private TestLeases() {}

    /** Renewed at that second. Its claim is {@code gate-EPOCH}, and its key {@code key-EPOCH}. */
    static LeaseRecord held(long epoch, long second, Witness... witnesses) {
        LeaseRecord plain = new LeaseRecord("1", Map.of(Field.HOLDER, "pod", Field.CLAIM, "gate-" + epoch,
                Field.EPOCH, Long.toString(epoch), Field.RENEWED, Instant.ofEpochSecond(second).toString()), "uid");
        return new WitnessedLease(plain).with(new Terms("gate-" + epoch, World.LEASE, "key-" + epoch),
                List.of(witnesses),
                witnesses.length == 0 ? World.LEASE : World.TOLERANCE);
    }

    static LeaseRecord free(LeaseRecord record) {
        return record.released(GuardLease.Outcome.STOPPED, "", Duration.ZERO, record.time(Field.RENEWED));
    }

    static LeaseRecord restored(LeaseRecord record) {
        return record.with(Field.RECORDED_UID, "before-the-backup");
    }

    static long version(long second) {
        return new WitnessedLease(held(1, second)).version();
    }

    private static Witness witness(String name) {
        return new Witness(name, name, Witness.controllerId(name), "127.0.0.1", 1, "node-" + name, "");
    }
}
