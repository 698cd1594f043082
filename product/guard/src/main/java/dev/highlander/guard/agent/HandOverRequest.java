package dev.highlander.guard.agent;

import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.io.IOException;
import java.util.Optional;

/**
 * An agent's request that the holder hand over.
 *
 * @param basis the record on which it was decided
 * @param successor a pod, or {@link LeaseRecord#ANYBODY}
 */
record HandOverRequest(LeaseRecord basis, String successor) {
    /** Returns whether it is in the Lease. A write that loses to a renewal is tried once more, as both may have the same period. */
    boolean writeTo(LeaseObject lease) throws IOException {
        Optional<LeaseRecord> current = Optional.of(basis);
        for (int i = 0; i < 2 && current.filter(this::appliesTo).isPresent(); i++) {
            if (lease.write(current.orElseThrow().with(Field.SWITCHOVER, successor)).isPresent()) {
                return true;
            }
            current = lease.read();
        }
        return false;
    }

    private boolean appliesTo(LeaseRecord record) {
        return record.epoch() == basis.epoch() && !record.isFree() && record.get(Field.SWITCHOVER).isEmpty()
                && PausePolicy.isPaused(record) == PausePolicy.isPaused(basis);
    }
}
