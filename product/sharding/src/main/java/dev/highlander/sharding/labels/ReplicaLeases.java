package dev.highlander.sharding.labels;

import dev.highlander.ownership.internal.Observation;
import dev.highlander.resources.shard.ShardNames;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Tracks replicas' liveness through their Leases. A Lease has expired when its resourceVersion has been observed
 * unchanged for its whole duration. The replica counts from sending its last renewal, which is earlier, so it has
 * already stopped. Does no I/O; times are monotonic.
 */
final class ReplicaLeases {
    /** The tolerated clock drift, as a fraction of the lease duration. */
    private static final double DRIFT = 0.01;
    private static final int USUAL_SECONDS = 15;

    private final Map<String, Observation<String>> seen = new HashMap<>();

    enum State {
        /** The replica may be working. */
        HELD,
        /** The replica has stopped but could still renew, so the Lease must be revoked. */
        LAPSED,
        /** The replica has stopped and cannot renew this Lease. */
        ENDED
    }

    /** Records an observation of a Lease and returns its state. */
    State of(Lease lease, long now) {
        String holder = lease.getSpec() == null ? null : lease.getSpec().getHolderIdentity();
        if (holder == null || holder.isEmpty()) {
            return State.ENDED;
        }
        String version = lease.getMetadata().getUid() + "/" + lease.getMetadata().getResourceVersion();
        Observation<String> last = Observation.of(version, seen.get(lease.getMetadata().getName()), now);
        seen.put(lease.getMetadata().getName(), last);
        Duration withDrift = Duration.ofNanos((long) (duration(lease).toNanos() * (1 + DRIFT)) + 1);
        return last.isExpired(withDrift, now) ? State.LAPSED : State.HELD;
    }

    private static Duration duration(Lease lease) {
        return Duration.ofSeconds(
                Objects.requireNonNullElse(lease.getSpec().getLeaseDurationSeconds(), USUAL_SECONDS));
    }

    /** Forgets all other Leases. */
    void keep(Iterable<Lease> leases) {
        Map<String, Observation<String>> present = new HashMap<>();
        for (Lease lease : leases) {
            Observation<String> one = seen.get(lease.getMetadata().getName());
            if (one != null) {
                present.put(lease.getMetadata().getName(), one);
            }
        }
        seen.clear();
        seen.putAll(present);
    }

    /** Whether the Lease has the drain label: the replica keeps running, but gives up all its objects. */
    static boolean isDrained(Lease lease) {
        return "true".equals(Objects.requireNonNullElse(lease.getMetadata().getLabels(), Map.<String, String>of())
                .get(ShardNames.DRAIN));
    }
}
