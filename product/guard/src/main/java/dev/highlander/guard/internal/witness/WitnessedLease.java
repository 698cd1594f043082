package dev.highlander.guard.internal.witness;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What a Lease says about witnesses. */
public record WitnessedLease(LeaseRecord record) {
    /** The fields that list witnesses. */
    public static final List<Field> LISTS = List.of(Field.WITNESS_OFFERS, Field.WITNESSES, Field.WITNESS_QUORUM);
    /** Enough for eight standbys and seven controllers, which would otherwise displace each other for ever. */
    private static final int MOST_OFFERS = 16;

    /** The record with the duration of one renewal, whatever witnesses may add. A free record has none. */
    public LeaseRecord shortened() {
        return record.isFree()
                ? record.lasting(Duration.ZERO)
                : terms().map(terms -> record.lasting(terms.lease())).orElse(record);
    }

    /** Whether its holder uses witnesses if it finds any. */
    public boolean wantsWitnesses() {
        return terms().filter(terms -> !terms.key().isEmpty()).isPresent();
    }

    /** Those that may vouch for its holder. */
    public List<Witness> witnesses() {
        return toClear().members();
    }

    /** Whether the holder can run on its witnesses after losing any one of them. */
    public boolean toleratesLossOfOne() {
        return toClear().needed() > 1;
    }

    /** Whether a takeover need not wait for the outage tolerance if these nodes are lost. */
    public boolean isClearableWithout(Set<String> nodes) {
        return witnesses().isEmpty() || toClear().needed() <= witnesses().stream()
                .filter(witness -> !nodes.contains(witness.node())).count();
    }

    /** Whether the holder can run on its witnesses if these nodes are lost. It needs enough of them to rule out a clearance. */
    public boolean isVouchedForWithout(Set<String> nodes) {
        return !witnesses().isEmpty()
                && witnesses().stream().filter(witness -> nodes.contains(witness.node())).count() < toClear().needed();
    }

    /** The question to which a listed witness agrees if it could vouch for the holder. One that has restarted since it was listed declines. */
    public Network.Question ping(String qualifiedName) {
        return new Network.Question(Request.Kind.PING, qualifiedName, terms().orElseThrow().key(), 0, 0);
    }

    /** The clearances that a taker needs. A holder needs all witnesses of a plain list. */
    Quorum toClear() {
        if (!wantsWitnesses()) {
            return new Quorum(List.of(), 1);
        }
        String plain = record.get(Field.WITNESSES);
        return Quorum.parse(record.get(Field.WITNESS_QUORUM), record.get(Field.CLAIM)).map(Quorum::toClear)
                .orElseGet(() -> new Quorum(Witness.parse(plain), 1));
    }

    /** Those that are willing to, oldest first. */
    public List<Witness> offers() {
        return Witness.parse(record.get(Field.WITNESS_OFFERS));
    }

    /** The offers from other nodes than the holder's. One under its own name is left from an earlier pod of a StatefulSet. */
    public List<Witness> candidates() {
        return offers().stream().filter(offer -> !offer.node().equals(record.get(Field.NODE))
                && !(offer.isAgent() && offer.name().equals(record.get(Field.HOLDER)))).toList();
    }

    /** The offers that a holder must keep track of: all but its own agent's, from when that was a standby. */
    List<Witness> offersOfOthers() {
        return offers().stream()
                .filter(offer -> !offer.place().equals(record.get(Field.POD_UID)))
                .toList();
    }

    /** The record with this offer; empty if it has it, or wants none. */
    public Optional<LeaseRecord> offering(Witness witness) {
        if (!wantsWitnesses() || offers().contains(witness)) {
            return Optional.empty();
        }
        List<Witness> others = offers().stream().filter(offer -> !offer.place().equals(witness.place())).toList();
        return Optional.of(record.with(Field.WITNESS_OFFERS, Witness.format(
                Stream.concat(others.stream().skip(Math.max(0, others.size() + 1 - MOST_OFFERS)), Stream.of(witness))
                        .toList())));
    }

    /** Whether an operator has declared that the holder of this epoch is gone. */
    public boolean isForced() {
        return record.get(Field.FORCE_FAILOVER).equals(Long.toString(record.epoch()));
    }

    /** The command with which an operator declares that. */
    public String forceCommand(String namespace, String name) {
        return "kubectl -n " + namespace + " annotate --overwrite lease " + name + " "
                + Field.FORCE_FAILOVER.annotation() + "=" + record.epoch();
    }

    /** Rises with each renewal, and with nothing else that is written while one claim holds the lease. */
    long version() {
        Instant renewed = record.time(Field.RENEWED);
        return renewed.getEpochSecond() * 1_000_000 + renewed.getNano() / 1000;
    }

    Optional<Terms> terms() {
        return Terms.of(record);
    }

    /** Whether this is a placeholder of which the last holder has said that it asks no witness any more. */
    boolean isSettled() {
        return record.get(Field.CLAIM).isEmpty() && !record.get(Field.SETTLED).isEmpty()
                && record.get(Field.SETTLED).equals(record.get(Field.RENEWED));
    }

    /**
     * The record with these terms and witnesses. Agents that know no witnesses read it as lasting {@code longest}, as do those that would be content with one
     * clearance of three.
     */
    LeaseRecord with(Terms terms, List<Witness> witnesses, Duration longest) {
        boolean majority = witnesses.size() == Quorum.MAJORITY_OF;
        return record.lasting(longest).with(Field.WITNESS_TERMS, terms.format())
                .with(Field.WITNESSES, majority ? "" : Witness.format(witnesses))
                .with(Field.WITNESS_QUORUM, majority ? Quorum.format(terms.claim(), witnesses) : "");
    }
}
