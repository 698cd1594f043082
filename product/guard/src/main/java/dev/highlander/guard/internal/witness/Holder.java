package dev.highlander.guard.internal.witness;

import dev.highlander.guard.lease.GuardLease.Extension;
import dev.highlander.guard.lease.GuardLease.Outcome;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A holder's side of the protocol. Not thread-safe.
 *
 * <ul>
 * <li>Rule 1: each write lists the witnesses, and makes the Lease last for the outage tolerance if there are any.
 * <li>Rule 2: if a majority of them vouches for the last version known to be written, the lease lasts from before they were asked, but not beyond the tolerance.
 * <li>Rule 7: until a changed list is known to be written, a majority of the old list and one of the new are needed. If either list is empty, none can help.
 * <li>Rule 10: it asks the witnesses first, and lets the others hear that too.
 * <li>Rule 11: it announces a release that it cannot write.
 * </ul>
 */
public final class Holder {
    /** The part of the tolerance that is used; the rest is for clocks that differ by 1 %, and for the kill. */
    private static final int USABLE_PERCENT = 95;

    private final WitnessSettings settings;
    private final Network network;
    private final Memory memory;
    private final Supplier<String> keys;
    private final TimeSource time;
    private Optional<State> state;
    /** The list of a write whose outcome is unknown. It is repeated, so that a ping that is lost in an outage cannot empty it. */
    private Optional<List<Witness>> unconfirmed = Optional.empty();
    /** Everybody whom the last write names, also those that do not count for a quorum. */
    private List<Witness> listeners = List.of();
    private Optional<ReleaseSecret> secret = Optional.empty();
    /** What a release is announced with, once the saved state is gone. */
    private Optional<State> released = Optional.empty();
    private String claim = "";
    private long epoch;
    /** Until then no other holder can be running. */
    private long validUntil;

    /** Outlives the agent, but not its machine. */
    public interface Memory {
        /** What was last saved; empty at first. */
        String load() throws IOException;

        /** Replaces it atomically. */
        void save(String text) throws IOException;
    }

    /**
     * All that an agent needs to go on after a restart.
     *
     * @param renewedAt before the last write that is known to have happened, by the machine's monotonic clock
     * @param lists that write's witnesses, and those of every write that may have landed since; none if one of them is empty
     */
    private record State(String claim, String key, long epoch, long version, long renewedAt,
            List<List<Witness>> lists) {
        static Optional<State> parse(String text) {
            String[] lines = text.split("\n", -1);
            // The sixth line is empty.
            return lines.length >= 6
                    ? Optional.of(new State(lines[0], lines[1], Long.parseLong(lines[2]), Long.parseLong(lines[3]),
                            Long.parseLong(lines[4]),
                            Stream.of(lines).skip(6).map(Witness::parse).toList()))
                    : Optional.empty();
        }

        String format() {
            return claim + "\n" + key + "\n" + epoch + "\n" + version + "\n" + renewedAt + "\n"
                    + lists.stream().map(list -> "\n" + Witness.format(list)).collect(Collectors.joining());
        }

        List<Witness> members() {
            return lists.stream().flatMap(List::stream).distinct().toList();
        }

        boolean isVouchedBy(Set<Witness> vouching) {
            return lists.stream().allMatch(list -> Quorum.toVouch(list).isReachedBy(vouching));
        }
    }

    /** Goes on with what an earlier agent has saved. */
    Holder(WitnessSettings settings, Network network, Memory memory, Supplier<String> keys, TimeSource time)
            throws IOException {
        this.settings = settings;
        this.network = network;
        this.memory = memory;
        this.keys = keys;
        this.time = time;
        this.state = State.parse(memory.load());
        this.validUntil = time.nanos();
    }

