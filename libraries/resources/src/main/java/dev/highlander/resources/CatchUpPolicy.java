package dev.highlander.resources;

/** Which scheduled times a cron job runs when several have come without a run. */
public enum CatchUpPolicy {
    /** The latest, and those of the last two minutes. */
    Latest,
    /** Every one, oldest first. */
    All
}
