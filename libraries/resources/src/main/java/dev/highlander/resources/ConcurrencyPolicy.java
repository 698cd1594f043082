package dev.highlander.resources;

/** What a cron job does when it is time and its last run has not ended, by Kubernetes' names. */
public enum ConcurrencyPolicy {
    /** It runs beside it. */
    Allow,
    /** It waits until the last run has ended. */
    Forbid,
    /** It ends the last run and begins a new one. */
    Replace
}