    /**
     * Adds terms and witnesses to a record that takes or renews the lease.
     *
     * @param chosen empty to keep the present ones
     */
    LeaseRecord propose(LeaseRecord next, Optional<List<Witness>> chosen) throws IOException {
        if (settings.tolerance().isZero()) {
            return next;
        }
        if (of(next.get(Field.CLAIM)).isEmpty()) {
            unconfirmed = Optional.empty();
            save(Optional.of(new State(next.get(Field.CLAIM), keys.get(), 0, 0, 0, List.of())));
        }
        State before = state.orElseThrow();
        List<Witness> listed = unconfirmed.or(() -> chosen)
                .orElseGet(() -> before.lists.isEmpty() ? List.of() : before.lists.getLast());
        unconfirmed = Optional.of(listed);
        save(Optional.of(new State(before.claim, before.key, before.epoch, before.version, before.renewedAt,
                before.lists.isEmpty() || listed.isEmpty()
                        ? List.of()
                        : Stream.concat(before.lists.stream(), Stream.of(listed)).distinct().toList())));
        ReleaseSecret own = secret.filter(known -> known.claim().equals(before.claim))
                .orElseGet(() -> new ReleaseSecret(before.claim, keys.get()));
        secret = Optional.of(own);
        WitnessedLease lease = new WitnessedLease(next);
        return lease
                .with(new Terms(before.claim, settings.lease(), before.key), listed,
                        listed.isEmpty() ? settings.lease() : settings.tolerance())
                .with(Field.WRITE_INTERVAL, writeInterval(lease, listed)
                        .map(interval -> before.claim + "," + interval.toMillis()).orElse(""))
                .with(Field.RELEASE_HASHES, listed.isEmpty() ? "" : own.hashes(settings.work()));
    }

    /** Empty if every renewal is to be written. */
    private Optional<Duration> writeInterval(WitnessedLease lease, List<Witness> listed) {
        Duration interval = Collections
                .min(List.of(LeaseRecord.LONGEST_WRITE_INTERVAL, settings.tolerance().dividedBy(4)));
        return Optional.of(interval)
                .filter(_ -> !listed.isEmpty() && lease.record().get(Field.SWITCHOVER).isEmpty()
                        && interval.plus(settings.lease()).compareTo(usable(settings.tolerance())) <= 0);
    }

    /** The record last proposed has been written, by a request that was sent at that time. */
    void confirm(LeaseRecord written, long sentAt) throws IOException {
        claim = written.get(Field.CLAIM);
        epoch = written.epoch();
        // A heartbeat during the write may have granted more.
        validUntil = sentAt + Math.max(usable(settings.lease()).toNanos(), validUntil - sentAt);
        unconfirmed = Optional.empty();
        Optional<State> before = of(claim);
        if (before.isPresent()) {
            WitnessedLease lease = new WitnessedLease(written);
            listeners = Witness.union(lease.witnesses(), lease.offersOfOthers());
            // A holder that is asked to hand over does so even if the API server goes away.
            save(Optional.of(new State(claim, before.get().key, epoch, lease.version(), sentAt,
                    written.get(Field.SWITCHOVER).isEmpty() && !lease.witnesses().isEmpty()
                            ? List.of(lease.witnesses())
                            : List.of())));
        }
    }

    /** The witnesses that {@link #extend} would ask. */
    List<Witness> needed(String gate) {
        return of(gate).map(State::members).orElse(List.of());
    }

    /** Asks the witnesses for a whole lease, unless a write is due. Returns whether they have vouched. */
    boolean heartbeat(WitnessedLease written) throws IOException {
        State held = of(written.record().get(Field.CLAIM)).orElse(null);
        return held != null && !held.lists.isEmpty() && unconfirmed.isEmpty() && held.version == written.version()
                && time.since(held.renewedAt).compareTo(written.record().writeInterval()) < 0
                && toleranceLeft(held).compareTo(settings.lease()) >= 0
                && held.isVouchedBy(Network.agreeing(ask(held, settings.lease())));
    }

