package dev.highlander.sharding.health;

import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * What one watcher has seen of the heartbeats of all shards. A watcher that begins gives everybody a whole lease first. Not for several threads.
 */
public final class Heartbeats {
    /** One wrong suspicion in 10⁸ intervals, and no harm done by it. */
    private static final double SUSPICIOUS = 8;

    private final Map<String, Seen> shards = new HashMap<>();

    private static final class Seen {
        String holder = "";
        long heartbeat = -1;
        long since;
        long lease;
        FailureDetector detector;

        Seen(long now, long expected) {
            since = now;
            detector = new PhiAccrual(expected);
        }
    }

    /**
     * Notes the newest version of a shard, and judges its worker.
     *
     * @param silent how long a process that was made holder and has never reported is waited for
     * @param now the monotonic clock, in nanoseconds
     */
    public Health judge(String shard, ShardInstanceSpec spec, ShardInstanceStatus status, Duration silent, long now) {
        boolean reported = status.holder() != null && status.holder().token().equals(spec.holder());
        long lease = reported ? Duration.ofMillis(status.leaseMillis()).toNanos() : silent.toNanos();
        Seen seen = shards.computeIfAbsent(shard, ignored -> new Seen(now, lease / 3));
        if (!seen.holder.equals(spec.holder())) {
            seen.holder = spec.holder();
            seen.detector = new PhiAccrual(lease / 3);
            seen.heartbeat = -1;
            seen.since = now;
        }
        long heartbeat = reported ? status.heartbeat() : -1;
        if (heartbeat != seen.heartbeat) {
            seen.heartbeat = heartbeat;
            seen.since = now;
            seen.detector.heartbeat(now);
        }
        seen.lease = lease;
        if (now - seen.since >= lease) {
            return now - seen.since >= 2 * lease ? Health.GONE : Health.LAPSED;
        }
        return reported && seen.detector.suspicion(now) >= SUSPICIOUS ? Health.SUSPECT : Health.ALIVE;
    }

    /** How long until the next worker is found silent if none reports, at most {@code longest}. */
    public Duration untilNextLapse(Duration longest, long now) {
        return Duration.ofNanos(shards.values().stream().mapToLong(seen -> seen.lease - (now - seen.since))
                .filter(left -> left > 0).reduce(longest.toNanos(), Math::min));
    }

    /** Forgets the shards that are gone. */
    public void keep(Set<String> present) {
        shards.keySet().retainAll(present);
    }
}
