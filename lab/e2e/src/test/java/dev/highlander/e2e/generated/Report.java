package dev.highlander.e2e.generated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A case that has run, as text.
 *
 * @param writes how many were acknowledged
 * @param manifest the first version, as {@code inject} gets it
 * @param records where the records are, unless the verdict is clean
 */
record Report(Case testCase, List<Outcome> outcomes, int writes, Verdict verdict, String manifest, Path records) {
    private static final String ROW = "%-8s %-22s %-18s %-11s %-8s %6s %7s  %s%n";

    boolean failed() {
        return !verdict.violations().isEmpty();
    }

    /** The case and its verdict; after a failure, also the manifest. */
    String details() {
        return testCase.describe() + lines("step:       ", outcomes.stream().map(Report::line).toList())
                + lines("VIOLATION:  ", verdict.violations()) + lines("finding:    ", verdict.findings())
                + (failed() || !verdict.findings().isEmpty() ? "records:    " + records + "\n" : "")
                + (failed() ? "manifest, before inject:\n" + manifest.indent(2) : "");
    }

    static String line(Outcome outcome) {
        return "%s: outage %s, twin %s%s".formatted(outcome.step(), seconds(outcome.guarded().outage()),
                seconds(outcome.twin().outage()),
                outcome.step().operation() == Operation.NODE_CUT ? ", " + outcome.placement() : "");
    }

    /** A row for each case, and then every violation and finding. */
    static String summary(List<Report> reports) {
        return String.format(ROW, "seed", "kind", "tool", "controller", "standby", "steps", "writes", "verdict")
                + reports.stream().map(Report::row).collect(Collectors.joining())
                + reports.stream().map(report -> {
                    String seed = "seed " + report.testCase.seed();
                    return lines(seed + " VIOLATION ", report.verdict.violations())
                            + lines(seed + " finding ", report.verdict.findings());
                }).collect(Collectors.joining())
                + "cases: %s, failed: %s, findings: %s%n".formatted(reports.size(),
                        reports.stream().filter(Report::failed).count(),
                        reports.stream().mapToInt(report -> report.verdict.findings().size()).sum());
    }

    static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }

    private String row() {
        String kinds = Stream.concat(verdict.violations().stream(), verdict.findings().stream())
                .map(text -> text.substring(0, text.indexOf(':'))).distinct().collect(Collectors.joining(", "));
        return String.format(ROW, testCase.seed(), testCase.shape().kind(), testCase.tool(),
                testCase.hasController() ? "yes" : "no", testCase.shape().hasStandby() ? "yes" : "no",
                outcomes.size() + "/" + testCase.steps().size(), writes,
                (failed() ? "FAILED" : "passed") + (kinds.isEmpty() ? "" : ": " + kinds));
    }

    private static String lines(String prefix, List<String> texts) {
        return texts.stream().map(text -> prefix + text + "\n").collect(Collectors.joining());
    }
}
