package dev.highlander.controlplane.controllers.autoscale;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingPolicy;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingRules;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One target's recent recommendations and scale events, used to apply the stabilization windows and the rate limits of
 * its {@code behavior}. Not thread-safe; the time is passed in.
 */
final class ScalingHistory {
    private static final int USUAL_WINDOW = 300;
    private static final Duration LONGEST = Duration.ofHours(1);
    /** Without a {@code behavior}, one step at most doubles the replicas or raises them to four. */
    private static final int FACTOR = 2;
    private static final int LEAST_LIMIT = 4;

    private final List<At> recommendations = new ArrayList<>();
    private final List<At> added = new ArrayList<>();
    private final List<At> removed = new ArrayList<>();

    private record At(Instant time, int number) {}

    /**
     * A stabilized and rate-limited replica count.
     *
     * @param able the reason and message of the {@code AbleToScale} condition
     * @param limited whether a limit applied
     * @param limit the reason and message of the {@code ScalingLimited} condition
     */
    record Allowed(int replicas, ConditionText able, boolean limited, ConditionText limit) {}

    /** A condition's reason and message. */
    record ConditionText(String reason, String message) {}

    private static final ConditionText READY = new ConditionText("ReadyForNewScale",
            "recommended size matches current size");
    private static final ConditionText WITHIN = new ConditionText("DesiredWithinRange",
            "the desired count is within the acceptable range");

    /** Records a recommendation and returns the replica count that is allowed now. */
    Allowed allow(@Nullable HorizontalPodAutoscalerBehavior behavior, int current, int wanted, int least, int most,
            Instant now) {
        forget(now);
        HPAScalingRules up = behavior == null ? null : behavior.getScaleUp();
        HPAScalingRules down = behavior == null ? null : behavior.getScaleDown();
        int calm = stabilize(window(up, 0), window(down, USUAL_WINDOW), current, wanted, now);
        recommendations.add(new At(now, wanted));
        ConditionText able = calm == wanted
                ? READY
                : wanted >= current
                        ? new ConditionText("ScaleUpStabilized",
                                "recent recommendations were lower than current one, applying the lowest recent recommendation")
                        : new ConditionText("ScaleDownStabilized",
                                "recent recommendations were higher than current one, applying the highest recent recommendation");
        return limit(behavior, current, calm, least, most, now, able);
    }

    private static int window(@Nullable HPAScalingRules rules, int usual) {
        return rules == null ? usual : requireNonNullElse(rules.getStabilizationWindowSeconds(), usual);
    }

    private int stabilize(int upSeconds, int downSeconds, int current, int wanted, Instant now) {
        int lowest = wanted;
        int highest = wanted;
        for (At one : recommendations) {
            if (one.time.isAfter(now.minusSeconds(upSeconds))) {
                lowest = Math.min(lowest, one.number);
            }
            if (one.time.isAfter(now.minusSeconds(downSeconds))) {
                highest = Math.max(highest, one.number);
            }
        }
        return Math.min(Math.max(current, lowest), highest);
    }

    private Allowed limit(@Nullable HorizontalPodAutoscalerBehavior behavior, int current, int wanted, int least,
            int most,
            Instant now, ConditionText able) {
        int fastest = behavior == null
                ? Math.max(FACTOR * current, LEAST_LIMIT)
                : Math.max(current, upTo(behavior.getScaleUp(), current, now));
        int slowest = behavior == null ? 0 : Math.min(current, downTo(behavior.getScaleDown(), current, now));
        if (wanted > current || behavior == null) {
            int bound = Math.min(most, fastest);
            if (wanted > bound) {
                return new Allowed(bound, able, true, most > fastest
                        ? new ConditionText("ScaleUpLimit",
                                "the desired replica count is increasing faster than the maximum scale rate")
                        : new ConditionText("TooManyReplicas",
                                "the desired replica count is more than the maximum replica count"));
            }
        }
        int bound = Math.max(least, slowest);
        if (wanted < bound && (wanted < current || behavior == null)) {
            return new Allowed(bound, able, true, least < slowest
                    ? new ConditionText("ScaleDownLimit",
                            "the desired replica count is decreasing faster than the maximum scale rate")
                    : new ConditionText("TooFewReplicas",
                            "the desired replica count is less than the minimum replica count"));
        }
        return new Allowed(wanted, able, false, WITHIN);
    }

    private int upTo(@Nullable HPAScalingRules rules, int current, Instant now) {
        if (rules == null || rules.getPolicies() == null || rules.getPolicies().isEmpty()) {
            return Math.max(FACTOR * current, current + LEAST_LIMIT);
        }
        if ("Disabled".equals(rules.getSelectPolicy())) {
            return current;
        }
        boolean smallest = "Min".equals(rules.getSelectPolicy());
        int limit = smallest ? Integer.MAX_VALUE : 0;
        for (HPAScalingPolicy policy : rules.getPolicies()) {
            int start = atBegin(policy, current, now);
            int proposed = policy.getType().equals("Pods")
                    ? start + policy.getValue()
                    : (int) Math.ceil(start * (1 + policy.getValue() / 100.0));
            limit = smallest ? Math.min(limit, proposed) : Math.max(limit, proposed);
        }
        return limit;
    }

    private int downTo(@Nullable HPAScalingRules rules, int current, Instant now) {
        if (rules == null || rules.getPolicies() == null || rules.getPolicies().isEmpty()) {
            return 0;
        }
        if ("Disabled".equals(rules.getSelectPolicy())) {
            return current;
        }
        boolean smallest = "Min".equals(rules.getSelectPolicy());
        int limit = smallest ? 0 : Integer.MAX_VALUE;
        for (HPAScalingPolicy policy : rules.getPolicies()) {
            int start = atBegin(policy, current, now);
            int proposed = policy.getType().equals("Pods")
                    ? start - policy.getValue()
                    : (int) (start * (1 - policy.getValue() / 100.0));
            limit = smallest ? Math.max(limit, proposed) : Math.min(limit, proposed);
        }
        return limit;
    }

    /** How many replicas there were when the policy's period began. */
    private int atBegin(HPAScalingPolicy policy, int current, Instant now) {
        Instant begin = now.minusSeconds(policy.getPeriodSeconds());
        return current - since(added, begin) + since(removed, begin);
    }

    private static int since(List<At> changes, Instant begin) {
        return changes.stream().filter(change -> change.time.isAfter(begin)).mapToInt(At::number).sum();
    }

    /** Records a scale event. */
    void changed(int from, int to, Instant now) {
        (to > from ? added : removed).add(new At(now, Math.abs(to - from)));
    }

    private void forget(Instant now) {
        for (List<At> list : List.of(recommendations, added, removed)) {
            list.removeIf(one -> one.time.isBefore(now.minus(LONGEST)));
        }
    }
}
