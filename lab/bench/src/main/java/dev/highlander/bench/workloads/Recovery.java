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
 * What the runs of guarded workloads say about a loss of nodes.
 *
 * @param affected workloads that ran on a lost node
 * @param recovered for each of them that has run again, how long after the loss; shortest first
 * @param overlaps runs that began before the previous one had ended, or without a higher epoch
 * @param disturbed workloads that did not run on a lost node, and stopped or moved all the same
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
