package dev.highlander.bench.failover;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.workloads.base.reasons.Durations;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The table, targets and timeline of a run. */
public final class FailoverReport {
    private static final String ROW = "%-22s %-19s %4s %6s %8s %15s %15s%s\n";
    private static final String READY_ROW = "%-22s %-19s %12s %12s\n";

    private final Measurements run;

    FailoverReport(Measurements run) {
        this.run = run;
    }

    /** Whether nothing that Highlander kept running ran twice, stopped without cause, or failed to start again. Speed does not count. */
    public boolean passed() {
        return Target.overlap(run).isZero()
                && run.trials.stream().filter(trial -> trial.subject().isOurs()).allMatch(Trial::asExpected)
                && run.redis.map(redis -> redis.serverChanges() == 1).orElse(true);
    }

    /** Formats the report as text. */
    public String text() {
        StringBuilder text = new StringBuilder(String.join("; ", run.notes));
        Target.median(run.loadAverages).ifPresent(load -> text.append(format("; load average %.1f, at most %.1f", load,
                run.loadAverages.stream().reduce(load, Math::max))));
        text.append("\n\n").append(readyTable())
                .append(format(ROW, "fault", "kept running by", "runs", "starts", "overlap", "gap", "takeover", ""))
                .append(format(ROW, "", "", "", "", "s", "median    max", "median    max", ""));
        text.append(table(run.trials));
        run.footprints.ifPresent(all -> text.append(format("\n%-24s %8s %10s\n", "idle", "RSS, MiB", "millicores"))
                .append(row("gate", all.gate())).append(row("watchdog", all.watchdog()))
                .append(row("Bash gate of 0.2.0", all.bashGate())));
        run.redis.ifPresent(redis -> text.append(format(
                "\nRedis, guarded by inject, its node cut off: %d of %d requests failed, within %.1f s; changes of server: %d\n",
                redis.failed(), redis.requests(), Target.seconds(redis.outage()), redis.serverChanges())));
        text.append(format("\n%-46s %12s %12s %6s\n", "target", "measured", "limit", "ratio"));
        for (Target target : Target.of(run)) {
            text.append(format("%-46s %8.2f %-3s %8.2f %-3s %6s  %s\n", target.name(), target.measured(), target.unit(),
                    target.limit(), target.unit(),
                    target.limit() > 0 ? format("%.2f", target.measured() / target.limit()) : "",
                    target.met() ? "met" : "MISSED"));
        }
        return text + "\nThe run of each row with the most overlap, or else the longest gap:\n" + timeline().text();
    }

    /** Formats every trial as JSON, with times in seconds since its fault. */
    public String json() {
        ObjectNode root = JsonNodeFactory.instance.objectNode().put("passed", passed());
        run.notes.forEach(root.putArray("notes")::add);
        ArrayNode targets = root.putArray("targets");
        Target.of(run)
                .forEach(target -> targets.addObject().put("name", target.name()).put("measured", target.measured())
                        .put("limit", target.limit()).put("unit", target.unit()).put("met", target.met()));
        run.redis.ifPresent(
                redis -> root.putObject("redis").put("requests", redis.requests()).put("failed", redis.failed())
                        .put("outage", Target.seconds(redis.outage())).put("serverChanges", redis.serverChanges()));
        ArrayNode trials = root.putArray("trials");
        for (Trial trial : run.trials) {
            ObjectNode node = trials.addObject().put("fault", trial.fault()).put("subject", trial.subject().title)
                    .put("program", trial.program()).put("asExpected", trial.asExpected())
                    .put("overlap", Target.seconds(trial.overlap())).put("gap", Target.seconds(trial.gap()));
            trial.takeover().ifPresent(takeover -> node.put("takeover", Target.seconds(takeover)));
            run.ready.after(trial, run.trials).ifPresent(ready -> node.put("ready", Target.seconds(ready)));
            trial.podStart().ifPresent(start -> node.put("podStart", Target.seconds(start)));
            ArrayNode instances = node.putArray("instances");
            trial.instances().forEach(instance -> instances.addObject().put("node", instance.node())
                    .put("first", Target.seconds(instance.first().minus(trial.at())))
                    .put("last", Target.seconds(instance.last().minus(trial.at()))));
        }
        return root.toPrettyString() + "\n";
    }

