package dev.highlander.guard.internal.witness;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A taker's side of the protocol: what it must wait for after a Lease has been unchanged for one lease. Only {@link #obstacle},
 * {@link #isOverdue} and {@link #holderGone} are thread-safe.
 *
 * <ul>
 * <li>Rule 4: it needs the clearance of one witness that the Lease lists, or of two if three decide by majority. Without that, it waits for the outage tolerance.
 * <li>Rule 5: a clearance counts only for that version.
 * <li>A forced failover takes effect one lease after it was seen, as the holder's last heartbeat may be much later than its last write.
 * <li>A deleted or restored Lease has lost its list. The wait is the outage tolerance, unless the holder has said that it asks no witness any more.
 * <li>{@link Evidence} that the holder is gone ends the wait, unless a witness responds and gives no clearance.
 * <li>A snapshot of etcd looks like the present Lease. A taker that has not followed the Lease since a renewal asks every witness that it names, also if it
 * is free, and any that hears a later holder vetoes the takeover.
 * </ul>
 */
public final class Takeover {
    /** A witness that is gone delays the first start of a new pod by this much. */
    private static final Duration LONGEST_CHECK = Duration.ofMillis(500);

    private final String lease;
    private final Network network;
    private final TimeSource time;
    private long highestEpoch;
    private long highestVersion;
    /** For how long the last holder that was seen may rely on its lease. */
    private Duration longest = Duration.ZERO;
    private volatile Optional<Wait> wait = Optional.empty();
    private long observedAt;
    /** The longest time between two observations since the Lease was known to be no snapshot; empty if it may be one. */
    private Optional<Duration> longestGap = Optional.empty();
    private final AtomicReference<Optional<Gone>> gone = new AtomicReference<>(Optional.empty());
    private volatile Obstacle obstacle = Obstacle.NONE;

    /** Why a Lease that has been unchanged for one lease cannot be taken. */
    public enum Obstacle {
        /** It can, or it is being renewed. */
        NONE,
        /** A witness responds, and gives no clearance. */
        VOUCHED,
        /** Too few witnesses respond. */
        NO_RESPONSE,
        /** It was deleted or restored. */
        LIST_LOST;

        /** What this means for a Lease, and what an operator can do. */
        public String explain(WitnessedLease lease, String namespace, String name) {
            return explain(lease, "If its program has certainly stopped: " + lease.forceCommand(namespace, name));
        }

        /** The same with another sentence on how to force the failover. */
        public String explain(WitnessedLease lease, String howToForce) {
            String remedy = ", so the old holder may still run; the failover waits for the outage tolerance. "
                    + howToForce;
            return switch (this) {
                case NONE -> "";
                case VOUCHED -> "the holder does not renew its lease, and its witnesses give no clearance";
                case NO_RESPONSE -> "neither the holder nor " + (lease.toClear().needed() > 1 ? "a majority" : "any")
                        + " of its witnesses responds" + remedy;
                case LIST_LOST -> "the Lease was deleted or restored" + remedy;
            };
        }
    }

    /** From that reading of the clock on, the holder of that version runs no program. */
    private record Gone(List<String> version, long at) {}

    /** For one version. */
    private final class Wait {
        final List<String> version;
        final Duration writeInterval;
        final long since = time.nanos();
        long askAt = since;
        /** A witness never vouches for a version that it has cleared, so clearances of several rounds add up. */
        final Set<String> clearedBy = new HashSet<>();
        boolean cleared;
        Optional<Duration> marked = Optional.empty();
        OptionalLong forcedAt = OptionalLong.empty();

        Wait(List<String> version, Duration writeInterval) {
            this.version = version;
            this.writeInterval = writeInterval;
        }
    }

    /** For the Lease with that namespace and name. */
    public Takeover(String lease, Network network, TimeSource time) {
        this.lease = lease;
        this.network = network;
        this.time = time;
    }

    /** Takes note of a record that has just been read, and returns it with the duration for which it must be unchanged in any case. */
    public LeaseRecord observe(LeaseRecord record) {
        WitnessedLease seen = new WitnessedLease(record);
        List<String> version = version(record);
        boolean first = wait.isEmpty();
        if (wait.filter(known -> known.version.equals(version)).isEmpty()) {
            wait = Optional.of(new Wait(version, record.writeInterval()));
            obstacle = Obstacle.NONE;
        }
        Wait current = wait.orElseThrow();
        current.forcedAt = seen.isForced()
                ? OptionalLong.of(current.forcedAt.orElseGet(time::nanos))
                : OptionalLong.empty();
        boolean newer = record.epoch() > highestEpoch
                || (record.epoch() == highestEpoch && seen.version() > highestVersion);
        if (newer) {
            highestEpoch = record.epoch();
            highestVersion = seen.version();
        }
        Duration gap = time.since(observedAt);
        observedAt = time.nanos();
        if (record.epoch() < highestEpoch || seen.version() < highestVersion) {
            longestGap = Optional.empty();
        } else if (newer && !first && isCurrent(record)) {
            longestGap = Optional.of(gap);
        } else {
            longestGap = longestGap.map(before -> longer(before, gap));
        }
        if (isOver(seen) || (newer && isCurrent(record))) {
            longest = Duration.ZERO;
        }
        // What a restored copy says is of the time of its backup. The marker tells whether this namespace has had a holder since.
        if (!isOver(seen) && !record.isRestored() && record.duration().compareTo(seen.shortened().duration()) > 0) {
            longest = longer(longest, record.duration());
        }
        return seen.shortened();
    }

    /**
     * Takes note of evidence about the holder that a record names. It counts for that version only, and may be repeated.
     *
     * @param after how much longer its program may run; zero if it has stopped
     */
    public void holderGone(LeaseRecord record, Duration after) {
        Gone next = new Gone(version(record), time.nanos() + after.toNanos());
        gone.updateAndGet(
                known -> known.filter(before -> before.version.equals(next.version) && before.at - next.at < 0)
                        .or(() -> Optional.of(next)));
    }

    /**
     * Asks for a clearance if one is needed. Call it only for the record last observed, once that has been unchanged for its short duration.
     *
     * @param usual the taker's own lease duration
     * @return zero if the Lease may be taken by a compare-and-swap on this record; else when to call again
     */
    public Duration remaining(LeaseRecord record, Marker marker, Duration usual) throws IOException {
        WitnessedLease seen = new WitnessedLease(record);
        Wait current = wait.orElseThrow();
        boolean forced = current.forcedAt.isPresent()
                && time.since(current.forcedAt.getAsLong()).compareTo(seen.shortened().duration()) >= 0;
        if (isOver(seen) || forced || current.cleared) {
            return awaitVeto(record, usual);
        }
        boolean listKnown = isCurrent(record);
        if (!listKnown && current.marked.isEmpty()) {
            current.marked = Optional.of(marker.tolerance());
        }
        Duration left = longer(longest, current.marked.orElse(Duration.ZERO)).minus(time.since(current.since));
        if (!left.isPositive()) {
            return awaitVeto(record, usual);
        }
        boolean isGone = gone.get()
                .filter(known -> known.version.equals(current.version) && time.nanos() - known.at >= 0)
                .isPresent();
        if (!listKnown || seen.witnesses().isEmpty()) {
            obstacle = Obstacle.LIST_LOST;
        } else if ((isGone || time.nanos() - current.askAt >= 0)
                && (ask(seen, current) || (isGone && obstacle == Obstacle.NO_RESPONSE))) {
            return awaitVeto(record, usual);
        }
        return left.compareTo(usual.dividedBy(15)) < 0 ? left : usual.dividedBy(15);
    }

    /** Makes the record that stands in for a missing one last as long as a holder may live on, for agents that know no witnesses. */
    public LeaseRecord placeholder(LeaseRecord plain, Marker marker) throws IOException {
        Duration tolerance = longer(longest, marker.tolerance());
        return tolerance.compareTo(plain.duration()) > 0
                ? new WitnessedLease(plain).with(new Terms("", plain.duration(), ""), List.of(), tolerance)
                : plain;
    }

    /** What the last call of {@link #remaining} found, unless the Lease has changed since. */
    public Obstacle obstacle() {
        return obstacle;
    }

    /** For how long the record last observed has been seen unchanged. */
    public Duration unchangedFor() {
        return wait.map(current -> time.since(current.since)).orElse(Duration.ZERO);
    }

    /** Whether the holder's next write of the Lease is later than this. Until then, a Lease that is unchanged and vouched for is normal. */
    boolean isOverdue(Duration delay) {
        return wait.filter(current -> time.since(current.since).compareTo(current.writeInterval.plus(delay)) >= 0)
                .isPresent();
    }

    /** Whether a record has a claim, is no restored copy, and no later record has been observed. */
    public boolean isCurrent(LeaseRecord record) {
        return !record.get(Field.CLAIM).isEmpty() && !record.isRestored() && record.epoch() == highestEpoch
                && new WitnessedLease(record).version() == highestVersion;
    }

    /** The last step of every takeover: zero unless a witness hears a later holder than the record's; else when to call again. */
    Duration awaitVeto(LeaseRecord record, Duration usual) throws IOException {
        if (longestGap.filter(gap -> gap.compareTo(usual) < 0).isEmpty() && !record.uid().isEmpty()) {
            WitnessedLease seen = new WitnessedLease(record);
            Map<Witness, Boolean> responses = network.ask(Witness.union(seen.witnesses(), seen.offers()),
                    Network.Question.check(lease, record.uid(), seen.version(), record.epoch()),
                    Collections.min(List.of(usual.dividedBy(15), LONGEST_CHECK)));
            if (responses.containsValue(false)) {
                obstacle = Obstacle.VOUCHED;
                return usual.dividedBy(15);
            }
            longestGap = Optional.of(Duration.ZERO);
        }
        obstacle = Obstacle.NONE;
        return Duration.ZERO;
    }

    /** Whether no holder can be running on witnesses. */
    private boolean isOver(WitnessedLease seen) {
        return seen.record().epoch() >= highestEpoch && !seen.record().isRestored()
                && (seen.record().isFree() || seen.isSettled());
    }

    private boolean ask(WitnessedLease seen, Wait current) throws IOException {
        Terms terms = seen.terms().orElseThrow();
        Quorum quorum = seen.toClear();
        Predicate<Set<Witness>> enough = agreeing -> Stream
                .concat(current.clearedBy.stream(), agreeing.stream().map(Witness::place))
                .distinct().count() >= quorum.needed();
        List<Witness> witnesses = quorum.members().stream()
                .filter(listed -> !current.clearedBy.contains(listed.place()))
                .map(listed -> seen.offers().stream().filter(offer -> offer.place().equals(listed.place())).findFirst()
                        .map(listed::at).orElse(listed))
                .toList();
        Map<Witness, Boolean> responses = network.ask(witnesses,
                new Network.Question(Request.Kind.CLEAR, lease, terms.key(), seen.version(), time.nanos(), enough),
                terms.lease().dividedBy(15));
        Network.agreeing(responses).forEach(witness -> current.clearedBy.add(witness.place()));
        current.cleared = enough.test(Set.of());
        obstacle = responses.containsValue(false) ? Obstacle.VOUCHED : Obstacle.NO_RESPONSE;
        // Waiting for silent witnesses takes a worker of the leader, so they are asked less often. But once one has cleared, the promise of another is about to end.
        boolean endsSoon = obstacle == Obstacle.VOUCHED && responses.containsValue(true);
        current.askAt = time.nanos()
                + (responses.size() < witnesses.size() && !endsSoon ? terms.lease().toNanos() / 5 : 0);
        return current.cleared;
    }

    private static List<String> version(LeaseRecord record) {
        return List.of(record.get(Field.EPOCH), record.get(Field.CLAIM), record.get(Field.RENEWED));
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }
}
