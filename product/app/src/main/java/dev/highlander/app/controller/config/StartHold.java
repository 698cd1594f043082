package dev.highlander.app.controller.config;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.controller.AppliedWorkloads;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node that has just started from running the pods of yesterday's workloads. Those pods are still bound to it, and
 * the files may have changed while it was down.
 *
 * <ol>
 * <li>At first it holds every pod of the tenant's declared workloads.
 * <li>Once the workloads in force are known, it lets each pod go that matches them.
 * <li>It ends for a workload when no outdated pod is left, and none can be created. Later changes are the leader's work alone.
 * </ol>
 *
 * <p>Thread-safe, except that only one thread may {@link #update} it.
 */
public final class StartHold {
    /** How often to {@link #update} it. */
    public static final Duration PERIOD = Duration.ofMillis(50);
    private static final Logger LOG = LoggerFactory.getLogger(StartHold.class);
    private static final Duration WARN_AFTER = Duration.ofSeconds(30);

    private final String tenant;
    private final TimeSource time;
    private final long began;
    /** The workloads that are not completely applied, each with the uids of its pods that may start. */
    private final Map<WorkloadKey, Set<String>> pending = new ConcurrentHashMap<>();
    private final Set<WorkloadKey> warned = ConcurrentHashMap.newKeySet();
    private volatile boolean listed;
    private volatile long updatedAt;

    public StartHold(String tenant, TimeSource time) {
        this.tenant = tenant;
        this.time = time;
        this.began = time.nanos();
        this.updatedAt = began;
    }

    /** Whether a pod must not start yet. Does not block. */
    public boolean holds(Pod pod) {
        MarkedObject marked = new MarkedObject(pod);
        WorkloadKey key = marked.workload().orElse(null);
        if (key == null || !marked.label(Marks.TENANT).equals(tenant)) {
            return false;
        }
        Set<String> current = listed ? pending.get(key) : Set.of();
        boolean held = current != null && !current.contains(pod.getMetadata().getUid());
        if (held && age().compareTo(WARN_AFTER) > 0 && warned.add(key)) {
            LOG.warn(
                    "{} does not start until a leader has applied the workloads in force; see `highlander describe {}`",
                    key, key.name());
        }
        return held;
    }

    /** Looks at the pending workloads again. The controller must have those in force. May wait for the API server. */
    public void update(WorkloadController controller) {
        if (!controller.queries().synced()
                || (age().compareTo(WARN_AFTER) > 0 && time.since(updatedAt).toSeconds() < 1)) {
            return; // an old run on another server may keep a workload pending for days
        }
        updatedAt = time.nanos();
        AppliedWorkloads applied = controller.queries().applied();
        if (!listed) {
            applied.present().forEach(key -> pending.put(key, Set.of()));
            listed = true;
        }
        for (WorkloadKey key : pending.keySet()) {
            try {
                AppliedWorkloads.Verdict verdict = applied.check(key);
                pending.computeIfPresent(key, (_, _) -> verdict.complete() ? null : verdict.currentPods());
            } catch (RuntimeException e) {
                // The leader reports the same error, and the other workloads must start.
                LOG.debug("cannot tell whether {} is applied", key, e);
            }
        }
    }

    /** Lets every pod start, as when this server cannot tell what is in force. */
    public void lift() {
        pending.clear();
        listed = true;
    }

    public boolean isOver() {
        return listed && pending.isEmpty();
    }

    public Duration age() {
        return time.since(began);
    }
}
