package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Migration;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.sharding.health.Health;
import dev.highlander.sharding.health.Heartbeats;
import dev.highlander.sharding.manager.ManagerListener.Step;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The timing state of one manager's term, which the API objects cannot provide: heartbeats, the age of moves, and when
 * unassigned slots are safe to assign. It uses the local monotonic clock and starts empty in each term. Missing
 * information only causes waiting and never affects safety. Not thread-safe.
 */
final class TermTimers {
    private final ManagerListener listener;
    private final Heartbeats heartbeats = new Heartbeats();
    /** When each move in progress was first observed. */
    private final Map<Departure, Long> departures = new HashMap<>();
    /** The start and length of the period in which an unknown worker may still own unassigned slots. */
    private long doubtSince;
    private Duration doubt;
    private long firstReady;
    private boolean anyReady;

    private record Departure(String shard, long epoch, ManagerListener.Step step) {}

    /**
     * Starts tracking a term.
     *
     * @param listener receives the durations of handovers
     * @param first whether this is the config's first term, in which unassigned slots cannot have an owner
     */
    TermTimers(boolean first, Duration lease, ManagerListener listener, long now) {
        this.listener = listener;
        this.doubtSince = now;
        this.doubt = first ? Duration.ZERO : lease;
    }

    /** Records ShardInstances that were deleted externally. Their workers may continue until their leases expire. */
    void gone(List<ShardInstance> shards, Duration lease, long now) {
        for (ShardInstance shard : shards) {
            if (!shard.getSpec().holder().isEmpty()) {
                doubtSince = now;
                doubt = lease.compareTo(Duration.ofMillis(shard.statusOrSilent().leaseMillis())) > 0
                        ? lease
                        : Duration.ofMillis(shard.statusOrSilent().leaseMillis());
            }
        }
    }

    /** Combines each ShardInstance with its health and its overdue moves. */
    List<Shard> judge(List<ShardInstance> shards, ShardConfigSpec config, Predicate<String> surplus, long now) {
        Duration timeout = config.migration().orElse(Migration.DEFAULT).timeout();
        Set<String> names = new HashSet<>();
        Set<Departure> present = new HashSet<>();
        List<Shard> judged = shards.stream().map(shard -> {
            String name = shard.getMetadata().getName();
            ShardInstanceSpec spec = shard.getSpec();
            names.add(name);
            Health health = heartbeats.judge(name, spec, shard.statusOrSilent(), config.healthCheckInterval(), now);
            Set<Long> overdue = new HashSet<>();
            spec.leaving().forEach(one -> note(new Departure(name, one.epoch(), Step.TRANSFER), timeout,
                    now, present, overdue));
            spec.arriving().forEach(
                    one -> note(new Departure(name, one.epoch(), Step.PREPARATION), timeout, now, present, overdue));
            boolean unwanted = shard.isDrainAsked() || surplus.test(name)
                    || shard.getMetadata().getDeletionTimestamp() != null;
            return new Shard(spec, shard.statusOrSilent(), health, unwanted, overdue);
        }).toList();
        heartbeats.keep(names);
        departures.entrySet().removeIf(departure -> {
            boolean over = !present.contains(departure.getKey());
            if (over) {
                listener.moved(departure.getKey().step(), Duration.ofNanos(now - departure.getValue()));
            }
            return over;
        });
        return judged;
    }

    private void note(Departure departure, Duration timeout, long now, Set<Departure> present, Set<Long> overdue) {
        present.add(departure);
        long since = departures.computeIfAbsent(departure, ignored -> now);
        if (now - since >= timeout.toNanos()) {
            overdue.add(departure.epoch());
        }
    }

    /**
     * Whether slots that appear in no spec may be assigned.
     *
     * @param expected the desired number of workers; the initial assignment waits up to {@code gathering} for them, so
     *     that keys do not move twice
     */
    boolean unownedAreFree(List<Shard> shards, int expected, Duration gathering, long now) {
        if (now - doubtSince < doubt.toNanos()) {
            return false;
        }
        long ready = shards.stream().filter(Shard::isReady).count();
        if (ready > 0 && !anyReady) {
            anyReady = true;
            firstReady = now;
        }
        boolean begun = shards.stream().anyMatch(shard -> !shard.spec().hashRanges().isEmpty());
        return begun || ready >= expected || (anyReady && now - firstReady >= gathering.toNanos());
    }

    /** Returns the requeue delay. */
    Duration next(Duration longest, long now) {
        return heartbeats.untilNextLapse(longest, now);
    }
}
