package dev.highlander.bench.shards;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.cluster.ClusterReport;
import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.ownership.time.TimeSource;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Runs all trials of the shard benchmark in sequence. */
public final class ShardsRun {
    /** The number of workers for measuring balance. */
    private static final int PLACED = 100;
    /** Trials that need no real objects use this many times as many keys. */
    private static final int SCALE = 50;

    private final int workers;
    private final int keys;
    private final TimeSource time;
    private final Consumer<String> progress;
    private final Machine machine = Machine.look();
    private final Instant began;
    private final List<Row> rows = Collections.synchronizedList(new ArrayList<>());
    private final List<PlacementTrial.Row> placements = Collections.synchronizedList(new ArrayList<>());

    /**
     * Prepares a run.
     *
     * @param workers the number of workers per manager
     * @param keys the number of keys that a worker processes
     * @param progress receives progress messages
     */
    public ShardsRun(int workers, int keys, TimeSource time, InstantSource clock, Consumer<String> progress) {
        this.workers = workers;
        this.keys = keys;
        this.time = time;
        this.progress = progress;
        this.began = clock.instant();
    }

    /** The results so far. */
    public ShardsReport report() {
        Map<String, Integer> how = new LinkedHashMap<>();
        how.put("workers", workers);
        how.put("keys", keys);
        synchronized (rows) {
            synchronized (placements) {
                return new ShardsReport(new ClusterReport(began, machine,
                        "The API server, manager and workers run in this process; single operations are timed in CPU time.",
                        how, rows), placements, PLACED, workers);
            }
        }
    }

    /** Measures everything. */
    public ShardsReport run() throws TrialException, InterruptedException {
        progress.accept("measuring look-ups, health checks and rebalancing");
        rows.addAll(new DecisionTrial(workers).run());
        PlacementTrial trial = new PlacementTrial(keys * SCALE, PLACED, workers);
        for (Algorithm algorithm : Algorithm.values()) {
            progress.accept(String.format(Locale.ROOT, "placing %,d keys by %s", keys * SCALE, algorithm.label()));
            PlacementTrial.Row row = trial.run(algorithm);
            placements.add(row);
            if (algorithm == Algorithm.TIGHT_HASH) {
                rows.add(Row.of("balance",
                        "keys of the fullest of %s workers beside the mean, maxLoadFactor 1.05".formatted(PLACED),
                        row.peakToMean(), "").atMost(1.1));
            }
        }
        progress.accept(String.format(Locale.ROOT, "a manager divides the ring among %,d workers", workers));
        rows.addAll(new ManagerTrial(workers, keys * SCALE, time).run());
        progress.accept(String.format(Locale.ROOT, "workers hand %,d keys over, and one is lost", keys));
        rows.addAll(new WorkerTrial(keys, time).run());
        progress.accept("a worker with a slow task is drained");
        rows.add(SlowTaskTrial.run(keys, time));
        progress.accept("a worker is overloaded");
        rows.add(ScalingTrial.run(time));
        return report();
    }
}
