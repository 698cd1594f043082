package dev.highlander.controlplane.node.volume;

/** A volume cannot be set up; a retry may succeed. */
public final class VolumeUnavailable extends Exception {
    private static final long serialVersionUID = 1L;

    /** The message should name the volume and the cause. */
    public VolumeUnavailable(String message) {
        super(message);
    }
}
