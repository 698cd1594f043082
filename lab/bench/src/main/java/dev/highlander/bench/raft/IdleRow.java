package dev.highlander.bench.raft;

import dev.highlander.bench.api.Aim;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The resource use of an idle Raft node.
 *
 * @param node follower or leader
 * @param processor its CPU use, as a fraction of one core; negative if not measured
 * @param resident its current RSS, in bytes
 * @param peak its peak RSS, in bytes
 * @param threads its number of threads
 * @param after a description of the preceding load
 */
public record IdleRow(String node, double processor, long resident, long peak, int threads, String after) {
    static final String FOLLOWER = "follower";
    static final String LEADER = "leader";
    private static final double MEBI = 1 << 20;
    private static final double PROCESSOR_BOUND = 2;
    private static final double MEMORY_BOUND = 128;

    /** Memory in MiB. */
    static double mebibytes(long bytes) {
        return bytes / MEBI;
    }

    /** The CPU use, in percent of one core. */
    Optional<Double> percent() {
        return processor < 0 ? Optional.empty() : Optional.of(processor * 100);
    }

    /** The performance targets. */
    List<Aim> aims() {
        List<Aim> aims = new ArrayList<>();
        if (node.equals(FOLLOWER)) {
            percent().ifPresent(found -> aims.add(new Aim("cpu", found, PROCESSOR_BOUND, false, " %")));
        }
        aims.add(new Aim("resident", mebibytes(resident), MEMORY_BOUND, false, " MiB"));
        return aims;
    }
}
