package dev.highlander.resources.config;

/**
 * A secret string that prints as asterisks, so that records containing it can be logged.
 *
 * @param reveal the secret's value; empty if there is none
 */
public record Secret(String reveal) {
    /** No secret. */
    public static final Secret NONE = new Secret("");

    /** Whether there is one. */
    public boolean isPresent() {
        return !reveal.isEmpty();
    }

    /** Stars, or nothing if there is no secret; never the text. */
    @Override
    public String toString() {
        return isPresent() ? "***" : "";
    }
}
