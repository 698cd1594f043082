package dev.highlander.bench.raft.faults;

import dev.highlander.bench.internal.ReportHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Formats a {@link RaftFaultReport} as a text table. */
public final class RaftFaultReportTable {
    private static final int MOST_VIOLATIONS = 20;

    private final StringBuilder text = new StringBuilder();

    private RaftFaultReportTable() {}

    /** Returns the table, ending with a line break. */
    public static String of(RaftFaultReport report) {
        RaftFaultReportTable table = new RaftFaultReportTable();
        table.head(report);
        table.cells("", "", "", "", "", "no write", "accepted", "no", "owner", "");
        table.cells("fault", "runs", "operations", "unknown", "violations", "p50 ms", "max ms", "p50 ms", "max ms", "");
        report.rows().forEach(table::row);
        table.remarks(report);
        return table.text.toString();
    }

    private void head(RaftFaultReport report) {
        line(ReportHeader.of(report.machine()));
        Set<String> isolations = new LinkedHashSet<>();
        report.rows().stream().map(RaftFaultRow::isolation).filter(name -> !name.isEmpty()).forEach(isolations::add);
        line("Nodes in processes of their own%s, election time-outs %d to %d ms, seed %d."
                .formatted(isolations.isEmpty() ? "" : ", " + String.join("; ", isolations),
                        report.options().election().toMillis(), 2 * report.options().election().toMillis(),
                        report.options().seed()));
        line("violations (must be 0): of linearizability, one leader per term, one owner, or durability.");
        line("");
    }

    private void row(RaftFaultRow row) {
        List<String> remarks = new ArrayList<>(row.faults());
        if (row.notRun() != null) {
            remarks.add("not run: " + row.notRun());
        }
        String remark = remarks.isEmpty() ? "" : "  " + String.join(", ", remarks);
        if (row.runs().isEmpty()) {
            cells(row.fault().title(), "0", "", "", "", "", "", "", "", remark);
            return;
        }
        cells(row.fault().title(), "%,d".formatted(row.runs().size()), "%,d".formatted(row.operations()),
                "%,d".formatted(row.unknown()), "%,d".formatted(row.violations()), millis(row.withoutWrites(0.5)),
                millis(row.withoutWrites(1)), millis(row.withoutOwner(0.5)), millis(row.withoutOwner(1)), remark);
    }

    private static String millis(Optional<Duration> duration) {
        return duration.map(length -> "%,.0f".formatted(length.toNanos() / 1e6)).orElse("-");
    }

    private void remarks(RaftFaultReport report) {
        line("");
        for (RaftFaultRow row : report.rows()) {
            row.how().ifPresent(how -> line(row.fault().id() + ": " + how));
        }
        List<String> violations = new ArrayList<>();
        report.rows().forEach(row -> row.runs().forEach(run -> run.violations()
                .forEach(violation -> violations.add(row.fault().id() + ": " + violation))));
        violations.stream().limit(MOST_VIOLATIONS).forEach(this::line);
        if (violations.size() > MOST_VIOLATIONS) {
            line("… and %,d more violations".formatted(violations.size() - MOST_VIOLATIONS));
        }
        line("%s in %d min %d s.".formatted(verdict(report), report.elapsed().toMinutes(),
                report.elapsed().toSecondsPart()));
    }

    private static String verdict(RaftFaultReport report) {
        return !report.isClean()
                ? "A guarantee was VIOLATED"
                : report.isComplete()
                        ? "Every guarantee held"
                        : "Every guarantee held, with some faults not run,";
    }

    private void cells(String... cells) {
        text.append(String.format(Locale.ROOT, "%-36s %5s %11s %8s %11s %9s %9s %9s %9s%s", (Object[]) cells)
                .stripTrailing()).append(System.lineSeparator());
    }

    private void line(String line) {
        text.append(line).append(System.lineSeparator());
    }
}
