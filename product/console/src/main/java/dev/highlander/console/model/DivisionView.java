package dev.highlander.console.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How the keys of one ShardConfig are divided among workers. The hash ring consists of slots, each with at most one
 * owner.
 *
 * @param namespace of the config
 * @param name of the config
 * @param strategy the strategy that assigns slots to shards
 * @param state {@code Ready}, {@code Degraded} with dead letters, {@code Stalled}, {@code Changing}, {@code Ending}, or
 *     {@code Refused} if the config cannot be understood
 * @param trouble what is wrong with the config; empty if nothing is
 * @param wanted the desired number of workers; the current number if they join by themselves
 * @param least the minimum number of workers
 * @param most the maximum number of workers
 * @param scaleUpAbove mean load, 0 to 1, above which workers are added
 * @param scaleDownBelow mean load below which workers are removed
 * @param load the mean load of the workers that may own keys, 0 to 1
 * @param keys the number of keys in all shards
 * @param peakToMean the largest share of the ring divided by the mean share; 0 if no slot is owned
 * @param slots how many slots the ring has
 * @param unowned how many slots have no owner
 * @param shards in the order of their names
 * @param moves the moves in flight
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
     * A range of slots.
     *
     * @param first counted from 0
     * @param last inclusive
     */
    public record Span(int first, int last) {}

    /**
     * One worker's slots and status.
     *
     * @param name the shard's name
     * @param state its phase, or {@code Drained}, {@code Draining}, {@code Vacant}, {@code Stalled}
     * @param draining whether a user has asked to drain it
     * @param holder the pod or process that holds it; empty if none does
     * @param zone the holder's zone; empty if unknown
     * @param epoch the epoch of its current assignment
     * @param share its part of the ring, 0 to 1
     * @param keys its number of keys
     * @param load part of its capacity that is in use, 0 to 1
     * @param capacity how many keys it can process concurrently
     * @param queued the number of queued keys
     * @param processed the number of keys processed since the worker started
     * @param failed the number of failed attempts since then
     * @param givenUp its latest dead letters
     * @param heartbeat when its worker last reported
     * @param leaseMillis the duration of the worker's lease
     * @param owned its slots
     * @param deadLetterCount the total number of its dead letters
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
    }

    /**
     * A move of slots between two shards.
     *
     * @param from the old owner
     * @param to the new owner
     * @param step {@code preparation} while the new owner is notified; {@code transfer} while the keys are paused until
     *     the old owner releases them
     * @param since when the transfer began, if it did
     * @param slots the slots that move
     */
    public record Move(String from, String to, String step, Optional<Instant> since, List<Span> slots) {
        /** Copies the list. */
        public Move {
            slots = List.copyOf(slots);
        }
    }
}
