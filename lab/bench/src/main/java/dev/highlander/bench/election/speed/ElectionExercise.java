package dev.highlander.bench.election.speed;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.OpenedStore;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.ownership.time.TimeSource;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Runs every lease operation against a Kubernetes API server without measuring, so that an AOT cache (JEP 514) recorded
 * meanwhile covers the election code. A controller's first handover, often its only one, is then as fast as later ones.
 */
public final class ElectionExercise {
    private static final String NAMESPACE = "default";
    private static final String LEASE = "exercise";
    /** Enough iterations for the JIT to treat the code as hot. */
    private static final int STEPS = 150;
    private static final int HAND_OVERS = 4;
    /** The minimum TTL, because a previous owner waits for a third of the TTL before it competes again. */
    private static final Duration TTL = Duration.ofMillis(500);

    /** Long enough for slow responses before the JIT has warmed up. */
    private static final Duration STEP_TTL = Duration.ofSeconds(8);

    private ElectionExercise() {}

    /**
     * Acquires, renews, releases and hands over leases. Unowned Leases named {@code exercise…} remain in the
     * {@code default} namespace.
     *
     * @param kubeconfig must allow reading and writing Leases
     * @throws ElectionException if a request fails, or no candidate takes over
     */
    public static void run(Path kubeconfig, TimeSource time) throws ElectionException, InterruptedException {
        try (OpenedStore opened = new StoreAddress.Kubernetes(kubeconfig, null, NAMESPACE).open(STEP_TTL, time)) {
            new LatencyTrial(opened.store(), LEASE + "-", STEP_TTL, time).run("exercise", STEPS, 1);
            new InProcessTrial(opened.store(), LEASE, time).run(HAND_OVERS, TTL);
        }
    }
}
