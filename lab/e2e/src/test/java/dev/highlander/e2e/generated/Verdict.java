package dev.highlander.e2e.generated;

import dev.highlander.e2e.generated.Heartbeats.Overlap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Judges the records of a case, with no I/O.
 *
 * @param violations what fails the case: an overlap, a lost write, a new version that started twice, or a step that failed or did not settle
 * @param findings what is only reported: an outage above its {@link OutageLimit}, which a busy machine can cause, and the known limits of a rollback
 */
record Verdict(List<String> violations, List<String> findings) {
    static Verdict of(Case testCase, List<Outcome> outcomes, Heartbeats heartbeats, List<Integer> lostWrites) {
        Verdict verdict = new Verdict(new ArrayList<>(), new ArrayList<>());
        verdict.checkOverlaps(outcomes, heartbeats);
        if (!lostWrites.isEmpty()) {
            verdict.violations.add("lost writes: %s that were acknowledged, from number %s to %s"
                    .formatted(lostWrites.size(), lostWrites.getFirst(), lostWrites.getLast()));
        }
        for (int i = 0; i < outcomes.size(); i++) {
            verdict.checkStep(testCase, outcomes.subList(0, i + 1));
            verdict.checkStarts(outcomes.get(i), heartbeats,
                    i + 1 < outcomes.size() ? outcomes.get(i + 1).firstLine() : heartbeats.lines());
        }
        return new Verdict(List.copyOf(verdict.violations), List.copyOf(verdict.findings));
    }

    private void checkOverlaps(List<Outcome> outcomes, Heartbeats heartbeats) {
        List<Overlap> overlaps = heartbeats.overlaps();
        overlaps.stream().max(Comparator.comparingDouble(Overlap::seconds)).ifPresent(longest -> {
            Outcome during = outcomes.reversed().stream()
                    .filter(outcome -> outcome.firstLine() <= longest.second().firstLine()).findFirst().orElseThrow();
            violations.add(String.format(Locale.ROOT, "overlap: in %s, %s ran beside %s for %.1f s (the longest of %d)",
                    during.step(), longest.second().instance(), longest.first().instance(), longest.seconds(),
                    overlaps.size()));
        });
    }

    /** Checks the last of the outcomes. */
    private void checkStep(Case testCase, List<Outcome> outcomes) {
        Outcome outcome = outcomes.getLast();
        String step = outcome.step().toString();
        outcome.twin().problem().ifPresent(problem -> violations.add("twin: in " + step + ", " + problem));
        outcome.guarded().error()
                .ifPresent(error -> (isLeftoverProbe(testCase, outcomes, error) ? findings : violations)
                        .add("operation failed: in " + step + ", " + error));
        outcome.guarded().unsettled().ifPresent(missing -> {
            boolean knownLimit = testCase.mayStall(outcome.step()) || isLeftoverProbe(testCase, outcomes, missing);
            (knownLimit ? findings : violations).add("stalled: in " + step + ", " + missing);
        });
        if (outcome.guarded().problem().isEmpty() && outcome.twin().problem().isEmpty()) {
            OutageLimit.of(testCase, outcomes)
                    .filter(limit -> outcome.guarded().outage().compareTo(limit.duration()) > 0)
                    .ifPresent(limit -> findings.add("outage: in %s, %s is above the limit of %s%s".formatted(step,
                            Report.seconds(outcome.guarded().outage()), Report.seconds(limit.duration()),
                            limit.reasons().isEmpty() ? "" : " " + limit.reasons())));
        }
    }

    /** After an undo to an unguarded revision, an apply removes the original probes only with a controller's help, and never by Helm 3. */
    private static boolean isLeftoverProbe(Case testCase, List<Outcome> outcomes, String problem) {
        return (!testCase.hasController() || testCase.tool() == Tool.HELM_3)
                && (problem.contains("more than 1 handler type") || problem.startsWith(Workload.LEFTOVER_PROBE))
                && outcomes.stream().map(Outcome::step)
                        .anyMatch(step -> step.operation() == Operation.ROLLOUT_UNDO && !step.revision().guarded());
    }

    private void checkStarts(Outcome outcome, Heartbeats heartbeats, int endLine) {
        Operation operation = outcome.step().operation();
        long starts = heartbeats.startedBetween(outcome.firstLine(), endLine).stream()
                .filter(instance -> instance.isMain()
                        && instance.revision().equals(outcome.step().revision().fromInside()))
                .count();
        if ((operation == Operation.UPGRADE || operation == Operation.REPLACE) && starts > 1) {
            violations.add("restarted: in " + outcome.step() + ", the new version started " + starts + " times");
        }
    }
}
