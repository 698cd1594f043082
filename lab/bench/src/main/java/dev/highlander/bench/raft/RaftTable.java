package dev.highlander.bench.raft;

import static dev.highlander.bench.internal.TextReport.tenths;
import static dev.highlander.bench.internal.TextReport.whole;

import dev.highlander.bench.api.Aim;
import dev.highlander.bench.internal.TextReport;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats a {@link RaftReport} as text tables. */
public final class RaftTable {
    private final TextReport text;

    private RaftTable(TextReport text) {
        this.text = text;
    }

    /** Returns the tables, ending with a line break. */
    public static String of(RaftReport report) {
        RaftTable table = new RaftTable(new TextReport(report.machine()));
        table.head(report);
        if (!report.failOvers().isEmpty()) {
            table.failOvers(report);
        }
        if (!report.transfers().isEmpty()) {
            table.transfers(report);
        }
        if (!report.idles().isEmpty()) {
            table.idles(report);
        }
        if (!report.writes().isEmpty()) {
            table.writes(report);
        }
        table.foot(report);
        return table.text.toString();
    }

    private void head(RaftReport report) {
        text.line("%s nodes, each in its own process, share this machine over loopback; seed %s."
                .formatted(RaftBenchOptions.NODES, report.options().seed()));
        text.line("");
    }

    private void failOvers(RaftReport report) {
        text.line(
                "From kill -9 of the leader to the first write accepted by the next, in milliseconds; memory, mutual TLS");
        text.line(
                "stages (medians): until the first candidate, until a leader was elected, until it accepted commands");
        text.line("%-36s %5s %7s %7s %7s   %9s %8s %9s %6s".formatted("what", "runs", "p50", "p99", "max", "detection",
                "election", "readiness", "terms+"));
        for (FailOverRow row : report.failOvers()) {
            text.line(String.format(Locale.ROOT, "%-36s %5d %7s %7s %7s   %9s %8s %9s %6d%s", row.title(),
                    row.runs().size(),
                    whole(row.gap(0.5)), whole(row.gap(0.99)), whole(row.gap(1)),
                    whole(row.part(FailOverRun::detection, 0.5)), whole(row.part(FailOverRun::election, 0.5)),
                    whole(row.part(FailOverRun::readiness, 0.5)), row.furtherTerms(), verdicts(row.aims())));
        }
        text.line("terms+: failovers that took more than one term");
        text.line("");
    }

    private void transfers(RaftReport report) {
        text.line(
                "Planned transfer: from the last write accepted by the old leader to the first by the next, in milliseconds");
        text.line("%5s %7s %7s %7s %7s".formatted("runs", "p50", "p99", "max", "failed"));
        for (TransferRow row : report.transfers()) {
            text.line(String.format(Locale.ROOT, "%5d %7s %7s %7s %7d%s", row.gaps().size(), tenths(row.gap(0.5)),
                    tenths(row.gap(0.99)),
                    tenths(row.gap(1)), row.failed(), verdicts(row.aims())));
        }
        text.line("failed: transfers that did not reach their target, and were retried");
        text.line("");
    }

    private void idles(RaftReport report) {
        text.line("An idle node, over %s s without writes; memory, mutual TLS"
                .formatted(report.options().idle().toSeconds()));
        text.line("%-10s %10s %13s %9s %8s  %s".formatted("node", "cpu % core", "resident MiB", "peak MiB", "threads",
                "after"));
        for (IdleRow row : report.idles()) {
            text.line(String.format(Locale.ROOT, "%-10s %10s %13.0f %9.0f %8d  %s%s", row.node(),
                    row.percent().map(percent -> String.format(Locale.ROOT, "%.2f", percent)).orElse("-"),
                    IdleRow.mebibytes(row.resident()),
                    IdleRow.mebibytes(row.peak()), row.threads(), row.after(), verdicts(row.aims())));
        }
        text.line("");
    }

    private void writes(RaftReport report) {
        text.line(String.format(Locale.ROOT,
                "Replicated writes of %d bytes, acknowledged by a quorum; %.0f s each, after an equal warm-up",
                report.options().valueBytes(), report.options().writing().toMillis() / 1e3));
        text.line(String.format(Locale.ROOT, "Cold rows come first on new processes; warm rows follow %,d more writes",
                report.options().warmUpWrites()));
        text.line("%-16s %-8s %-6s %-27s %7s %-5s %10s %9s %9s %9s %7s".formatted("what", "log", "link", "clients are",
                "clients",
                "state", "writes/s", "p50 ms", "p99 ms", "max ms", "failed"));
        for (WriteRow row : report.writes()) {
            text.line(String.format(Locale.ROOT, "%-16s %-8s %-6s %-27s %7d %-5s %,10.0f %9.2f %9.2f %9.1f %7d",
                    row.system(),
                    row.storage(),
                    row.tls() ? "TLS" : "plain", row.through(), row.clients(), row.state(), row.figures().perSecond(),
                    row.figures().p50() / 1e6, row.figures().p99() / 1e6, row.figures().max() / 1e6,
                    row.figures().failed()));
        }
        text.line("");
    }

    private void foot(RaftReport report) {
        report.settings().forEach(text::line);
        for (RaftReport.Missing missing : report.missing()) {
            text.line("%s: %s: %s".formatted(missing.what(), missing.failed() ? "FAILED" : "not run", missing.why()));
        }
        text.footer("Measured", report.elapsed());
    }

    private static String verdicts(List<Aim> aims) {
        return aims.stream().map(TextReport::verdict).collect(Collectors.joining(","));
    }
}
