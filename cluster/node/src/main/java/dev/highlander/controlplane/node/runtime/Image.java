package dev.highlander.controlplane.node.runtime;

import java.util.List;

/**
 * An image and how to come by it.
 *
 * @param reference   its name, as the user wrote it
 * @param policy      when to fetch it
 * @param credentials who may fetch it: contents of secrets of type {@code kubernetes.io/dockerconfigjson}
 */
public record Image(String reference, Policy policy, List<String> credentials) {
    /** Copies the credentials. */
    public Image {
        credentials = List.copyOf(credentials);
    }

    /** An image that is taken from where it is, or fetched without credentials. */
    public static Image named(String reference) {
        return new Image(reference, Policy.IF_NOT_PRESENT, List.of());
    }

    /** The credentials are secret. */
    @Override
    public String toString() {
        return reference + " (" + policy + ")";
    }

    /** When to fetch an image. */
    public enum Policy {
        /** Before each start. */
        ALWAYS,
        /** When it is not there. */
        IF_NOT_PRESENT,
        /** Never. */
        NEVER
    }
}
