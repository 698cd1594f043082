package dev.highlander.bench.election.faults;

import static dev.highlander.bench.internal.JsonReport.millis;
import static dev.highlander.bench.internal.JsonReport.put;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.bench.election.witness.Checker;
import dev.highlander.bench.internal.JsonReport;

/** Formats a {@link FaultReport} as JSON, with times in milliseconds. */
public final class FaultReportJson {
    private FaultReportJson() {}

    /** The report as a JSON object, indented. */
    public static String of(FaultReport report) {
        ObjectNode root = JsonReport.beginFaults(report.began(), report.elapsed(), report.machine());
        root.putObject("options").put("runs", report.options().runs())
                .put("ttlMillis", report.options().ttl().toMillis())
                .put("effectEveryMillis", FaultOptions.EFFECT_EVERY.toMillis()).put("fenced", report.options().fenced())
                .put("seed", report.options().seed());
        root.put("clean", report.isClean()).put("complete", report.isComplete());
        ArrayNode rows = root.putArray("rows");
        report.rows().forEach(row -> row(rows.addObject(), row));
        return root.toPrettyString();
    }

    private static void row(ObjectNode node, FaultRow row) {
        node.put("fault", row.fault().id()).put("store", row.store());
        put(node, "notRun", row.notRun());
        if (row.runs().isEmpty()) {
            return;
        }
        Checker.Tally tally = row.tally();
        node.put("runs", row.runs().size()).put("effects", tally.effects()).put("doubleEffects", tally.doubles())
                .put("staleRefused", tally.stale()).put("epochRegressions", tally.regressions())
                .put("changesOfOwner", tally.changes()).put("outcomeMissed", row.misses());
        row.how().ifPresent(how -> node.put("how", how));
        row.gap(0.5).ifPresent(gap -> node.put("gapP50", millis(gap)));
        row.gap(0.99).ifPresent(gap -> node.put("gapP99", millis(gap)));
        row.gap(1).ifPresent(gap -> node.put("gapMax", millis(gap)));
        ArrayNode gaps = node.putArray("gaps");
        row.gaps().forEach(gap -> gaps.add(millis(gap)));
        ArrayNode broken = node.putArray("broken");
        row.faults().forEach(broken::add);
        ArrayNode violations = node.putArray("violations");
        row.runs().forEach(run -> run.violations().forEach(violations::add));
    }
}
