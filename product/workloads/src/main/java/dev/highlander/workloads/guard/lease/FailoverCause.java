package dev.highlander.workloads.guard.lease;

import java.util.Locale;
import java.util.stream.Stream;

/** Why a lease has changed hands. */
public enum FailoverCause {
    RELEASED, SWITCHOVER, CRASHED, RENEWAL_FAILED, EXPIRED, VANISHED, DRILL,
    /** One that a later version has written. */
    UNKNOWN;

    static FailoverCause of(String text) {
        return Stream.of(values()).filter(cause -> cause.text().equals(text)).findFirst().orElse(UNKNOWN);
    }

    /** As it stands in a Lease, a status and a metric. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
