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
 * One manager's term for one config: from taking it over to being replaced by another. Gives the shards what they own, and nothing else. Not for several
 * threads.
 */
public final class Term {
    private final ShardStore store;
    private final long number;
    private final LongSupplier time;
    private final InstantSource clock;
    private final Picture picture = new Picture();
    private final Instances instances;
    private final Chronicle chronicle;
    private final LoadRounds rounds;
    private long lastEpoch;
    private boolean superseded;
    /** On what nothing was decided last; on the same nothing would be again. */
    private Optional<Basis> quiet = Optional.empty();
    /** Whether the config must be asked whose it is before anything more is decided. */
    private boolean doubtful;

    /**
     * Begins with what there is. The config bears the term's number already.
     *
     * @param atOnce how many shards are written at the same time; with 1 the calling thread does it all
     * @param number of the term, from 1
     * @param lease for how long a worker may act that nobody knows of
     * @param listener told what was decided, and how long hand-overs took
     * @param time a monotonic clock, in nanoseconds
     */
    public Term(ShardStore store, int atOnce, long number, Duration lease, ManagerListener listener, LongSupplier time,
            InstantSource clock) {
        this.store = store;
        this.number = number;
        this.time = time;
        this.clock = clock;
        this.instances = new Instances(store, picture, atOnce, listener, clock);
        this.chronicle = new Chronicle(number == 1, lease, listener, time.getAsLong());
        this.rounds = new LoadRounds(time.getAsLong());
    }

    /** Its number. */
    public long number() {
        return number;
    }

    /** Takes note of what is there, as the API server says itself. */
    public void begin(Collection<ShardInstance> present) {
        present.forEach(picture::put);
    }

    /** Takes note of what an informer has, at a revision that it has come to. */
    public void see(Collection<ShardInstance> present, long revision, Duration lease) {
        chronicle.gone(picture.show(present, revision), lease, time.getAsLong());
    }

    private record Basis(ShardConfigSpec config, boolean free, List<Shard.Essence> shards) {}

    /**
     * What is wanted in a turn.
     *
     * @param surplus which shards are to own nothing
     * @param expected how many workers there are to be
     * @param gathering how long the first workers wait for the others
     * @param ending whether nothing is to be given to anybody any more
     */
    public record Wanted(ShardConfigSpec config, Predicate<String> surplus, int expected, Duration gathering,
            boolean ending) {}

    /**
     * What a turn came to.
     *
     * @param shards as they were before it
     * @param wrote whether something was written, so that there may be more to do at once
     */
    public record Done(List<Shard> shards, boolean wrote) {}

    /** Decides and writes once. Does nothing if a newer term has begun. */
    public Done turn(Wanted wanted) throws InterruptedException {
        if (isOver()) {
            return new Done(List.of(), false);
        }
        Epochs epochs = new Epochs(number, lastEpoch);
        // A newer manager may not know of one who has just joined; it alone may then give it something.
        doubtful |= instances.settle(epochs);
        lastEpoch = epochs.last();
        // What was read to settle may be a newer manager's: beside older versions of other shards it would make no sense.
        if (isOver()) {
            return new Done(List.of(), false);
        }
        long now = time.getAsLong();
        List<Shard> shards = chronicle.judge(picture.list(), wanted.config(), wanted.surplus(), now);
        boolean free = !wanted.ending()
                && chronicle.unownedAreFree(shards, wanted.expected(), wanted.gathering(), now);
        boolean byLoad = rounds.isDue(wanted.config(), shards, now);
        Basis basis = new Basis(wanted.config(), free, shards.stream()
                .map(shard -> shard.essence(byLoad))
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
        doubtful |= turn.writes().stream().anyMatch(write -> write.spec().hashRanges().isEmpty()
                && shards.stream().anyMatch(shard -> shard.name().equals(write.shard()) && shard.spec().epoch() == 0));
        instances.write(turn);
        return new Done(shards, !turn.writes().isEmpty());
    }

    /** Whether a newer manager has taken the config over; then this one writes no more. */
    public boolean isOver() {
        if (doubtful && !superseded) {
            long newest = store.term();
            doubtful = false;
            superseded = newest > number;
        }
        superseded |= picture.list().stream().anyMatch(shard -> Epochs.term(shard.getSpec().epoch()) > number);
        return superseded;
    }

    /** Ends the term, for the config says that another has begun. */
    public void end() {
        superseded = true;
    }

    /** Removes a shard that has nothing and nobody. */
    public void remove(String shard) {
        picture.get(shard).ifPresent(instances::remove);
    }

    /**
     * Deletes a shard that no config owns, as after a restore; its worker then creates a new one. What it named may be in use for one more lease.
     */
    void discard(ShardInstance orphan, Duration lease) {
        chronicle.gone(List.of(orphan), lease, time.getAsLong());
        try {
            store.delete(orphan);
        } catch (KubernetesClientException e) {
            if (e.getCode() != ShardStore.CONFLICT && e.getCode() != ShardStore.GONE) {
                throw e;
            }
        }
    }

    /** When to look again if nothing happens. */
    public Duration next(Duration longest) {
        return chronicle.next(longest, time.getAsLong());
    }
}
