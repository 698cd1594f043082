package dev.highlander.ownership;

import java.time.Duration;

/**
 * A preferred holder, which gets a lease whenever it is running.
 *
 * <p>A {@linkplain ElectorConfig#priority() priority} only orders the candidates for a free lease. With a preference,
 * the owner makes a planned hand-over when the preferred holder appears. That holder keeps a second lease,
 * {@code <lease>/preferred}, which the owner reads once in each renewal interval.
 *
 * <p>Give all candidates the same preference, because an owner without one keeps the lease. A partitioned or paused
 * owner hands nothing over, so its lease has to expire. If the preferred holder does not take the lease within the
 * successor's grace period, any candidate may, and the former owner waits twice as long before its next hand-over.
 *
 * @param holder the preferred holder's name
 * @param stay how long the preferred holder must have been present, and the owner have held the lease, before a
 *     hand-over: 1 s to 1 day. Choose it well above the time that the work takes to move
 */
public record Preference(String holder, Duration stay) {
    /** The suffix of the lease that shows the preferred holder's presence. */
    public static final String PRESENCE = "/preferred";

    /** Checks both fields; the message names field, value and what was expected. */
    public Preference {
        HolderId.of(holder, "check");
        if (stay.compareTo(Duration.ofSeconds(1)) < 0 || stay.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("stay: " + stay + ", expected 1 s to 1 day");
        }
    }

    /** Returns the name of the second lease, which the preferred holder keeps to show that it is running. */
    LeaseName presenceOf(LeaseName lease) {
        return LeaseName.of(lease + PRESENCE);
    }
}
