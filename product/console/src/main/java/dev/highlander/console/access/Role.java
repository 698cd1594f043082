package dev.highlander.console.access;

import java.util.Locale;

/** A user's role. Each includes those before it. */
public enum Role {
    /** May read status, logs and metrics. */
    READ,
    /** May also send commands to the leader and to workloads. */
    OPERATE;

    /** Whether this role includes the other. */
    public boolean covers(Role needed) {
        return compareTo(needed) >= 0;
    }

    /** {@code read} or {@code operate}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
