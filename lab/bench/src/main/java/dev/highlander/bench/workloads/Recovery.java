package dev.highlander.bench.workloads;

import dev.highlander.bench.workloads.SimulatedGate.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * How guarded workloads recovered from a loss of nodes.
 *
 * @param affected the number of workloads that ran on a lost node
 * @param recovered the recovery time of each one that runs again, ascending
 * @param overlaps runs that began before the previous one had ended, or without a higher epoch
 * @param disturbed workloads on other nodes that nevertheless stopped or moved
 */
record Recovery(int affected, List<Duration> recovered, int overlaps, int disturbed) {
    /** Evaluates each workload's runs. */
    static Recovery of(Collection<List<Run>> workloads, Set<String> lostNodes, long lostAt, long now) {
        int affected = 0;
        int overlaps = 0;
        int disturbed = 0;
        List<Duration> recovered = new ArrayList<>();
        for (List<Run> unsorted : workloads) {
            List<Run> runs = unsorted.stream().sorted(Comparator.comparingLong(Run::from)).toList();
            for (int i = 1; i < runs.size(); i++) {
                Run before = runs.get(i - 1);
                overlaps += runs.get(i).from() < before.until() || runs.get(i).epoch() <= before.epoch() ? 1 : 0;
            }
            Optional<Run> then = runs.stream().filter(run -> run.from() <= lostAt).reduce((_, later) -> later);
            if (then.filter(run -> lostNodes.contains(run.node())).isPresent()) {
                affected++;
                runs.stream().filter(run -> run.from() > lostAt).findFirst()
                        .ifPresent(run -> recovered.add(Duration.ofNanos(run.from() - lostAt)));
            } else if (then.filter(run -> run.until() > now).isEmpty()) {
                disturbed++;
            }
        }
        return new Recovery(affected, recovered.stream().sorted().toList(), overlaps, disturbed);
    }

    boolean complete() {
        return recovered.size() == affected;
    }
}
