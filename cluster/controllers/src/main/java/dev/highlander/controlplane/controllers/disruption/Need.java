package dev.highlander.controlplane.controllers.disruption;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpec;

/**
 * How many pods a budget is about.
 *
 * @param expected how many there should be
 * @param healthy how many of them must stay healthy
 */
record Need(int expected, int healthy) {
    /** Whether the budget can only be told who knows how many pods there should be: counting them is not enough. */
    static boolean asksForScale(PodDisruptionBudgetSpec spec) {
        return spec.getMaxUnavailable() != null
                || (spec.getMinAvailable() != null && spec.getMinAvailable().getStrVal() != null);
    }

    /**
     * What the budget asks for.
     *
     * @param pods how many pods it selects
     * @param scale how many there should be by those who control them; ignored unless {@link #asksForScale}
     */
    static Need of(PodDisruptionBudgetSpec spec, int pods, int scale) {
        if (spec.getMaxUnavailable() != null) {
            return new Need(scale, Math.max(0, scale - part(spec.getMaxUnavailable(), scale)));
        }
        IntOrString least = spec.getMinAvailable();
        if (least == null) {
            return new Need(0, 0);
        }
        return least.getStrVal() == null
                ? new Need(pods, least.getIntVal() == null ? 0 : least.getIntVal())
                : new Need(scale, part(least, scale));
    }

    /** A number, or a percentage of {@code whole}, rounded up. */
    private static int part(IntOrString part, int whole) {
        if (part.getStrVal() == null) {
            return part.getIntVal() == null ? 0 : part.getIntVal();
        }
        // The API server has seen to it that there is a percentage.
        int percent = Integer.parseInt(part.getStrVal().replace("%", ""));
        return Math.ceilDiv(whole * percent, 100);
    }
}
