package dev.highlander.bench.election.speed;

import java.util.Locale;

/** The measurements of the election benchmark. */
public enum Part {
    /** The latency of sequential acquire, renew and release requests. */
    LATENCY("acquire, renew, release"),
    /** The gap after a graceful handover. */
    HAND_OVER("planned hand-over"),
    /** The gap after the owner is killed. */
    KILL("kill -9 of the owner"),
    /** The gap after the owner is partitioned from the store. */
    PARTITION("partition of the owner"),
    /** The CPU use and store load of holding leases. */
    COST("leases held"),
    /** The time for a standby to take over all leases of a killed process. */
    SUCCESSION("kill -9, all leases");

    private final String title;

    Part(String title) {
        this.title = title;
    }

    /** The label in the table. */
    public String title() {
        return title;
    }

    /** Its name on the command line. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
