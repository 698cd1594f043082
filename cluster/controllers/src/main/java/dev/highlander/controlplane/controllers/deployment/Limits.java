package dev.highlander.controlplane.controllers.deployment;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.RollingUpdateDeployment;
import org.jspecify.annotations.Nullable;

/**
 * A Deployment's resolved rollout limits.
 *
 * @param replicas the desired number of pods
 * @param surge maxSurge, as a number of pods
 * @param unavailable maxUnavailable, as a number of pods
 * @param rolling whether the strategy is RollingUpdate; for Recreate both limits are 0
 */
record Limits(int replicas, int surge, int unavailable, boolean rolling) {
    /**
     * Resolves the limits. Percentages round up for maxSurge and down for maxUnavailable. If both are 0, maxUnavailable
     * becomes 1 so that the rollout can progress.
     */
    static Limits of(Deployment deployment) {
        var spec = deployment.getSpec();
        int replicas = requireNonNullElse(spec.getReplicas(), 1);
        if (spec.getStrategy() != null && "Recreate".equals(spec.getStrategy().getType())) {
            return new Limits(replicas, 0, 0, false);
        }
        RollingUpdateDeployment margins = spec.getStrategy() == null ? null : spec.getStrategy().getRollingUpdate();
        int surge = part(margins == null ? null : margins.getMaxSurge(), replicas, true);
        int unavailable = part(margins == null ? null : margins.getMaxUnavailable(), replicas, false);
        if (surge == 0 && unavailable == 0) {
            unavailable = 1;
        }
        return new Limits(replicas, surge, Math.min(unavailable, replicas), true);
    }

    /** The maximum total number of pods. */
    int most() {
        return replicas + surge;
    }

    /** The minimum number of available pods. */
    int leastAvailable() {
        return replicas - unavailable;
    }

    /** Resolves a number or percentage. The default is 25%. */
    private static int part(@Nullable IntOrString given, int whole, boolean up) {
        Object value = given == null ? null : given.getValue();
        if (value instanceof Integer number) {
            return number;
        }
        String text = value == null ? "25%" : value.toString();
        long hundredfold = Long.parseLong(text.substring(0, text.length() - 1)) * whole;
        return (int) ((hundredfold + (up ? 99 : 0)) / 100);
    }
}
