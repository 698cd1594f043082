package dev.highlander.resources;

/** Which missed scheduled times a cron job runs. */
public enum CatchUpPolicy {
    /** The latest, and those of the last two minutes. */
    Latest,
    /** Every one, oldest first. */
    All
}
