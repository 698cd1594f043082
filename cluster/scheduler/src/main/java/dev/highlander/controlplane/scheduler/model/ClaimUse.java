package dev.highlander.controlplane.scheduler.model;

/**
 * A pod's mention of a persistent volume claim.
 *
 * @param key the claim, {@code namespace/name}
 * @param ephemeral whether the claim is made for this pod alone, by a controller, after the pod
 */
public record ClaimUse(String key, boolean ephemeral) {
    /** The claim's name. */
    public String name() {
        return key.substring(key.indexOf('/') + 1);
    }
}
