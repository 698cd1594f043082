package dev.highlander.controlplane.node.runtime;

/** Whether a container's image is there. */
public sealed interface ImageState {
    /**
     * It is.
     *
     * @param event what to tell the user of how it came; empty for nothing
     */
    record Ready(String event) implements ImageState {}

    /**
     * It is being fetched.
     *
     * @param begun whether by this question
     */
    record Underway(boolean begun) implements ImageState {}

    /**
     * It cannot be had now.
     *
     * @param reason  one word, as a container's waiting reason
     * @param message what is in the way
     */
    record Missing(String reason, String message) implements ImageState {}
}
