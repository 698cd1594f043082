package dev.highlander.guard.internal.witness;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses a holder's witnesses among the offers in its Lease: up to three that respond, on different nodes, and if possible in different zones. Safety does
 * not depend on the choice. Call {@link #probe} from one thread; the rest is thread-safe.
 */
final class Selection {
    /** A listed witness is kept through one lost round of pings. */
    private static final int ROUNDS_TO_DROP = 2;
    /** Ten leases. A witness that lives offers itself again. */
    private static final int ROUNDS_TO_FORGET = 60;

    private final WitnessSettings settings;
    private final Network network;
    private final Marker marker;
    private final TimeSource time;
    private final Map<Witness, Integer> missedRounds = new HashMap<>();
    private String markedClaim = "";
    private volatile Choice choice = new Choice("", List.of(), List.of());

    private record Choice(String claim, List<Witness> witnesses, List<Witness> gone) {}

    Selection(WitnessSettings settings, Network network, Marker marker, TimeSource time) {
        this.settings = settings;
        this.network = network;
        this.marker = marker;
        this.time = time;
    }

    /** Pings all who offer themselves to this holder, and returns the chosen ones. An offer that cannot be chosen must still go when it is dead. */
    List<Witness> probe(WitnessedLease held) throws IOException {
        Terms terms = held.terms().orElseThrow();
        List<Witness> candidates = Witness.union(held.witnesses(), held.candidates());
        List<Witness> all = Witness.union(candidates, held.offersOfOthers());
        Map<Witness, Boolean> responses = network.ask(all,
                new Network.Question(Request.Kind.PING, settings.qualifiedName(), terms.key(), 0, time.nanos()),
                settings.lease().dividedBy(10));
        missedRounds.keySet().retainAll(all);
        List<Witness> usable = new ArrayList<>();
        List<Witness> local = new ArrayList<>();
        for (Witness witness : all) {
            boolean willing = responses.getOrDefault(witness, false);
            int missed = willing ? 0 : missedRounds.getOrDefault(witness, 0) + 1;
            missedRounds.put(witness, missed);
            boolean kept = !responses.containsKey(witness) && missed < ROUNDS_TO_DROP
                    && held.witnesses().contains(witness);
            if (!willing && !kept) {
                continue;
            }
            if (witness.node().equals(held.record().get(Field.NODE)) && !witness.isAgent()) {
                local.add(witness);
            } else if (candidates.contains(witness)) {
                usable.add(witness);
            }
        }
        if (!usable.isEmpty() && !markedClaim.equals(terms.claim())) {
            marker.raise(settings.tolerance());
            markedClaim = terms.claim();
        }
        // While none responds they all stay, so that the status can name them.
        List<Witness> gone = all.stream()
                .filter(witness -> !usable.isEmpty() && missedRounds.getOrDefault(witness, 0) >= ROUNDS_TO_FORGET)
                .toList();
        gone.forEach(missedRounds::remove);
        choice = new Choice(terms.claim(), choose(usable, local), gone);
        return choice.witnesses;
    }

    /** The witnesses for a claim; empty before the first round. */
    Optional<List<Witness>> chosen(String claim) {
        return Optional.of(choice).filter(last -> last.claim.equals(claim)).map(Choice::witnesses);
    }

    /** The record without the offers of witnesses that have long been silent. */
    LeaseRecord prune(LeaseRecord record) {
        List<Witness> gone = choice.gone;
        return gone.isEmpty()
                ? record
                : record.with(Field.WITNESS_OFFERS, Witness.format(
                        new WitnessedLease(record).offers().stream().filter(offer -> !gone.contains(offer)).toList()));
    }

    /**
     * Three if possible, so that the holder can lose any one of them together with the API server.
     *
     * @param remote the usable witnesses on other nodes
     * @param local the usable controllers on the holder's node. One is listed only as the third: alone, it would keep a holder running that is cut off
     */
    static List<Witness> choose(List<Witness> remote, List<Witness> local) {
        List<Witness> all = Witness.union(remote, local);
        for (List<Witness> pool : List.of(located(remote), remote, located(all), all)) {
            List<Witness> three = spread(pool);
            if (three.size() == Quorum.MAJORITY_OF && suitsZones(three)) {
                return three;
            }
        }
        List<Witness> located = spread(located(remote));
        return (zones(located) > 1 ? located : spread(remote)).stream().limit(2).toList();
    }

    /** If two of three may share a zone that the third is not in, the holder may be in it too, and its loss would leave too few for a clearance. */
    private static boolean suitsZones(List<Witness> three) {
        return zones(three) == 1 || zones(located(three)) == Quorum.MAJORITY_OF;
    }

    /** Those whose zone is known. */
    private static List<Witness> located(List<Witness> witnesses) {
        return witnesses.stream().filter(witness -> !witness.zone().isEmpty()).toList();
    }

    private static long zones(List<Witness> witnesses) {
        return witnesses.stream().map(Witness::zone).distinct().count();
    }

    /** Earlier ones are preferred, so the list is stable. */
    static List<Witness> spread(List<Witness> usable) {
        List<Witness> chosen = new ArrayList<>();
        for (int i = 0; i < Quorum.MAJORITY_OF; i++) {
            usable.stream().filter(next -> chosen.stream().noneMatch(one -> one.node().equals(next.node())))
                    .min(Comparator.comparing(next -> chosen.stream().anyMatch(one -> one.zone().equals(next.zone()))))
                    .ifPresent(chosen::add);
        }
        return List.copyOf(chosen);
    }
}
