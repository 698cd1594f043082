package dev.highlander.controlplane.controllers.deployment;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.RollingUpdateDeployment;
import org.jspecify.annotations.Nullable;

/**
 * How far a deployment may stray from its size while it changes.
 *
 * @param replicas how many pods it wants
 * @param surge how many more there may be
 * @param unavailable how many of them may be unavailable
 * @param rolling whether old and new pods may run side by side; without, both margins are 0
 */
record Limits(int replicas, int surge, int unavailable, boolean rolling) {
    /**
     * The limits that a deployment sets. Of percentages, the surge is rounded up and the unavailable part down; when both come to nothing, one
     * pod may be unavailable, for else nothing could ever change.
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

    /** How many pods there may be. */
    int most() {
        return replicas + surge;
    }

    /** How many pods must be available before one may be taken away. */
    int leastAvailable() {
        return replicas - unavailable;
    }

    /** A number, or a percentage of the whole; a quarter unless told. */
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
