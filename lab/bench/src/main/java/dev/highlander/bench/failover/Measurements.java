package dev.highlander.bench.failover;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** What a run has measured so far. One thread writes; another may read when the run is interrupted. */
final class Measurements {
    final List<Trial> trials = new CopyOnWriteArrayList<>();
    final ReadyTimes ready = new ReadyTimes();
    final List<Double> agentMebibytes = new CopyOnWriteArrayList<>();
    final List<Double> controllerMebibytes = new CopyOnWriteArrayList<>();
    final List<Double> loadAverages = new CopyOnWriteArrayList<>();
    /** Lines for the report that describe the environment and any caveats. */
    final List<String> notes = new CopyOnWriteArrayList<>();
    /** The guarded workloads' total overlap since their first heartbeat, including between trials. */
    volatile Duration overlap = Duration.ZERO;
    volatile Duration lease = FailoverOptions.LEASE;
    volatile Optional<GateFootprints> footprints = Optional.empty();
    volatile Optional<RedisPartition.Result> redis = Optional.empty();
}
