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
        Function<ToDoubleFunction<Figures>, String> ratio = figure -> String.format(Locale.ROOT, "%.2f",
                result.ratio(figure));
        row("", "ratio", "", ratio.apply(Figures::rate), ratio.apply(Figures::p50), ratio.apply(Figures::p90),
                ratio.apply(Figures::p99), ratio.apply(Figures::max), ratio.apply(Figures::processorMicros),
                verdicts(report.yardstick().aims(result)));
    }

    private void figures(String title, String server, Figures figures) {
        row(title, server, String.format(Locale.ROOT, "%,d", figures.count()),
                figures.rate() < 100
                        ? String.format(Locale.ROOT, "%,.1f", figures.rate())
                        : String.format(Locale.ROOT, "%,.0f", figures.rate()),
                String.format(Locale.ROOT, "%.2f", figures.p50()), String.format(Locale.ROOT, "%.2f", figures.p90()),
                String.format(Locale.ROOT, "%.2f", figures.p99()),
                String.format(Locale.ROOT, "%.1f", figures.max()),
                String.format(Locale.ROOT, "%,.0f", figures.processorMicros()), "");
    }

    private static String verdicts(List<Aim> aims) {
        StringBuilder verdicts = new StringBuilder();
        for (Aim aim : aims) {
            verdicts.append(verdicts.isEmpty() ? "  " : ", ")
                    .append(String.format(Locale.ROOT, "%s %s %.2f %s", aim.what(),
                            aim.atLeast() ? "≥" : "≤", aim.bound(), aim.reached() ? "reached" : "MISSED"));
        }
        return verdicts.toString();
    }

    private void server(ServerFacts facts) {
        if (facts.startUp().isEmpty() && facts.residentAfter().isEmpty()) {
            return;
        }
        text.line("%-6s ready after %s; resident %s when ready, %s after the run".formatted(facts.name(),
                facts.startUp().map(time -> String.format(Locale.ROOT, "%.2f s", time.toNanos() / 1e9)).orElse("?"),
                mebibytes(facts.residentBefore().stream().boxed().findFirst()),
                mebibytes(facts.residentAfter().stream().boxed().findFirst())));
        for (Aim aim : facts.aims()) {
            text.line(String.format(Locale.ROOT, "       %s %.2f%s: aim %.1f%s, %s", aim.what(), aim.found(),
                    aim.unit(), aim.bound(),
                    aim.unit(),
                    aim.reached() ? "reached" : "MISSED"));
        }
    }

    private static String mebibytes(Optional<Long> bytes) {
        return bytes.map(b -> String.format(Locale.ROOT, "%.0f MiB", b / MEBI)).orElse("?");
    }

    private void row(String... cells) {
        text.line(String.format(Locale.ROOT, "%-26s %-6s %9s %9s %8s %8s %8s %8s %8s%s", (Object[]) cells));
    }
}
