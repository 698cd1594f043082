package dev.highlander.host;

import java.time.Duration;

/**
 * How the parts of a cluster save writes for a {@linkplain HostProgram#isRun host program's run}. Each write is stored,
 * delivered to several watches and reconciled, so a run costs about as much as it writes, and most runs end within a second.
 *
 * <p>A write that only reports progress waits, in the hope that the result overtakes it. A write that guards against a
 * repeat never waits: a claim, an exit, a failure or a stop.
 */
public final class RunWrites {
    /** How long the status of a pod, Job or CronJob may omit that a run is starting or running. */
    public static final Duration PROGRESS_DELAY = Duration.ofSeconds(1);
    /** How long the history waits for the Job of a successful attempt to complete, so that one write stores both ends. */
    public static final Duration HISTORY_DELAY = Duration.ofSeconds(3);
    /** How long the leader collects the changes of a run that no longer waits for it. */
    public static final Duration RECONCILE_DELAY = Duration.ofMillis(250);

    private RunWrites() {}
}
