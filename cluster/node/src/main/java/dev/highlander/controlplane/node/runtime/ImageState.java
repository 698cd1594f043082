package dev.highlander.controlplane.node.runtime;

/** The availability of a container's image. */
public sealed interface ImageState {
    /**
     * The image is present.
     *
     * @param event the message of the Pulled event; empty for none
     */
    record Ready(String event) implements ImageState {}

    /**
     * The image is being pulled.
     *
     * @param begun whether this call started the pull
     */
    record Underway(boolean begun) implements ImageState {}

    /**
     * The image is unavailable.
     *
     * @param reason the container's waiting reason
     * @param message the waiting message
     */
    record Missing(String reason, String message) implements ImageState {}
}
