package dev.highlander.controlplane.node.runtime;

import java.util.List;

/**
 * A container image and how to pull it.
 *
 * @param reference the image reference, as the user wrote it
 * @param policy the pull policy
 * @param credentials the contents of {@code kubernetes.io/dockerconfigjson} Secrets
 */
public record Image(String reference, Policy policy, List<String> credentials) {
    public Image {
        credentials = List.copyOf(credentials);
    }

    /** Returns an image with the IfNotPresent policy and no credentials. */
    public static Image named(String reference) {
        return new Image(reference, Policy.IF_NOT_PRESENT, List.of());
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return reference + " (" + policy + ")";
    }

    /** The image pull policy. */
    public enum Policy {
        /** Pull before each start. */
        ALWAYS,
        /** Pull only a missing image. */
        IF_NOT_PRESENT,
        /** Never pull. */
        NEVER
    }
}
