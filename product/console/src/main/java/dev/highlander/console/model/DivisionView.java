package dev.highlander.console.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How the keys of one ShardConfig are divided among workers. The ring on which keys lie is cut into slots, each of which has one owner or none.
 *
 * @param namespace of the config
 * @param name of the config
 * @param strategy by which rule slots are given to shards
 * @param state {@code Ready}, {@code Degraded} with dead letters, {@code Stalled}, {@code Changing}, {@code Ending}, or {@code Refused} if the config cannot be understood
 * @param trouble what is wrong with the config; empty if nothing is
 * @param wanted how many workers there are to be; as many as there are if they join by themselves
 * @param least fewest workers
 * @param most most workers
 * @param scaleUpAbove mean load, 0 to 1, above which workers are added
 * @param scaleDownBelow mean load below which workers are removed
 * @param load the mean load of those that may own keys, 0 to 1
 * @param keys of all shards
 * @param peakToMean how many times the mean the greatest part of the ring is; 0 if nobody owns anything
 * @param slots how many slots the ring has
 * @param unowned how many of them nobody owns at this moment
 * @param shards in the order of their names
 * @param moves what changes hands
 */
public record DivisionView(String namespace, String name, String strategy, String state, String trouble, int wanted,
        int least, int most, double scaleUpAbove, double scaleDownBelow, double load, long keys, double peakToMean,
        int slots, int unowned, List<Shard> shards, List<Move> moves) {
    /** Copies the lists. */
    public DivisionView {
        shards = List.copyOf(shards);
        moves = List.copyOf(moves);
    }

    /**
     * Neighbouring slots.
     *
     * @param first counted from 0
     * @param last the last of them
     */
    public record Span(int first, int last) {}

    /**
     * What one worker owns, and how it does.
     *
     * @param name the shard's
     * @param state its phase, or {@code Drained}, {@code Draining}, {@code Vacant}, {@code Stalled}
     * @param draining whether a user wants it to own nothing
     * @param holder the pod, or the process, that acts for it; empty if none does
     * @param zone where that runs; empty if unknown
     * @param epoch since which it owns what it owns
     * @param share its part of the ring, 0 to 1
     * @param keys how many it has
     * @param load part of its capacity that is in use, 0 to 1
     * @param capacity keys it can have in work at once
     * @param queued keys that wait
     * @param processed keys done since the worker began
     * @param failed tries that failed since then
     * @param givenUp its latest dead letters
     * @param heartbeat when its worker last reported
     * @param leaseMillis for how long that lets it act
     * @param owned its slots
     * @param deadLetterCount all its dead letters
     * @param oldestWaiting the object that has waited longest; empty if none waits
     * @param waitingSince when that was queued
     */
    public record Shard(String name, String state, boolean draining, String holder, String zone, long epoch,
            double share, int keys, double load, int capacity, int queued, long processed, long failed,
            List<String> givenUp, Optional<Instant> heartbeat, long leaseMillis, List<Span> owned, int deadLetterCount,
            String oldestWaiting, Optional<Instant> waitingSince) {
        /** Copies the lists. */
        public Shard {
            givenUp = List.copyOf(givenUp);
            owned = List.copyOf(owned);
        }

        /** A shard that lists all its dead letters, and has no waiting object. */
        public Shard(String name, String state, boolean draining, String holder, String zone, long epoch, double share,
                int keys, double load, int capacity, int queued, long processed, long failed, List<String> givenUp,
                Optional<Instant> heartbeat, long leaseMillis, List<Span> owned) {
            this(name, state, draining, holder, zone, epoch, share, keys, load, capacity, queued, processed, failed,
                    givenUp, heartbeat, leaseMillis, owned, givenUp.size(), "", Optional.empty());
        }
    }

    /**
     * Slots that change hands.
     *
     * @param from who owns them, or did
     * @param to who will
     * @param step {@code preparation}: the new owner is told; {@code transfer}: the keys rest until the old one has let go
     * @param since when the transfer began, if it did
     * @param slots which
     */
    public record Move(String from, String to, String step, Optional<Instant> since, List<Span> slots) {
        /** Copies the list. */
        public Move {
            slots = List.copyOf(slots);
        }
    }
}
