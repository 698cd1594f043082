package dev.highlander.bench.raft.faults;

import dev.highlander.testkit.history.Operation;
import dev.highlander.testkit.history.Reign;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Computes the longest periods without an acknowledged write and without an owner. Times are nanoseconds of the
 * machine's monotonic clock.
 */
final class Gaps {
    private Gaps() {}

    /**
     * The longest interval between acknowledged writes, or from the last one to the end. Intervals that ended before
     * the fault are ignored.
     *
     * @param began when the fault began
     * @param ended when the clients stopped
     */
    static Duration withoutWrites(List<Operation> operations, long began, long ended) {
        List<Long> accepted = operations.stream().filter(Operation::isAcknowledgedWrite)
                .map(operation -> operation.completed() - began).sorted().toList();
        long longest = 0;
        long last = 0;
        for (long next : accepted) {
            if (next > 0) {
                longest = Math.max(longest, next - last);
            }
            last = next;
        }
        return Duration.ofNanos(Math.max(longest, ended - began - last));
    }

    /** The longest time without an owner, between the start of the fault and the end of the run. */
    static Duration withoutOwner(List<Reign> reigns, long began, long ended) {
        long longest = 0;
        long covered = 0;
        for (Reign reign : reigns.stream().sorted(Comparator.comparingLong(reign -> reign.from() - began)).toList()) {
            long from = reign.from() - began;
            if (from > ended - began) {
                break;
            }
            longest = Math.max(longest, from - covered);
            covered = Math.max(covered, reign.until() - began);
        }
        return Duration.ofNanos(Math.max(longest, ended - began - covered));
    }
}
