package dev.highlander.bench.internal.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The broken rules of one test, and counts that show how much it has exercised. */
final class Findings {
    enum Rule {
        SECOND_COPY, TOO_MANY_ATTEMPTS, LOST_TIME, RAN_BUT_REPORTED_MISSED, WRONG_HISTORY, STOP_WITHOUT_CAUSE,
        NOT_RECOVERED, WRONG_STATUS
    }

    record Violation(Rule rule, String message) {}

    private final List<Violation> violations = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    static Findings of(Evidence evidence) {
        Findings findings = new Findings();
        evidence.faults.forEach(fault -> findings.count("fault: " + fault.kind()));
        evidence.commands.forEach(command -> findings.count("command: " + command.kind()));
        for (Evidence.Program program : evidence.programs) {
            new CopyRules(evidence, program, findings).check();
            new RecoveryRules(evidence, program, findings).check();
            if (!program.isWorker()) {
                new RunRules(evidence, program, findings).check();
            }
        }
        return findings;
    }

    void violate(Rule rule, String message) {
        violations.add(new Violation(rule, message));
    }

    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    List<Violation> violations() {
        return List.copyOf(violations);
    }

    String summary() {
        StringBuilder text = new StringBuilder();
        counts.forEach((what, count) -> text.append(String.format(Locale.ROOT, "%5d  %s%n", count, what)));
        violations.forEach(violation -> text.append("%s: %s%n".formatted(violation.rule(), violation.message())));
        return text.append(violations.size()).append(" violations").toString();
    }
}
