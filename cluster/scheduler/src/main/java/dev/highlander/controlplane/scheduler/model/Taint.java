package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

/**
 * A node taint.
 *
 * @param value the value; empty if it has none
 * @param effect {@code NoSchedule}, {@code NoExecute} or {@code PreferNoSchedule}
 */
public record Taint(String key, String value, String effect) {
    static Taint of(io.fabric8.kubernetes.api.model.Taint taint) {
        return new Taint(taint.getKey(), requireNonNullElse(taint.getValue(), ""),
                requireNonNullElse(taint.getEffect(), ""));
    }

    /** Whether a pod must tolerate it to be placed here. */
    public boolean keepsOut() {
        return effect.equals("NoSchedule") || effect.equals("NoExecute");
    }

    /** Whether the effect is PreferNoSchedule. */
    public boolean discourages() {
        return effect.equals("PreferNoSchedule");
    }
}
