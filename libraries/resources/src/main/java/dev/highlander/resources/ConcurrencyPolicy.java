package dev.highlander.resources;

/** What a cron job does when a run is due while the previous one is still active. The names are those of Kubernetes. */
public enum ConcurrencyPolicy {
    /** The runs overlap. */
    Allow,
    /** The new run waits until the previous one has ended. */
    Forbid,
    /** The previous run is stopped, and the new one starts. */
    Replace
}
