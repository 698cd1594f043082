package dev.highlander.workloads.guard.outage;

import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.outage.OutagePart.Delay;
import dev.highlander.workloads.guard.outage.OutagePart.Rest;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Whether a guarded workload would survive the loss of its holder's node.
 *
 * @param outage the sum of the estimate's parts
 * @param cause empty if it fails over, as is the remedy
 */
public record Verdict(State state, Delay outage, String cause, String remedy) {
    /** An image pull or a slow probe lengthens a failover, but does not endanger it. */
    private static final Set<OutagePart.Kind> DECISIVE = Set.of(OutagePart.Kind.LEASE, OutagePart.Kind.REPLACEMENT,
            OutagePart.Kind.VOLUME);
    static final Comparator<Verdict> BY_SEVERITY = Comparator.comparing(Verdict::state).thenComparing(Verdict::outage,
            Delay.BY_LENGTH);

    /** From the best to the worst. */
    public enum State {
        FAILS_OVER, UNKNOWN, AT_RISK
    }

    /** A risk that is certain counts even if other facts could not be read. */
    static Verdict of(OutageFacts facts) {
        OutageEstimate estimate = OutageEstimator.estimate(facts);
        Optional<String> missing = missingFact(facts);
        Optional<OutagePart> risk = estimate.parts().stream()
                .filter(part -> part.large() && DECISIVE.contains(part.kind()))
                .filter(part -> missing.isEmpty() || !part.delay().equals(Delay.UNKNOWN))
                .max(Comparator.comparing((OutagePart part) -> !part.remedy().isEmpty())
                        .thenComparing(OutagePart::delay, Delay.BY_LENGTH));
        if (risk.isPresent()) {
            return new Verdict(State.AT_RISK, estimate.total(), risk.get().cause(), risk.get().remedy());
        }
        return missing.map(Verdict::unknown).orElse(new Verdict(State.FAILS_OVER, estimate.total(), "", ""));
    }

    static Verdict unknown(String why) {
        return new Verdict(State.UNKNOWN, Delay.UNKNOWN, why, "");
    }

    /** Short enough for a column. */
    public String summary() {
        return switch (state) {
            case FAILS_OVER -> "fails over in at least " + outage.figures();
            case UNKNOWN -> "unknown";
            case AT_RISK -> outage.rest() == Rest.INDEFINITE ? "at risk: stays down" : "at risk";
        };
    }

    /** As the console sends it, with the nodes of the workload's holders. */
    Map<String, Object> document(List<String> nodes) {
        return new TreeMap<>(
                Map.of("state", state.name().toLowerCase(Locale.ROOT).replace('_', '-'), "summary", summary(),
                        "cause", cause, "remedy", remedy, "nodes", nodes));
    }

    /** A standby needs no controller, no further node and no move of a volume. */
    private static Optional<String> missingFact(OutageFacts facts) {
        if (facts.standby().isPresent()) {
            return Optional.empty();
        }
        if (facts.controller() instanceof Controller.Unknown(String why)) {
            return Optional.of(why);
        }
        if (facts.candidates() instanceof OutageFacts.Candidates.Unknown(String why)) {
            return Optional.of(why);
        }
        return facts.storage().classified().unfenced().stream().map(ClassifiedVolume::volume)
                .flatMap(volume -> volume.unknown().map(why -> volume.subject() + ": " + why).stream()).findFirst();
    }
}
