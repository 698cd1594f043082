package dev.highlander.bench.api;

/**
 * A performance target and the measured value.
 *
 * @param what the metric's name
 * @param found the measured value
 * @param bound the target value
 * @param atLeast whether higher is better
 * @param unit the unit of both values, with a leading space if it needs one; empty for ratios
 */
public record Aim(String what, double found, double bound, boolean atLeast, String unit) {
    /** Whether the target is met. */
    public boolean reached() {
        return atLeast ? found >= bound : found <= bound;
    }
}
