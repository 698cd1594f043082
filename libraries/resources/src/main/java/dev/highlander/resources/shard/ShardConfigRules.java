package dev.highlander.resources.shard;

import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Cross-field validation of a ShardConfig. The API server also enforces some of it, through the CEL rules in
 * {@link #RULES}.
 */
public final class ShardConfigRules {
    /**
     * The shortest health check interval. With a shorter one, a busy CPU or a slow API server would make a live worker
     * look dead.
     */
    static final Duration SHORTEST_HEALTH_CHECK = Duration.ofSeconds(1);
    /** The least difference between the scaling thresholds. It is just below 0.1, to allow for rounding errors. */
    private static final double CLOSEST_THRESHOLDS = 0.0999;
    /** Without it, consolidated workers would be at the threshold that adds one again. */
    private static final double HEADROOM = 0.0499;
    /** Workloads are sharded by name, so that one keeps its shard when its custom resource is deleted or recreated. */
    private static final String WORKLOAD_KEY = "namespace/name";

    /**
     * A rule for an API server.
     *
     * @param rule a CEL expression over {@code self}, the spec
     * @param message what to say if it does not hold
     */
    public record Rule(String rule, String message) {}

    /** The rules for the spec that an API server checks. */
    public static final List<Rule> RULES = List.of(
            new Rule("self.minShards <= self.maxShards", "minShards must not be greater than maxShards"),
            new Rule("self.scaleUpThreshold - self.scaleDownThreshold >= " + CLOSEST_THRESHOLDS,
                    "scaleDownThreshold must be at least 0.1 below scaleUpThreshold"),
            new Rule(
                    "!has(self.processor) || (has(self.processor.exec) ? 1 : 0) + (has(self.processor.http) ? 1 : 0) + (has(self.processor.java) ? 1 : 0) + (has(self.processor.workloads) ? 1 : 0) <= 1",
                    "processor must have one of exec, http, java and workloads"),
            new Rule(
                    "!has(self.processor) || !has(self.processor.workloads) || (self.keyBy == '" + WORKLOAD_KEY
                            + "' && (!has(self.sharded) || size(self.sharded) == 0))",
                    "the processor workloads needs keyBy namespace/name and no sharded: it selects its objects itself"),
            new Rule("duration(self.healthCheckInterval) >= duration('1s')",
                    "healthCheckInterval must be at least 1s"),
            new Rule(
                    "!has(self.costPolicy) || (self.costPolicy.targetLoad > self.scaleDownThreshold && self.scaleUpThreshold - self.costPolicy.targetLoad >= "
                            + HEADROOM + ")",
                    "costPolicy.targetLoad must be above scaleDownThreshold, and at least 0.05 below scaleUpThreshold"));

    /**
     * The CEL transition rule that makes {@code keyBy} immutable. Two workers with different values could both own the
     * same object.
     */
    public static final Rule KEY_BY_STAYS = new Rule("self == oldSelf",
            "cannot be changed, because a key could briefly have two owners; create another ShardConfig");

    private ShardConfigRules() {}

    /** Returns whether a spec is consistent; every fault is reported. */
    static boolean check(ShardConfigSpec spec, Location at, Problems problems) {
        List<Optional<Problem>> faults = List.of(
                fault(spec.minShards() > spec.maxShards(), at, "minShards", spec.minShards(),
                        "expected at most maxShards, which is " + spec.maxShards()),
                fault(spec.scaleUpThreshold() - spec.scaleDownThreshold() < CLOSEST_THRESHOLDS, at,
                        "scaleDownThreshold", spec.scaleDownThreshold(),
                        "expected at least 0.1 less than scaleUpThreshold, which is " + spec.scaleUpThreshold()),
                fault(spec.healthCheckInterval().compareTo(SHORTEST_HEALTH_CHECK) < 0, at, "healthCheckInterval",
                        spec.healthCheckInterval(), "expected at least 1s"),
                spec.processor().flatMap(ShardConfigSpec.Processing::resyncPeriod)
                        .flatMap(period -> fault(period.toSeconds() < 1, at, "processor.resyncPeriod", period,
                                "expected at least 1s; omit it to turn the resync off")),
                fault(spec.processor().filter(ShardConfigRules::isAmbiguous).isPresent(), at, "processor", "several",
                        "expected one of exec, http, java and workloads"),
                fault(hasWorkloads(spec) && !spec.keyBy().equals(WORKLOAD_KEY), at, "keyBy", spec.keyBy(),
                        "expected " + WORKLOAD_KEY + " for the processor workloads"),
                fault(hasWorkloads(spec) && !spec.sharded().isEmpty(), at, "sharded", spec.sharded().size(),
                        "expected none: the processor workloads selects its objects itself"),
                spec.costPolicy().map(ShardConfigSpec.CostPolicy::targetLoad)
                        .flatMap(target -> fault(
                                target <= spec.scaleDownThreshold() || spec.scaleUpThreshold() - target < HEADROOM, at,
                                "costPolicy.targetLoad", target,
                                "expected above scaleDownThreshold, and at least 0.05 below scaleUpThreshold")),
                pod(spec).map(PodSpec::getServiceAccountName)
                        .or(() -> pod(spec).map(PodSpec::getServiceAccount))
                        .flatMap(account -> fault(true, at, "workers.template.spec.serviceAccountName", account,
                                "expected none; set workers.serviceAccountName instead")));
        faults.forEach(fault -> fault.ifPresent(problems::add));
        return faults.stream().allMatch(Optional::isEmpty);
    }

    private static Optional<PodSpec> pod(ShardConfigSpec spec) {
        return spec.workers().flatMap(ShardConfigSpec.Workers::template).map(PodTemplateSpec::getSpec);
    }

    private static boolean hasWorkloads(ShardConfigSpec spec) {
        return spec.processor().flatMap(ShardConfigSpec.Processing::workloads).isPresent();
    }

    private static boolean isAmbiguous(ShardConfigSpec.Processing processing) {
        return Stream.of(processing.exec(), processing.http(), processing.java(), processing.workloads())
                .filter(Optional::isPresent)
                .count() > 1;
    }

    private static Optional<Problem> fault(boolean broken, Location at, String field, Object value, String expected) {
        return broken
                ? Optional.of(Problem.error(at, "spec." + field, value.toString(), expected))
                : Optional.empty();
    }
}
