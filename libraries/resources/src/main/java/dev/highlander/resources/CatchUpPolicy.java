package dev.highlander.resources;

/** Decides which runs a cron job makes up after it has missed scheduled times. */
public enum CatchUpPolicy {
    /** Runs the latest missed time, and any others from the last two minutes. */
    Latest,
    /** Runs every missed time, oldest first. */
    All
}
