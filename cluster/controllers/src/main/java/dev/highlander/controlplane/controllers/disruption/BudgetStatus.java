package dev.highlander.controlplane.controllers.disruption;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes a PodDisruptionBudget's status from its pods. Pure.
 *
 * @param status the desired status
 * @param overstaying evicted pods whose deletion did not begin within the timeout
 * @param next when the next entry of disruptedPods expires, or null
 */
record BudgetStatus(PodDisruptionBudgetStatus status, List<Pod> overstaying, @Nullable Instant next) {
    /** An evicted pod counts again if its deletion has not begun within this time, as in Kubernetes. */
    static final Duration EVICTION = Duration.ofMinutes(2);

    private static final String ALLOWED = "DisruptionAllowed";

    static BudgetStatus of(PodDisruptionBudget budget, List<Pod> pods, RequiredPods need, Instant now) {
        Map<String, String> evicted = evicted(budget);
        Map<String, String> awaited = new TreeMap<>();
        List<Pod> overstaying = new ArrayList<>();
        Instant next = null;
        int healthy = 0;
        for (Pod pod : pods) {
            String name = pod.getMetadata().getName();
            String since = evicted.get(name);
            if (pod.getMetadata().getDeletionTimestamp() != null) {
                continue;
            }
            Instant end = since == null ? null : Instant.parse(since).plus(EVICTION);
            if (end != null && end.isAfter(now)) {
                awaited.put(name, since);
                next = next == null || end.isBefore(next) ? end : next;
                continue;
            }
            if (end != null) {
                overstaying.add(pod);
            }
            if (PodStates.ready(pod)) {
                healthy++;
            }
        }
        int allowed = need.expected() <= 0 ? 0 : Math.max(0, healthy - need.healthy());
        Condition condition = condition(budget, allowed > 0, allowed > 0 ? "SufficientPods" : "InsufficientPods", "",
                now);
        return new BudgetStatus(new PodDisruptionBudgetStatusBuilder()
                .withObservedGeneration(budget.getMetadata().getGeneration()).withCurrentHealthy(healthy)
                .withDesiredHealthy(need.healthy()).withExpectedPods(need.expected()).withDisruptionsAllowed(allowed)
                .withDisruptedPods(awaited).withConditions(conditions(budget, condition)).build(), overstaying, next);
    }

    /** Returns the fail-safe status after an error: no disruptions are allowed, and the counts are unchanged. */
    static PodDisruptionBudgetStatus unknown(PodDisruptionBudget budget, String why, Instant now) {
        PodDisruptionBudgetStatus before = requireNonNullElse(budget.getStatus(), new PodDisruptionBudgetStatus());
        return new PodDisruptionBudgetStatusBuilder(before)
                .withObservedGeneration(budget.getMetadata().getGeneration()).withDisruptionsAllowed(0)
                .withConditions(conditions(budget, condition(budget, false, "SyncFailed", why, now))).build();
    }

    private static Map<String, String> evicted(PodDisruptionBudget budget) {
        return budget.getStatus() == null
                ? Map.of()
                : requireNonNullElse(budget.getStatus().getDisruptedPods(), Map.of());
    }

    private static List<Condition> before(PodDisruptionBudget budget) {
        return budget.getStatus() == null
                ? List.of()
                : requireNonNullElse(budget.getStatus().getConditions(), List.of());
    }

    private static List<Condition> conditions(PodDisruptionBudget budget, Condition own) {
        List<Condition> all = new ArrayList<>(before(budget));
        all.removeIf(condition -> condition.getType().equals(ALLOWED));
        all.add(own);
        return all;
    }

    /** Builds the condition, keeping lastTransitionTime while its status is unchanged. */
    private static Condition condition(PodDisruptionBudget budget, boolean holds, String reason, String message,
            Instant now) {
        String status = holds ? "True" : "False";
        String since = before(budget).stream()
                .filter(condition -> condition.getType().equals(ALLOWED) && condition.getStatus().equals(status))
                .map(Condition::getLastTransitionTime).findFirst()
                .orElseGet(() -> now.truncatedTo(ChronoUnit.SECONDS).toString());
        return new ConditionBuilder().withType(ALLOWED).withStatus(status).withReason(reason).withMessage(message)
                .withObservedGeneration(budget.getMetadata().getGeneration()).withLastTransitionTime(since).build();
    }
}
