package dev.highlander.workloads.host;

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
 * @param unable those that cannot start any program, as with a full disk
 * @param failedStarts when the program last failed to start on each; if it has on all, the earliest is next
 * @param failures the same for other failures: of this run, or the quick ones of a worker
 * @param avoided those on which the workload has just lost its lease, or has a standby
 * @param preferred the workload's {@code server}
 * @param suspect those on which any workload's lease has just expired
 */
record ServerRanking(Set<String> silent, Set<String> unable, Map<String, Instant> failedStarts,
        Map<String, Instant> failures, Set<String> avoided, String preferred,
        Set<String> suspect) {

    /** The candidates that rank below the best. The scheduler chooses among the others. */
    List<String> worseThanBest(List<String> candidates) {
        Comparator<String> order = Comparator.<String, Boolean>comparing(silent::contains)
                .thenComparing(server -> unable.contains(server))
                .thenComparing(server -> failedStarts.getOrDefault(server, Instant.MIN))
                .thenComparing(server -> failures.getOrDefault(server, Instant.MIN))
                .thenComparing(server -> avoided.contains(server))
                .thenComparing(server -> !server.equals(preferred))
                .thenComparing(server -> suspect.contains(server));
        return candidates.stream().filter(server -> order.compare(server, Collections.min(candidates, order)) > 0)
                .toList();
    }
}
