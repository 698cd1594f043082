package dev.highlander.controlplane.apiserver.differential;

import dev.highlander.controlplane.apiserver.differential.Step.Action;
import dev.highlander.controlplane.apiserver.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Replays recordings against our server, and counts how its responses differ. */
final class Comparison {
    private final ScenarioRunner ours;
    private final Map<Difference, Integer> counts = new EnumMap<>(Difference.class);
    private final List<Finding> findings = new ArrayList<>();
    private int seeds;
    private int schemas;

    /** A step whose outcomes differ. Each becomes a line of the report. */
    record Finding(long seed, int index, Difference difference, KnownDifference known, String step, Outcome real,
            Outcome ours) {}

    Comparison(Server server) throws IOException {
        this.ours = new ScenarioRunner(server, "ours");
    }

    /** Compares up to the step after which the servers hold different objects, and returns what differed. */
    List<Finding> replay(Recording recording) throws IOException {
        List<Step> steps = recording.steps();
        List<Outcome> outcomes = ours.run(Scenario.name(recording.seed()), steps);
        int before = findings.size();
        seeds++;
        for (int i = 0; i < Math.min(outcomes.size(), recording.outcomes().size()); i++) {
            Step step = steps.get(i);
            Outcome real = recording.outcomes().get(i);
            if (real.equals(Outcome.SKIPPED)) {
                continue;
            }
            schemas += step.action() == Action.DEFINE ? 1 : 0;
            Difference difference = Difference.between(real, outcomes.get(i));
            counts.merge(difference, 1, Integer::sum);
            if (difference != Difference.NONE) {
                findings.add(new Finding(recording.seed(), i, difference,
                        KnownDifference.of(step, difference, real, outcomes.get(i)), step.toString(), real,
                        outcomes.get(i)));
            }
            if (difference.diverges(step, real, outcomes.get(i))) {
                break;
            }
        }
        return List.copyOf(findings.subList(before, findings.size()));
    }

    long seeds() {
        return seeds;
    }

    long unexplained() {
        return findings.stream().filter(finding -> finding.known == KnownDifference.UNEXPLAINED).count();
    }

    /** The findings as lines of JSON. */
    List<String> report() {
        return findings.stream().map(finding -> Json.mapper().valueToTree(finding).toString()).toList();
    }

    long requests() {
        return counts.values().stream().mapToLong(Integer::longValue).sum();
    }

    String summary() {
        return seeds + " seeds, " + schemas + " schemas, " + requests() + " requests; by difference: " + counts
                + "; by cause: "
                + findings.stream().collect(Collectors.groupingBy(finding -> finding.known + "/" + finding.difference,
                        TreeMap::new, Collectors.counting()));
    }
}
