package dev.highlander.ownership;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a lease at the time of the store's response.
 *
 * @param name the lease's name
 * @param epoch the epoch of its current or last owner; {@link Epoch#NONE} if there was none
 * @param holder null if it is free
 * @param successor the holder for which a free lease is reserved; null if there is none
 * @param remaining how long it stays held or reserved, by the store's clock; zero if it is neither
 */
public record Lease(LeaseName name, Epoch epoch, @Nullable HolderId holder, @Nullable String successor,
        Duration remaining) {
    /** Returns a lease that nobody ever held. */
    public static Lease untouched(LeaseName name) {
        return new Lease(name, Epoch.NONE, null, null, Duration.ZERO);
    }

    /** Returns whether anybody may take it. */
    public boolean isFree() {
        return holder == null && successor == null;
    }
}
