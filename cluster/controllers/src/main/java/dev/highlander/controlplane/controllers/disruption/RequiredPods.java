package dev.highlander.controlplane.controllers.disruption;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpec;

/**
 * The pod counts that a PodDisruptionBudget requires.
 *
 * @param expected {@code status.expectedPods}
 * @param healthy {@code status.desiredHealthy}
 */
record RequiredPods(int expected, int healthy) {
    /** Whether the budget depends on the controllers' scale, as maxUnavailable and percentages do. */
    static boolean asksForScale(PodDisruptionBudgetSpec spec) {
        return spec.getMaxUnavailable() != null
                || (spec.getMinAvailable() != null && spec.getMinAvailable().getStrVal() != null);
    }

    /**
     * Computes the counts.
     *
     * @param pods the number of selected pods
     * @param scale the total replicas of their controllers; ignored unless {@link #asksForScale}
     */
    static RequiredPods of(PodDisruptionBudgetSpec spec, int pods, int scale) {
        if (spec.getMaxUnavailable() != null) {
            return new RequiredPods(scale, Math.max(0, scale - part(spec.getMaxUnavailable(), scale)));
        }
        IntOrString least = spec.getMinAvailable();
        if (least == null) {
            return new RequiredPods(0, 0);
        }
        return least.getStrVal() == null
                ? new RequiredPods(pods, least.getIntVal() == null ? 0 : least.getIntVal())
                : new RequiredPods(scale, part(least, scale));
    }

    /** A number, or a percentage of {@code whole}, rounded up. */
    private static int part(IntOrString part, int whole) {
        if (part.getStrVal() == null) {
            return part.getIntVal() == null ? 0 : part.getIntVal();
        }
        // The API server has validated the percentage.
        int percent = Integer.parseInt(part.getStrVal().replace("%", ""));
        return Math.ceilDiv(whole * percent, 100);
    }
}
