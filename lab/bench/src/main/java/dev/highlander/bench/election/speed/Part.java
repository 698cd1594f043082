package dev.highlander.bench.election.speed;

import java.util.Locale;

/** What is measured. */
public enum Part {
    /** How long a step takes, one after the other. */
    LATENCY("acquire, renew, release"),
    /** The owner gives the lease up in order. */
    HAND_OVER("planned hand-over"),
    /** The owner's process ends without a word. */
    KILL("kill -9 of the owner"),
    /** Owner and store hear nothing of each other. */
    PARTITION("partition of the owner"),
    /** What holding leases takes. */
    COST("leases held"),
    /** The process that has them all ends without a word, and one that has waited for them takes them. */
    SUCCESSION("kill -9, all leases");

    private final String title;

    Part(String title) {
        this.title = title;
    }

    /** For people. */
    public String title() {
        return title;
    }

    /** Its name on the command line. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
