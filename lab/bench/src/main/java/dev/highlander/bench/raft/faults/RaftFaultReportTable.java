package dev.highlander.bench.raft.faults;

import static dev.highlander.bench.internal.TextReport.faultRemark;
import static dev.highlander.bench.internal.TextReport.millis;

import dev.highlander.bench.internal.TextReport;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Formats a {@link RaftFaultReport} as a text table. */
public final class RaftFaultReportTable {
    private final TextReport text;

    private RaftFaultReportTable(TextReport text) {
        this.text = text;
    }

    /** Returns the table, ending with a line break. */
    public static String of(RaftFaultReport report) {
        RaftFaultReportTable table = new RaftFaultReportTable(new TextReport(report.machine()));
        table.head(report);
        table.cells("", "", "", "", "", "no write", "accepted", "no", "owner", "");
        table.cells("fault", "runs", "operations", "unknown", "violations", "p50 ms", "max ms", "p50 ms", "max ms", "");
        report.rows().forEach(table::row);
        table.remarks(report);
        return table.text.toString();
    }

    private void head(RaftFaultReport report) {
        Set<String> isolations = new LinkedHashSet<>();
        report.rows().stream().map(RaftFaultRow::isolation).filter(name -> !name.isEmpty()).forEach(isolations::add);
        text.line("Nodes in processes of their own%s, election time-outs %s to %s ms, seed %s."
                .formatted(isolations.isEmpty() ? "" : ", " + String.join("; ", isolations),
                        report.options().election().toMillis(), 2 * report.options().election().toMillis(),
                        report.options().seed()));
        text.line("violations (must be 0): of linearizability, one leader per term, one owner, or durability.");
        text.line("");
    }

    private void row(RaftFaultRow row) {
        String remark = faultRemark(row.faults(), row.notRun());
        if (row.runs().isEmpty()) {
            cells(row.fault().title(), "0", "", "", "", "", "", "", "", remark);
            return;
        }
        cells(row.fault().title(), String.format(Locale.ROOT, "%,d", row.runs().size()),
                String.format(Locale.ROOT, "%,d", row.operations()),
                String.format(Locale.ROOT, "%,d", row.unknown()), String.format(Locale.ROOT, "%,d", row.violations()),
                millis(row.withoutWrites(0.5)),
                millis(row.withoutWrites(1)), millis(row.withoutOwner(0.5)), millis(row.withoutOwner(1)), remark);
    }

    private void remarks(RaftFaultReport report) {
        text.line("");
        for (RaftFaultRow row : report.rows()) {
            row.how().ifPresent(how -> text.line(row.fault().id() + ": " + how));
        }
        List<String> violations = new ArrayList<>();
        report.rows().forEach(row -> row.runs().forEach(run -> run.violations()
                .forEach(violation -> violations.add(row.fault().id() + ": " + violation))));
        text.faultFooter(violations, report.isClean(), report.isComplete(), report.elapsed());
    }

    private void cells(String... cells) {
        text.line(String.format(Locale.ROOT, "%-36s %5s %11s %8s %11s %9s %9s %9s %9s%s", (Object[]) cells)
                .stripTrailing());
    }
}
