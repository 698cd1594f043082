package dev.highlander.workloads.base.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;

/**
 * An object that helps to carry a workload out, as it is wanted.
 *
 * @param fingerprint the same for the same spec, whichever controller renders it
 */
public record Rendered(HasMetadata object, String fingerprint) {
    public static Rendered of(HasMetadata object) {
        return new Rendered(object, Fingerprint.of(object));
    }
}