    /** The timeline as SVG. */
    public String svg() {
        return timeline().svg();
    }

    /** Summarizes one round in one line. */
    static String summary(List<Trial> trials) {
        return format("starts %d, overlap %.2f s, longest gap %.2f s%s", starts(trials), overlap(trials),
                trials.stream().mapToDouble(trial -> Target.seconds(trial.gap())).max().orElse(0), unexpected(trials));
    }

    /** The rows of some trials, without a header. */
    static String table(List<Trial> trials) {
        return rows(trials).stream().map(FailoverReport::row).collect(Collectors.joining());
    }

    /** The rows in which a pod has become ready. If one of their successors has not, there is no maximum. */
    private String readyTable() {
        StringBuilder table = new StringBuilder();
        for (List<Trial> trials : rows(run.trials)) {
            List<Double> seconds = trials.stream().flatMap(trial -> run.ready.after(trial, run.trials).stream())
                    .map(Target::seconds).toList();
            boolean all = seconds.size() == trials.stream()
                    .filter(trial -> trial.takeover().isPresent() || trial.expected() == Trial.Expected.RESTARTS)
                    .count();
            Target.median(seconds).ifPresent(median -> table.append(format(READY_ROW, trials.getFirst().fault(),
                    trials.getFirst().title(), readable(median),
                    all ? readable(seconds.stream().reduce(median, Math::max)) : "not seen")));
        }
        return table.isEmpty() ? "" : format(READY_ROW, "Ready again after", "", "median", "max") + table + "\n";
    }

    private static String readable(double seconds) {
        return Durations.readable(Duration.ofMillis(Math.round(seconds * 1000)));
    }

    private Timeline timeline() {
        return new Timeline(rows(run.trials).stream().filter(trials -> !trials.getFirst().fault().equals(Trial.BUSY))
                .map(trials -> trials.stream().max(Comparator.comparing(Trial::overlap).thenComparing(Trial::gap))
                        .orElseThrow())
                .toList());
    }

    /** The trials of each fault and subject, with those of one fault together. */
    private static List<List<Trial>> rows(List<Trial> trials) {
        return trials.stream()
                .collect(Collectors.groupingBy(Trial::fault, LinkedHashMap::new,
                        Collectors.groupingBy(Trial::title, LinkedHashMap::new, Collectors.toList())))
                .values().stream().flatMap(titles -> titles.values().stream()
                        .sorted(Comparator.comparing(row -> row.getFirst().subject())))
                .toList();
    }

    private static String row(List<Trial> trials) {
        return format(ROW, trials.getFirst().fault(), trials.getFirst().title(), trials.size(), starts(trials),
                format("%.2f", overlap(trials)), spread(trials.stream().map(Trial::gap).toList()),
                spread(trials.stream().flatMap(trial -> trial.takeover().stream()).toList()), unexpected(trials));
    }

    private static String row(String name, Footprint footprint) {
        return format("%-24s %8.2f %10.3f\n", name, footprint.mebibytes(), footprint.millicores());
    }

    private static String spread(Collection<Duration> durations) {
        List<Double> seconds = durations.stream().map(Target::seconds).toList();
        return Target.median(seconds)
                .map(median -> format("%6.2f %6.2f", median, seconds.stream().reduce(median, Math::max)))
                .orElse("-      -");
    }

    private static int starts(List<Trial> trials) {
        return trials.stream().mapToInt(trial -> trial.successors().size()).sum();
    }

    private static double overlap(List<Trial> trials) {
        return Target.seconds(trials.stream().map(Trial::overlap).reduce(Duration.ZERO, Duration::plus));
    }

    private static String unexpected(List<Trial> trials) {
        List<String> programs = trials.stream().filter(trial -> !trial.asExpected()).map(Trial::program).distinct()
                .toList();
        return programs.isEmpty() ? "" : "  UNEXPECTED: " + String.join(", ", programs);
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not on the class path
    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