    /**
     * Asks the witnesses, because the Lease cannot be written.
     *
     * @throws IOException with the reason if it is not extended
     */
    Extension extend(String gate) throws IOException {
        State held = of(gate).filter(known -> !known.lists.isEmpty())
                .orElseThrow(() -> new IOException("the lease has no witnesses"));
        Duration span = Collections.min(List.of(toleranceLeft(held), settings.lease()));
        if (!span.isPositive()) {
            throw new IOException("the outage tolerance of " + settings.tolerance().toSeconds() + " s is used up");
        }
        Map<Witness, Boolean> responses = ask(held, span);
        Set<Witness> vouching = Network.agreeing(responses);
        if (!held.isVouchedBy(vouching)) {
            throw new IOException(held.members().stream().filter(witness -> !vouching.contains(witness))
                    .map(witness -> "the witness " + witness.name()
                            + (responses.containsKey(witness) ? " refuses" : " does not respond"))
                    .collect(Collectors.joining(", and ")));
        }
        return new Extension(epoch, span);
    }

    private Duration toleranceLeft(State held) {
        return usable(settings.tolerance()).minus(time.since(held.renewedAt));
    }

    /** If enough vouch, the lease lasts for that span. */
    private Map<Witness, Boolean> ask(State held, Duration span) throws IOException {
        long askedAt = time.nanos();
        Map<Witness, Boolean> responses = network.ask(Witness.union(held.members(), listeners),
                new Network.Question(Request.Kind.VOUCH, settings.qualifiedName(), held.key, held.version, askedAt,
                        held::isVouchedBy),
                settings.lease().dividedBy(10));
        if (held.isVouchedBy(Network.agreeing(responses))) {
            claim = held.claim;
            epoch = held.epoch;
            validUntil = askedAt + usable(span).toNanos();
        }
        return responses;
    }

    /** From now on no witness is asked, by this agent or the next, until the lease is written again. */
    void stop() throws IOException {
        unconfirmed = Optional.empty();
        save(Optional.empty());
    }

    /** The same for a lease that is given up, so that another holder may start at once. */
    void release() throws IOException {
        claim = "";
        released = state.or(() -> released);
        stop();
    }

    /** Reveals the proof of a release. The caller never grants that claim again. */
    void announceRelease(String gate, Outcome outcome) throws IOException {
        Optional<String> proof = secret.filter(own -> own.claim().equals(gate)).flatMap(own -> own.proof(outcome));
        Optional<State> last = released.filter(held -> held.claim.equals(gate));
        if (proof.isPresent() && last.isPresent()) {
            // It is repeated with each attempt to write the release, so the responses decide nothing.
            Map<Witness, Boolean> _ = network.ask(listeners,
                    new Network.Question(Request.Kind.RELEASE, settings.qualifiedName(), last.get().key,
                            last.get().version, time.nanos(), agreeing -> !agreeing.isEmpty(), proof, 0),
                    settings.lease().dividedBy(10));
        }
    }

    /** Whether a record that has just been read has lost track of this gate, while no other holder can be running. */
    boolean isForgottenBy(LeaseRecord record, String gate) {
        return claim.equals(gate) && time.nanos() - validUntil < 0
                && (record.epoch() < epoch || record.isRestored()
                        || (record.get(Field.CLAIM).isEmpty() && !record.isFree()));
    }

    /** Whether every grant that this agent has made has run out, and its program has been killed. */
    boolean isSilent() {
        return time.since(validUntil).compareTo(settings.lease().minus(usable(settings.lease()))) >= 0;
    }

    private Optional<State> of(String gate) {
        return state.filter(known -> known.claim.equals(gate));
    }

    private void save(Optional<State> next) throws IOException {
        if (!next.equals(state)) {
            memory.save(next.map(State::format).orElse(""));
            state = next;
        }
    }

    private static Duration usable(Duration span) {
        return span.multipliedBy(USABLE_PERCENT).dividedBy(100);
    }
}
