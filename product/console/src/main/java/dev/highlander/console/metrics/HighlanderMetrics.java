package dev.highlander.console.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.core.metrics.Summary;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.function.LongSupplier;

/** The controller's counters and histograms. The gauges are in {@link StateMetrics}. Thread-safe. */
public final class HighlanderMetrics {
    static final String PREFIX = "k8_highlander_";

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Counter transitions = counter("leadership_transitions",
            "Changes of leadership that this controller took part in.");
    private final Counter acquisitions = counter("leadership_acquisitions",
            "How often this controller became the leader.");
    private final Counter losses = counter("leadership_losses", "How often this controller stopped being the leader.");
    private final Counter failedAttempts = counter("leadership_failed_attempts",
            "Lease requests that got no response.");
    private final Histogram held = doubling("leadership_duration_seconds", "How long leadership was held.", 10);
    private final Counter failovers = counter("failover",
            "How often leadership was taken over from a leader that was lost.");
    private final Counter failoverErrors = counter("failover_errors",
            "Leases that were granted although the fence knew a newer owner.");
    private final Histogram failoverTime = Histogram.builder().name(PREFIX + "failover_duration_seconds")
            .help("Time from a lost leader's last sign of life to the takeover.").classicOnly()
            .classicUpperBounds(0.05, 0.1, 0.25, 0.5, 1, 6, 11, 16, 21, 26, 31, 36, 41, 46).register(registry);
    private final Counter operations = counter("workload_operations", "Writes made for workloads.", "type", "name",
            "operation");
    private final Counter errors = counter("workload_errors", "Workload errors, by type.", "type", "name", "namespace",
            "error_type");
    private final Counter retries = counter("workload_retry_attempts",
            "Reconciliations that were retried after a failure.");
    private final Counter recoveries = counter("workload_retry_success",
            "Reconciliations that succeeded after a failure.");
    private final Histogram startup = doubling("workload_startup_duration_seconds",
            "Time from a pod's creation until its workload is active.", 0.1, "type", "name");
    private final Histogram shutdown = doubling("workload_shutdown_duration_seconds",
            "Time from a pod's deletion until it is gone.", 0.1, "type", "name");
    private final Counter clusterTransitions = counter("cluster_transitions", "Moves of leadership between clusters.",
            "from_cluster",
            "to_cluster");
    private final Counter guardFailovers = counter("guard_failovers",
            "How often the lease of a guarded workload has changed hands, by cause: released, switchover, drill, expired, vanished, renewal-failed or crashed.",
            "type", "name", "namespace", "cause");
    private final Counter attempts = counter("workload_attempts",
            "Starts of a workload's program that have ended, by outcome and cause. Restarts in place count too.",
            "type", "name", "namespace", "result", "cause");
    private final Counter runs = counter("cronjob_runs", "Runs of a cron job that have ended, by outcome.", "name",
            "namespace", "result");
    private final Summary runTime = Summary.builder().name(PREFIX + "cronjob_run_duration_seconds")
            .help("How long runs took, including their retries.").labelNames("name", "namespace", "result")
            .register(registry);
    private final StoreMetrics store;

    /**
     * Creates the metrics in a new registry.
     *
     * @param redis whether the lease store is Redis, whose metrics are also exported under their old names
     */
    public HighlanderMetrics(boolean redis) {
        store = new StoreMetrics(registry, redis);
    }

    /** The registry that is scraped; others may register their own metrics in it. */
    public PrometheusRegistry registry() {
        return registry;
    }

    /** The lease store's metrics. */
    public StoreMetrics store() {
        return store;
    }

    /**
     * Registers the Raft metrics. Call it at most once.
     *
     * @param begun the number of elections that this node has started
     * @param won the number that it has won
     */
    public RaftMetrics raft(LongSupplier begun, LongSupplier won) {
        return new RaftMetrics(registry, begun, won);
    }

    /** This controller has become the leader. */
    public void gained() {
        transitions.inc();
        acquisitions.inc();
    }

    /** This controller has lost the leadership after holding it for this time. */
    public void lost(Duration time) {
        transitions.inc();
        losses.inc();
        held.observe(seconds(time));
    }

    /** A request for the leader's lease failed with an error or a timeout. */
    public void attemptFailed() {
        failedAttempts.inc();
    }

    /** This controller has replaced a lost leader, after this time without a leader. */
    public void failedOver(Duration time) {
        failovers.inc();
        failoverTime.observe(seconds(time));
    }

    /** The lease of a guarded workload has changed hands. */
    public void guardFailedOver(String type, String name, String namespace, String cause) {
        guardFailovers.labelValues(type, name, namespace, cause).inc();
    }

    /** A take-over failed. */
    public void failoverFailed() {
        failoverErrors.inc();
    }

    /** A write was made for a workload: {@code create}, {@code adopt}, {@code stop}, … */
    public void operation(String type, String name, String operation) {
        operations.labelValues(type, name, operation).inc();
    }

    /** Counts an error of a workload. */
    public void error(String type, String name, String namespace, String errorType) {
        errors.labelValues(type, name, namespace, errorType).inc();
    }

    /** An attempt of a workload's program has ended. */
    public void attemptEnded(String type, String name, String namespace, String result, String cause) {
        attempts.labelValues(type, name, namespace, result, cause).inc();
    }

    /** A run of a cron job has ended. */
    public void runEnded(String name, String namespace, String result, Duration time) {
        runs.labelValues(name, namespace, result).inc();
        runTime.labelValues(name, namespace, result).observe(seconds(time));
    }

    /** A reconciliation is retried. */
    public void retried() {
        retries.inc();
    }

    /** A reconciliation succeeded after failures. */
    public void recovered() {
        recoveries.inc();
    }

    /** Records how long a workload took to start. */
    public void started(String type, String name, Duration time) {
        startup.labelValues(type, name).observe(seconds(time));
    }

    /** Records how long a workload took to stop. */
    public void stopped(String type, String name, Duration time) {
        shutdown.labelValues(type, name).observe(seconds(time));
    }

    /** Leadership moved to another cluster. */
    public void movedCluster(String from, String to) {
        clusterTransitions.labelValues(from, to).inc();
    }

    static double seconds(Duration time) {
        return time.toNanos() / 1e9;
    }

    private Counter counter(String name, String help, String... labels) {
        return Counter.builder().name(PREFIX + name).help(help).labelNames(labels).register(registry);
    }

    /** A histogram of ten buckets, each twice as wide as the one before. */
    private Histogram doubling(String name, String help, double first, String... labels) {
        return Histogram.builder().name(PREFIX + name).help(help).labelNames(labels).classicOnly()
                .classicExponentialUpperBounds(first, 2, 10)
                .register(registry);
    }
}
