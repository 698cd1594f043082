package dev.highlander.workloads.objects;

import dev.highlander.workloads.render.Rendered;
import io.fabric8.kubernetes.api.model.HasMetadata;

/**
 * One write to an object. Those of one decision do not depend on each other: any may fail, and is decided upon anew.
 *
 * @deprecated The controller no longer uses it. Use {@link dev.highlander.workloads.WorkloadController}.
 */
@Deprecated(since = "0.3.0")
public sealed interface Change {
    /** Make it. If the view was old and it is there, the API server refuses. */
    record Create(Rendered wanted) implements Change {}

    /**
     * Write another version in its place.
     *
     * @param next the fields to apply, at the version of {@code present}
     * @param drifted whether what is wanted is the same as before, and somebody else has changed it
     */
    record Update(HasMetadata present, HasMetadata next, String fingerprint, boolean drifted) implements Change {}

    /** Take it over from an earlier owner: write the own epoch on it and leave what it says as it is. */
    record Adopt(HasMetadata present, String fingerprint) implements Change {}

    /** Take over an object of which it is not known whether it is as wanted: write the own epoch on it and nothing else. */
    record Touch(HasMetadata present) implements Change {}

    /** Remove it but leave its pods, for one that takes its place: what changes can't be changed. */
    record Renew(HasMetadata present) implements Change {}

    /** Remove it, and let it go only when its pods are gone. */
    record Remove(HasMetadata present) implements Change {}
}
