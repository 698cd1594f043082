package dev.highlander.guard.agent;

import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.util.Optional;

/** Decides who may take the lease of a paused workload. It only adds a condition, so safety does not depend on it. */
final class PausePolicy {
    private PausePolicy() {}

    static boolean isPaused(LeaseRecord record) {
        return !record.get(Field.PAUSED).isEmpty();
    }

    /**
     * The other pod for which a free or expired lease is kept, until that pod is deleted or has ended. None after a switchover or a forced failover.
     *
     * @param candidate the name of the pod that could take the lease
     */
    static Optional<String> keptFor(LeaseRecord record, String candidate) {
        if (!isPaused(record) || !record.get(Field.SWITCHOVER).isEmpty() || new WitnessedLease(record).isForced()) {
            return Optional.empty();
        }
        String last = record.get(record.get(Field.HOLDER).isEmpty() ? Field.PREVIOUS_HOLDER : Field.HOLDER);
        return Optional.of(last).filter(name -> !name.isEmpty() && !name.equals(candidate));
    }
}
