package dev.highlander.bench.api;

import dev.highlander.bench.internal.TextReport;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Formats an API benchmark's report as a text table. */
public final class ReportTable {
    private static final double MEBI = 1 << 20;

    private final TextReport text;

    private ReportTable(TextReport text) {
        this.text = text;
    }

    /** Returns the table, ending with a line break. */
    public static String of(Report report) {
        ReportTable table = new ReportTable(new TextReport(report.machine()));
        table.head();
        table.row("", "server", "requests", "rate/s", "p50 ms", "p90 ms", "p99 ms", "max ms", "cpu µs", "");
        report.phases().forEach(phase -> table.phase(report, phase));
        table.text.line("");
        table.server(report.subject());
        table.server(report.peer());
        return table.text.toString();
    }

    private void head() {
        text.line(
                "Both servers and their clients share this machine. Clients run in a closed loop; figures are medians of the rounds.");
        text.line("cpu: the server's CPU time per request.");
        text.line("");
    }

    private void phase(Report report, PhaseResult result) {
        figures(result.phase().title(), report.subject().name(), result.subject());
        figures("", report.peer().name(), result.peer());
        Function<ToDoubleFunction<Figures>, String> ratio = figure -> "%.2f".formatted(result.ratio(figure));
        row("", "ratio", "", ratio.apply(Figures::rate), ratio.apply(Figures::p50), ratio.apply(Figures::p90),
                ratio.apply(Figures::p99), ratio.apply(Figures::max), ratio.apply(Figures::processorMicros),
                verdicts(report.yardstick().aims(result)));
    }

    private void figures(String title, String server, Figures figures) {
        row(title, server, "%,d".formatted(figures.count()),
                figures.rate() < 100 ? "%,.1f".formatted(figures.rate()) : "%,.0f".formatted(figures.rate()),
                "%.2f".formatted(figures.p50()), "%.2f".formatted(figures.p90()), "%.2f".formatted(figures.p99()),
                "%.1f".formatted(figures.max()), "%,.0f".formatted(figures.processorMicros()), "");
    }

    private static String verdicts(List<Aim> aims) {
        StringBuilder verdicts = new StringBuilder();
        for (Aim aim : aims) {
            verdicts.append(verdicts.isEmpty() ? "  " : ", ").append("%s %s %.2f %s".formatted(aim.what(),
                    aim.atLeast() ? "≥" : "≤", aim.bound(), aim.reached() ? "reached" : "MISSED"));
        }
        return verdicts.toString();
    }

    private void server(ServerFacts facts) {
        if (facts.startUp().isEmpty() && facts.residentAfter().isEmpty()) {
            return;
        }
        text.line("%-6s ready after %s; resident %s when ready, %s after the run".formatted(facts.name(),
                facts.startUp().map(time -> "%.2f s".formatted(time.toNanos() / 1e9)).orElse("?"),
                mebibytes(facts.residentBefore().stream().boxed().findFirst()),
                mebibytes(facts.residentAfter().stream().boxed().findFirst())));
        for (Aim aim : facts.aims()) {
            text.line("       %s %.2f%s: aim %.1f%s, %s".formatted(aim.what(), aim.found(), aim.unit(), aim.bound(),
                    aim.unit(),
                    aim.reached() ? "reached" : "MISSED"));
        }
    }

    private static String mebibytes(Optional<Long> bytes) {
        return bytes.map(b -> "%.0f MiB".formatted(b / MEBI)).orElse("?");
    }

    private void row(String... cells) {
        text.line(String.format(Locale.ROOT, "%-26s %-6s %9s %9s %8s %8s %8s %8s %8s%s", (Object[]) cells));
    }
}
