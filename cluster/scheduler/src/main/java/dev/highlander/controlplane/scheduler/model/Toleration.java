package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

/**
 * A pod's toleration.
 *
 * @param key the taint key; empty, with {@code exists}, matches all keys
 * @param exists whether the operator is Exists, which matches any value
 * @param value the value to match otherwise
 * @param effect the effect; empty matches all
 */
public record Toleration(String key, boolean exists, String value, String effect) {
    static Toleration of(io.fabric8.kubernetes.api.model.Toleration toleration) {
        return new Toleration(requireNonNullElse(toleration.getKey(), ""), "Exists".equals(toleration.getOperator()),
                requireNonNullElse(toleration.getValue(), ""), requireNonNullElse(toleration.getEffect(), ""));
    }

    /** Whether this toleration matches the taint. */
    public boolean tolerates(Taint taint) {
        return (effect.isEmpty() || effect.equals(taint.effect())) && (key.isEmpty() || key.equals(taint.key()))
                && (exists || value.equals(taint.value()));
    }
}
