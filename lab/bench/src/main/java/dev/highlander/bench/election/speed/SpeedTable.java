package dev.highlander.bench.election.speed;

import static dev.highlander.bench.internal.TextReport.tenths;
import static dev.highlander.bench.internal.TextReport.verdict;

import dev.highlander.bench.internal.TextReport;
import java.util.Locale;
import java.util.Optional;

/** Formats a {@link SpeedReport} as text tables. */
public final class SpeedTable {
    private final TextReport text;

    private SpeedTable(TextReport text) {
        this.text = text;
    }

    /** Returns the tables, ending with a line break. */
    public static String of(SpeedReport report) {
        SpeedTable table = new SpeedTable(new TextReport(report.machine()));
        table.head(report);
        if (!report.latencies().isEmpty()) {
            table.latencies(report);
        }
        if (!report.gaps().isEmpty()) {
            table.gaps(report);
        }
        if (!report.costs().isEmpty()) {
            table.costs(report);
        }
        table.foot(report);
        return table.text.toString();
    }

    private void head(SpeedReport report) {
        text.line(
                "The store, contenders and witness share this machine. TTL: %s ms for changes of owners, %s ms for held leases; seed %s."
                        .formatted(report.options().ttl().toMillis(), report.options().heldTtl().toMillis(),
                                report.options().seed()));
        text.line("");
    }

    private void latencies(SpeedReport report) {
        text.line("Latency of sequential requests by one client; medians of %s rounds, max of all"
                .formatted(report.options().rounds()));
        text.line("%-24s %-10s %10s %9s %9s %9s".formatted("store", "step", "steps", "p50 ms", "p99 ms", "max ms"));
        for (LatencyRow row : report.latencies()) {
            text.line(String.format(Locale.ROOT, "%-24s %-10s %,10d %9.3f %9.3f %9.2f", row.store(), row.step(),
                    row.count(), row.p50(),
                    row.p99(), row.max()));
        }
        text.line("");
    }

    private void gaps(SpeedReport report) {
        text.line("Changes of owners, a write (effect) every %s ms, in milliseconds"
                .formatted(SpeedOptions.EFFECT_EVERY.toMillis()));
        text.line(
                "to new: for a hand-over, from release to acquisition; otherwise from the fault to the new owner's first effect");
        text.line("Highlander's contenders first warm up the JIT with %s acquisitions of another lease".formatted(
                SpeedOptions.WARM_UP));
        text.line(
                "idle: from the old owner's last effect to the new one's first; double: effects of the old owner after that");
        text.line("%-24s %-20s %-16s %5s %9s %9s %9s %9s %9s %7s".formatted("what", "store", "by", "runs", "to new50",
                "to new99", "idle p50",
                "idle p99", "idle max", "double"));
        for (GapRow row : report.gaps()) {
            text.line(String.format(Locale.ROOT, "%-24s %-20s %-16s %5d %9s %9s %9s %9s %9s %7d%s", row.part().title(),
                    row.store(),
                    row.library(),
                    row.runs().size(), tenths(row.takeOver(0.5)), tenths(row.takeOver(0.99)), tenths(row.idle(0.5)),
                    tenths(row.idle(0.99)), tenths(row.idle(1)), row.doubles(), remarks(row)));
        }
        ratios(report);
        text.line("");
    }

    /** Prints each library's median takeover time as a multiple of Highlander's. */
    private void ratios(SpeedReport report) {
        for (GapRow peer : report.gaps()) {
            if (peer.ours()) {
                continue;
            }
            report.gaps().stream()
                    .filter(row -> row.ours() && row.part() == peer.part() && row.store().equals(peer.store()))
                    .findFirst().ifPresent(ours -> ratio(peer, ours).ifPresent(ratio -> text.line(
                            String.format(Locale.ROOT,
                                    "%s, %s: %s takes %.1f times as long as Highlander to reach a new owner (p50)",
                                    peer.part().title(),
                                    peer.store(), peer.library(), ratio))));
        }
    }

    static Optional<Double> ratio(GapRow peer, GapRow ours) {
        return peer.takeOver(0.5).flatMap(of -> ours.takeOver(0.5).filter(by -> by > 0).map(by -> of / by));
    }

    private static String remarks(GapRow row) {
        StringBuilder remarks = new StringBuilder();
        row.aim().ifPresent(aim -> remarks.append(verdict(aim)));
        if (row.missed() > 0) {
            remarks.append("  not taken over: ").append(row.missed());
        }
        if (row.note() != null) {
            remarks.append("  ").append(row.note());
        }
        return remarks.toString();
    }

    private void costs(SpeedReport report) {
        text.line(String.format(Locale.ROOT, "One process that holds leases; medians of %d rounds of %.0f s",
                report.options().rounds(),
                report.options().window().toMillis() / 1e3));
        text.line("batches: counted by the process; requests and operations: counted by the store");
        text.line(
                "%-24s %9s %9s %11s %10s %11s %13s %8s".formatted("store", "leases", "held", "cpu % core", "batches/s",
                        "requests/s",
                        "operations/s", "changes"));
        for (CostRow row : report.costs()) {
            text.line(String.format(Locale.ROOT, "%-24s %,9d %,9d %11.2f %10.1f %11s %13s %8d%s", row.store(),
                    row.wanted(), row.held(),
                    row.processor() * 100, row.batches(), tenths(row.requests()), tenths(row.operations()),
                    row.changes(),
                    row.aim().map(TextReport::verdict).orElse("")
                            + (row.note() == null ? "" : "  " + row.note())));
        }
        text.line("");
    }

    private void foot(SpeedReport report) {
        report.settings().forEach(text::line);
        for (Missing missing : report.missing()) {
            text.line(
                    "%s: %s: %s: %s".formatted(missing.store(), missing.what(), missing.failed() ? "FAILED" : "not run",
                            missing.why()));
        }
        text.footer("Measured", report.elapsed());
    }
}
