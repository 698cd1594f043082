package dev.highlander.bench.election.faults;

import dev.highlander.bench.election.witness.Checker;
import dev.highlander.bench.internal.ReportHeader;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Formats a {@link FaultReport} as a text table. */
public final class FaultReportTable {
    private final StringBuilder text = new StringBuilder();

    private FaultReportTable() {}

    /** Returns the table, ending with a line break. */
    public static String of(FaultReport report) {
        FaultReportTable table = new FaultReportTable();
        table.head(report);
        table.row("fault", "store", "runs", "effects", "double", "stale", "p50 ms", "p99 ms", "max ms", "changes", "");
        report.rows().forEach(table::row);
        table.remarks(report);
        return table.text.toString();
    }

    private void head(FaultReport report) {
        line(ReportHeader.of(report.machine()));
        line("TTL %d ms, a write (effect) every %d ms, %s, seed %d.".formatted(report.options().ttl().toMillis(),
                FaultOptions.EFFECT_EVERY.toMillis(), report.options().fenced()
                        ? "with fencing"
                        : "without fencing (leases only)",
                report.options().seed()));
        line("double: writes accepted from a replaced owner, must be 0; stale: rejected by the fence; ms: time without writes.");
        line("");
    }

    private void row(FaultRow row) {
        List<String> remarks = new ArrayList<>(row.faults());
        if (row.notRun() != null) {
            remarks.add("not run: " + row.notRun());
        }
        String remark = remarks.isEmpty() ? "" : "  " + String.join(", ", remarks);
        if (row.runs().isEmpty()) {
            row(row.fault().title(), row.store(), "0", "", "", "", "", "", "", "", remark);
            return;
        }
        Checker.Tally tally = row.tally();
        row(row.fault().title(), row.store(), "%,d".formatted(row.runs().size()), "%,d".formatted(tally.effects()),
                "%,d".formatted(tally.doubles()), "%,d".formatted(tally.stale()), gap(row, 0.5), gap(row, 0.99),
                gap(row, 1),
                "%,d".formatted(tally.changes()),
                remark);
    }

    private static String gap(FaultRow row, double part) {
        return row.gap(part).map(gap -> "%,.0f".formatted(gap.toNanos() / 1e6)).orElse("-");
    }

    private void remarks(FaultReport report) {
        line("");
        Set<String> remarks = new LinkedHashSet<>();
        for (FaultRow row : report.rows()) {
            row.how().ifPresent(how -> remarks.add(row.fault().title() + ", " + row.store() + ": " + how));
        }
        remarks.forEach(this::line);
        List<String> violations = new ArrayList<>();
        report.rows().forEach(row -> row.runs().forEach(run -> run.violations()
                .forEach(violation -> violations.add(row.fault().id() + ", " + row.store() + ": " + violation))));
        violations.stream().limit(20).forEach(this::line);
        if (violations.size() > 20) {
            line("… and %,d more violations".formatted(violations.size() - 20));
        }
        line("%s in %d min %d s.".formatted(verdict(report), report.elapsed().toMinutes(),
                report.elapsed().toSecondsPart()));
    }

    private static String verdict(FaultReport report) {
        return !report.isClean()
                ? "A guarantee was VIOLATED"
                : report.isComplete()
                        ? "Every guarantee held"
                        : "Every guarantee held, with some faults not run,";
    }

    private void row(String... cells) {
        text.append(String.format(Locale.ROOT, "%-32s %-20s %5s %9s %7s %6s %8s %8s %8s %8s%s%n", (Object[]) cells));
    }

    private void line(String line) {
        text.append(line).append(System.lineSeparator());
    }
}
