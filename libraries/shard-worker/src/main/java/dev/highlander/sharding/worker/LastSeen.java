package dev.highlander.sharding.worker;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.highlander.reconcile.Backoff;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Duration;
import java.util.Objects;

/**
 * The version of an object at the time of its last failed attempt, once it has become a dead letter. If the object
 * changes later, it gets one more attempt, unless the processor itself made the change.
 *
 * <p>This record is stored within a {@link Failure}, so fields may be added but not removed.
 *
 * @param edited whether this version may be a correction that arrived during the attempt
 * @param retries how many extra attempts its changes have caused
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record LastSeen(String resourceVersion, boolean edited, int retries) {
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), 2, Duration.ofMinutes(1), 0);

    /** Whether the object has a change that no attempt has seen. A cache that lags behind the processor's write shows an older version. */
    boolean hasChanged(ObjectMeta object) {
        if (resourceVersion.equals(object.getResourceVersion())) {
            return edited;
        }
        try {
            return Long.parseLong(resourceVersion) < Long.parseLong(object.getResourceVersion());
        } catch (NumberFormatException ignored) {
            return true; // These versions have no order.
        }
    }

    /** The time from the last attempt until a change earns the next. */
    Duration backoff() {
        return retries == 0 ? Duration.ZERO : BACKOFF.delay(retries, 0);
    }

    /**
     * Returns the state after a failed attempt. If labels or annotations changed during the attempt, either the processor
     * noted its error or a user corrected the object. So one more attempt follows, whose changes count as the processor's.
     */
    LastSeen attempted(ObjectMeta before, ObjectMeta after) {
        if (edited) {
            return new LastSeen(after.getResourceVersion(), false, retries);
        }
        boolean editedNow = !Objects.equals(before.getLabels(), after.getLabels())
                || !Objects.equals(before.getAnnotations(), after.getAnnotations());
        return new LastSeen(after.getResourceVersion(), editedNow, hasChanged(before) ? retries + 1 : retries);
    }
}
