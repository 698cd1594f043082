package dev.highlander.bench.raft.faults;

import static dev.highlander.bench.internal.JsonReport.millis;
import static dev.highlander.bench.internal.JsonReport.put;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.bench.internal.JsonReport;

/** Formats a {@link RaftFaultReport} as JSON, with times in milliseconds. */
public final class RaftFaultReportJson {
    private RaftFaultReportJson() {}

    /** The report as a JSON object, indented. */
    public static String of(RaftFaultReport report) {
        ObjectNode root = JsonReport.beginFaults(report.began(), report.elapsed(), report.machine());
        root.putObject("options").put("runs", report.options().runs())
                .put("isolation", report.options().isolation().id())
                .put("electionMillis", report.options().election().toMillis())
                .put("seed", report.options().seed());
        root.put("clean", report.isClean()).put("complete", report.isComplete());
        ArrayNode rows = root.putArray("rows");
        report.rows().forEach(row -> row(rows.addObject(), row));
        return root.toPrettyString();
    }

    private static void row(ObjectNode node, RaftFaultRow row) {
        node.put("fault", row.fault().id());
        if (!row.isolation().isEmpty()) {
            node.put("isolation", row.isolation());
        }
        put(node, "notRun", row.notRun());
        if (row.runs().isEmpty()) {
            return;
        }
        node.put("operations", row.operations()).put("unknown", row.unknown());
        row.how().ifPresent(how -> node.put("how", how));
        ArrayNode broken = node.putArray("broken");
        row.faults().forEach(broken::add);
        ArrayNode runs = node.putArray("runs");
        for (RaftFaultRun run : row.runs()) {
            ObjectNode one = runs.addObject().put("operations", run.operations()).put("unknown", run.unknown())
                    .put("withoutWrites", millis(run.withoutWrites()))
                    .put("withoutOwner", millis(run.withoutOwner()))
                    .put("outcomeReached", run.reached()).put("goesOn", run.goesOn());
            ArrayNode violations = one.putArray("violations");
            run.violations().forEach(violation -> violations.addObject().put("promise", violation.promise().name())
                    .put("text", violation.text()));
        }
    }
}
