package dev.highlander.controlplane.apiserver.access;

/**
 * The result of an authorization check.
 *
 * @param allowed whether the request is allowed
 * @param reason a human-readable explanation; may be empty
 */
public record Decision(boolean allowed, String reason) {
    public static Decision allow(String reason) {
        return new Decision(true, reason);
    }

    public static Decision deny(String reason) {
        return new Decision(false, reason);
    }
}
