package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.plan.Health;
import dev.highlander.controlplane.node.plan.Obstacle;
import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.controlplane.node.probe.ContainerProbes;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Limits;
import dev.highlander.reconcile.internal.Deadlines;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The agent's in-memory state for one pod, all of which is safe to lose. Only the pod's reconciler uses it, except for
 * fields marked "any thread".
 */
final class PodState {
    /** The ends of the pod's waits. */
    Deadlines deadlines = Deadlines.WALL_CLOCK;
    /** Why containers could not start, by name. */
    final Map<String, Obstacle> obstacles = new HashMap<>();
    /** Probes of running containers, by name. */
    final Map<String, ContainerProbes> probes = new HashMap<>();
    /** Attempts whose postStart hook is running (empty) or has failed (the error). Any thread. */
    final Map<Attempt, Optional<String>> postStart = new ConcurrentHashMap<>();
    volatile UnsupportedFeatures.@Nullable Described unsupported;
    /** The limits last passed to the runtime, by container name. */
    final Map<String, Limits> limits = new HashMap<>();
    /** The termination messages that were read, so that a log is read once. */
    final Map<Attempt, String> terminationMessages = new HashMap<>();
    /** The failed probes and hooks for which containers are being stopped. They go into the termination message, because an event can be late or dropped. */
    final Map<Attempt, String> stopCauses = new HashMap<>();
    /** Why host ports could not be opened at the last attempt. */
    List<String> hostPortFailures = List.of();
    /** Attempts for which a BackOff event was recorded. */
    final Set<Attempt> toldBackOff = ConcurrentHashMap.newKeySet();
    /** Whether a volume's source has changed. Any thread. */
    volatile boolean stale = true;
    /** The pod's grace period when it was removed from the API server. Any thread. */
    volatile @Nullable Duration lastGrace;
    /** The volumes' paths by name; null before they are set up. */
    @Nullable
    Map<String, Path> volumes;
    /** The last volume setup failure, and the number of consecutive ones. */
    @Nullable
    Obstacle preparation;
    int preparationFailures;
    /** Tells this agent's claims of the pod from those of an earlier agent. */
    final String claimant = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    int claimsSent;
    /** The number of the last claimed attempt that may have started, by container. The map is replaced, never modified. */
    Map<String, Integer> claimed = Map.of();
    final LostAttempts lost = new LostAttempts();
    /** Whether this agent may have started one of the pod's app containers. */
    boolean programSpawned;
    /** Whether this agent has sent the removal of its claim, whose response may have been lost. */
    boolean givenBack;
    /** The fork or write on which the pod's last start has failed; empty if there is none. */
    String machineFault = "";

    /** The lock that this reconciliation has taken, until a start uses it. */
    ProgramLocks.@Nullable Result unusedLock;

    /** Whether none of the pod's containers may start at present. */
    boolean held;

    /** Whether admission has run, and its rejection, if any. */
    boolean judged;
    Optional<Refusal> refusal = Optional.empty();
    /** Why the running pod is being evicted or failed. Any thread. */
    volatile Optional<Refusal> eviction = Optional.empty();
    /** The pod after our last status write, which may be newer than the informer's version. */
    @Nullable
    Pod written;
    /** When a run's status first had a change that is not written yet. */
    @Nullable
    Instant unreportedSince;
    boolean toldLacks;

    /** The pod with the status that this reconciliation has written meanwhile, if any. */
    Pod latest(Pod pod) {
        return written == null ? pod : written;
    }

    /** Returns an attempt's probe and hook results. */
    Health health(Attempt attempt, String container) {
        Optional<String> hook = postStart.get(attempt);
        if (hook != null) {
            return hook.map(why -> new Health(false, false, Optional.of("FailedPostStartHook")))
                    .orElse(Health.STARTING);
        }
        ContainerProbes asked = probes.get(container);
        return asked == null ? Health.GOOD : asked.health();
    }

    void close() {
        probes.values().forEach(ContainerProbes::close);
        probes.clear();
    }
}
