package dev.highlander.sharding.health;

import dev.highlander.ownership.internal.Observation;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the heartbeats of a config's shards, as observed by one manager. A new observer first grants every worker a
 * full lease. Not thread-safe.
 */
public final class Heartbeats {
    /** The φ threshold: one false positive in 10⁸ intervals, which is harmless. */
    private static final double SUSPICIOUS = 8;
    private static final long NO_HEARTBEAT = -1;

    private final Map<String, Seen> shards = new HashMap<>();

    private static final class Seen {
        final String holder;
        Observation<Long> heartbeat;
        Duration lease = Duration.ZERO;
        final FailureDetector detector;

        Seen(String holder, long now, long expected) {
            this.holder = holder;
            heartbeat = new Observation<>(NO_HEARTBEAT, now);
            detector = new PhiAccrual(expected);
        }
    }

    /**
     * Records the latest version of a shard and returns its worker's health.
     *
     * @param silent how long to wait for a new holder's first heartbeat
     * @param now the monotonic clock, in nanoseconds
     */
    public Health judge(String shard, ShardInstanceSpec spec, ShardInstanceStatus status, Duration silent, long now) {
        boolean reported = status.holder() != null && status.holder().token().equals(spec.holder());
        Duration lease = reported ? Duration.ofMillis(status.leaseMillis()) : silent;
        Seen seen = shards.get(shard);
        if (seen == null || !seen.holder.equals(spec.holder())) {
            seen = new Seen(spec.holder(), now, lease.toNanos() / 3);
            shards.put(shard, seen);
        }
        Observation<Long> heartbeat = Observation.of(reported ? status.heartbeat() : NO_HEARTBEAT, seen.heartbeat, now);
        if (!heartbeat.equals(seen.heartbeat)) {
            seen.heartbeat = heartbeat;
            seen.detector.heartbeat(now);
        }
        seen.lease = lease;
        if (heartbeat.isExpired(lease, now)) {
            return heartbeat.isExpired(lease.multipliedBy(2), now) ? Health.GONE : Health.LAPSED;
        }
        return reported && seen.detector.suspicion(now) >= SUSPICIOUS ? Health.SUSPECT : Health.ALIVE;
    }

    /** Returns the time until the next lease expires without further heartbeats, capped at {@code longest}. */
    public Duration untilNextLapse(Duration longest, long now) {
        return Duration
                .ofNanos(shards.values().stream().mapToLong(seen -> seen.heartbeat.remaining(seen.lease, now).toNanos())
                        .filter(left -> left > 0).reduce(longest.toNanos(), Math::min));
    }

    /** Forgets the shards that are gone. */
    public void keep(Set<String> present) {
        shards.keySet().retainAll(present);
    }
}
