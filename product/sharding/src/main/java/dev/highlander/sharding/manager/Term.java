package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.ShardStore;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * One manager's term for one ShardConfig, from its takeover until another manager supersedes it. Responsible only for
 * assigning slots to shards. Not thread-safe.
 */
public final class Term {
    private final ShardStore store;
    private final long number;
    private final LongSupplier time;
    private final InstantSource clock;
    private final ShardCache cache = new ShardCache();
    private final ShardWriter instances;
    private final TermTimers timers;
    private final LoadRounds rounds;
    private long lastEpoch;
    private boolean superseded;
    /** The last input that produced no writes. Planning is skipped while the input stays the same. */
    private Optional<Basis> quiet = Optional.empty();
    /** Whether the config's term must be reread before any further decision. */
    private boolean mustCheckTerm;

    /**
     * Starts a term whose number is already stored in the config's status.
     *
     * @param atOnce the number of concurrent writes; with 1, the calling thread writes
     * @param number the term's number, starting at 1
     * @param lease how long an unknown worker may still be working
     * @param listener receives decisions and the durations of handovers
     * @param time a monotonic clock, in nanoseconds
     */
    public Term(ShardStore store, int atOnce, long number, Duration lease, ManagerListener listener, LongSupplier time,
            InstantSource clock) {
        this.store = store;
        this.number = number;
        this.time = time;
        this.clock = clock;
        this.instances = new ShardWriter(store, cache, atOnce, listener, clock);
        this.timers = new TermTimers(number == 1, lease, listener, time.getAsLong());
        this.rounds = new LoadRounds(time.getAsLong());
    }

    public long number() {
        return number;
    }

    /** Loads the initial shards, which must come from the API server and not from a cache. */
    public void begin(Collection<ShardInstance> present) {
        present.forEach(cache::put);
    }

    /** Merges an informer's contents, given its last synced resourceVersion. */
    public void see(Collection<ShardInstance> present, long revision, Duration lease) {
        timers.gone(cache.show(present, revision), lease, time.getAsLong());
    }

    private record Basis(ShardConfigSpec config, boolean free, List<Shard.DecisionInputs> shards) {}

    /**
     * The desired state for one reconciliation.
     *
     * @param surplus matches the names of shards that should own nothing
     * @param expected the desired number of workers
     * @param gathering how long the initial assignment waits for all workers to join
     * @param ending whether the config is being deleted, so that no slots are assigned
     */
    public record Wanted(ShardConfigSpec config, Predicate<String> surplus, int expected, Duration gathering,
            boolean ending) {}

    /**
     * The result of one reconciliation.
     *
     * @param shards the shards before its writes
     * @param wrote whether it wrote anything, in which case more may be possible at once
     */
    public record Done(List<Shard> shards, boolean wrote) {}

    /** Decides and writes once. Does nothing if a newer term has begun. */
    public Done turn(Wanted wanted) throws InterruptedException {
        if (isOver()) {
            return new Done(List.of(), false);
        }
        Epochs epochs = new Epochs(number, lastEpoch);
        // A newer manager may not have stamped a shard that just joined, so recheck the term: only the newest manager
        // may assign slots to it.
        mustCheckTerm |= instances.settle(epochs);
        lastEpoch = epochs.last();
        // Settling may have read a newer manager's write, which is inconsistent with the older versions of other
        // shards.
        if (isOver()) {
            return new Done(List.of(), false);
        }
        long now = time.getAsLong();
        List<Shard> shards = timers.judge(cache.list(), wanted.config(), wanted.surplus(), now);
        boolean free = !wanted.ending()
                && timers.unownedAreFree(shards, wanted.expected(), wanted.gathering(), now);
        boolean byLoad = rounds.isDue(wanted.config(), shards, now);
        Basis basis = new Basis(wanted.config(), free, shards.stream()
                .map(shard -> shard.decisionInputs(byLoad))
                .toList());
        if (quiet.filter(basis::equals).isPresent()) {
            return new Done(shards, false);
        }
        Turn turn = Orchestrator
                .next(new Situation(wanted.config(), rounds.strategy(wanted.config(), byLoad), number, lastEpoch,
                        shards, free, clock.instant()));
        rounds.follow(turn, now);
        quiet = turn.writes().isEmpty() ? Optional.of(basis) : Optional.empty();
        lastEpoch = turn.lastEpoch();
        mustCheckTerm |= turn.writes().stream().anyMatch(write -> write.spec().hashRanges().isEmpty()
                && shards.stream().anyMatch(shard -> shard.name().equals(write.shard()) && shard.spec().epoch() == 0));
        instances.write(turn);
        return new Done(shards, !turn.writes().isEmpty());
    }

    /** Whether a newer manager has taken the config over; then this one writes no more. */
    public boolean isOver() {
        if (mustCheckTerm && !superseded) {
            long newest = store.term();
            mustCheckTerm = false;
            superseded = newest > number;
        }
        superseded |= cache.list().stream().anyMatch(shard -> Epochs.term(shard.getSpec().epoch()) > number);
        return superseded;
    }

    /** Ends the term, because the config shows a newer one. */
    public void end() {
        superseded = true;
    }

    /** Deletes a shard that has no slots and no worker. */
    public void remove(String shard) {
        cache.get(shard).ifPresent(instances::remove);
    }

    /**
     * Deletes an orphaned shard, as after a restore; its worker then creates a new one. Its slots may be in use for one
     * more lease.
     */
    void discard(ShardInstance orphan, Duration lease) {
        timers.gone(List.of(orphan), lease, time.getAsLong());
        try {
            store.delete(orphan);
        } catch (KubernetesClientException e) {
            if (e.getCode() != ShardStore.CONFLICT && e.getCode() != ShardStore.GONE) {
                throw e;
            }
        }
    }

    /** Returns the requeue delay: the time until the next lease expiry, capped at {@code longest}. */
    public Duration next(Duration longest) {
        return timers.next(longest, time.getAsLong());
    }
}
