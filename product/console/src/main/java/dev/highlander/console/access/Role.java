package dev.highlander.console.access;

import java.util.Locale;

/** A user's role. {@code operate} includes the other two, and neither of those includes the other. */
public enum Role {
    /** May read status, logs and metrics. */
    READ,
    /** May also send commands to the leader and to workloads. */
    OPERATE,
    /** May only start some cron jobs, and read their runs and output. */
    RUN;

    /** Whether this role includes the other. */
    public boolean covers(Role needed) {
        return this == needed || this == OPERATE;
    }

    /** {@code read}, {@code operate} or {@code run}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
