package dev.highlander.reconcile.select;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.Collection;

/** Matches tolerations against taints. */
public final class Tolerations {
    private Tolerations() {}

    /** Returns whether any of the tolerations tolerates the taint. */
    public static boolean cover(Collection<Toleration> tolerations, Taint taint) {
        return tolerations.stream().anyMatch(toleration -> covers(toleration, taint));
    }

    /**
     * Returns whether the toleration tolerates the taint. An empty effect matches all effects, and an empty key (with
     * {@code Exists}) all keys.
     */
    public static boolean covers(Toleration toleration, Taint taint) {
        String effect = requireNonNullElse(toleration.getEffect(), "");
        String key = requireNonNullElse(toleration.getKey(), "");
        boolean value = "Exists".equals(toleration.getOperator())
                || requireNonNullElse(toleration.getValue(), "").equals(requireNonNullElse(taint.getValue(), ""));
        return (effect.isEmpty() || effect.equals(taint.getEffect())) && (key.isEmpty() || key.equals(taint.getKey()))
                && value;
    }
}
