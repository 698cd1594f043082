package dev.highlander.controlplane.scheduler.model;

/**
 * A pod's reference to a PersistentVolumeClaim.
 *
 * @param key the claim's {@code namespace/name}
 * @param ephemeral whether it is a generic ephemeral volume, whose claim a controller creates after the pod
 */
public record ClaimUse(String key, boolean ephemeral) {
    /** The claim's name. */
    public String name() {
        return key.substring(key.indexOf('/') + 1);
    }
}
