package dev.highlander.resources.config;

/**
 * A secret string that prints as asterisks, so that records containing it can be logged.
 *
 * @param reveal the secret's value; empty if there is none
 */
public record Secret(String reveal) {
    /** No secret. */
    public static final Secret NONE = new Secret("");

    /** Returns whether the secret is set. */
    public boolean isPresent() {
        return !reveal.isEmpty();
    }

    /** Returns asterisks, or an empty string if the secret is not set. */
    @Override
    public String toString() {
        return isPresent() ? "***" : "";
    }
}
