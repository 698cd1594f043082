package dev.highlander.bench.election.faults;

import static dev.highlander.bench.internal.TextReport.faultRemark;
import static dev.highlander.bench.internal.TextReport.millis;

import dev.highlander.bench.election.witness.Checker;
import dev.highlander.bench.internal.TextReport;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Formats a {@link FaultReport} as a text table. */
public final class FaultReportTable {
    private final TextReport text;

    private FaultReportTable(TextReport text) {
        this.text = text;
    }

    /** Returns the table, ending with a line break. */
    public static String of(FaultReport report) {
        FaultReportTable table = new FaultReportTable(new TextReport(report.machine()));
        table.head(report);
        table.row("fault", "store", "runs", "effects", "double", "stale", "p50 ms", "p99 ms", "max ms", "changes", "");
        report.rows().forEach(table::row);
        table.remarks(report);
        return table.text.toString();
    }

    private void head(FaultReport report) {
        text.line("TTL %s ms, a write (effect) every %s ms, %s, seed %s.".formatted(report.options().ttl().toMillis(),
                FaultOptions.EFFECT_EVERY.toMillis(), report.options().fenced()
                        ? "with fencing"
                        : "without fencing (leases only)",
                report.options().seed()));
        text.line(
                "double: writes accepted from a replaced owner, must be 0; stale: rejected by the fence; ms: time without writes.");
        text.line("");
    }

    private void row(FaultRow row) {
        String remark = faultRemark(row.faults(), row.notRun());
        if (row.runs().isEmpty()) {
            row(row.fault().title(), row.store(), "0", "", "", "", "", "", "", "", remark);
            return;
        }
        Checker.Tally tally = row.tally();
        row(row.fault().title(), row.store(), String.format(Locale.ROOT, "%,d", row.runs().size()),
                String.format(Locale.ROOT, "%,d", tally.effects()),
                String.format(Locale.ROOT, "%,d", tally.doubles()), String.format(Locale.ROOT, "%,d", tally.stale()),
                millis(row.gap(0.5)),
                millis(row.gap(0.99)),
                millis(row.gap(1)),
                String.format(Locale.ROOT, "%,d", tally.changes()),
                remark);
    }

    private void remarks(FaultReport report) {
        text.line("");
        Set<String> remarks = new LinkedHashSet<>();
        for (FaultRow row : report.rows()) {
            row.how().ifPresent(how -> remarks.add(row.fault().title() + ", " + row.store() + ": " + how));
        }
        remarks.forEach(text::line);
        List<String> violations = new ArrayList<>();
        report.rows().forEach(row -> row.runs().forEach(run -> run.violations()
                .forEach(violation -> violations.add(row.fault().id() + ", " + row.store() + ": " + violation))));
        text.faultFooter(violations, report.isClean(), report.isComplete(), report.elapsed());
    }

    private void row(String... cells) {
        text.line(String.format(Locale.ROOT, "%-32s %-20s %5s %9s %7s %6s %8s %8s %8s %8s%s", (Object[]) cells));
    }
}
