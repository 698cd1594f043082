package dev.highlander.console.model;

/**
 * The result of a controller's readiness check.
 *
 * @param ready whether it is ready
 * @param reason why not: {@code recent leadership change}, {@code redis connection issue}, {@code cluster health issue}
 *     or {@code error: …}; empty if it is ready
 */
public record Readiness(boolean ready, String reason) {
    /** The controller is ready. */
    public static final Readiness READY = new Readiness(true, "");

    /** The controller is not ready, for this reason. */
    public static Readiness not(String reason) {
        return new Readiness(false, reason);
    }
}
