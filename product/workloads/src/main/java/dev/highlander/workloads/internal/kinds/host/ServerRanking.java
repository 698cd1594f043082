package dev.highlander.workloads.internal.kinds.host;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Ranks the servers that could take a pod. Each component outweighs all that follow it. Pure.
 *
 * @param silent the servers that have not been heard lately
 * @param failedStarts when the program last failed to start on each; if it has on all, the earliest is next
 * @param avoided those on which the workload has just lost its lease, or has a standby
 * @param preferred the workload's {@code server}
 * @param suspect those on which any workload's lease has just expired
 */
record ServerRanking(Set<String> silent, Map<String, Instant> failedStarts, Set<String> avoided, String preferred,
        Set<String> suspect) {

    /** The candidates that rank below the best. The scheduler chooses among the others. */
    List<String> worseThanBest(List<String> candidates) {
        Comparator<String> order = Comparator.<String, Boolean>comparing(silent::contains)
                .thenComparing(server -> failedStarts.getOrDefault(server, Instant.MIN))
                .thenComparing(server -> avoided.contains(server))
                .thenComparing(server -> !server.equals(preferred))
                .thenComparing(server -> suspect.contains(server));
        return candidates.stream().filter(server -> order.compare(server, Collections.min(candidates, order)) > 0)
                .toList();
    }
}
