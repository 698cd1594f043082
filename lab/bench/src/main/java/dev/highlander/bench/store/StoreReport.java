package dev.highlander.bench.store;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.bench.api.Machine;
import dev.highlander.bench.raft.RaftReport.Missing;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * The results of the store benchmark.
 *
 * @param began the start time
 * @param elapsed the total duration
 * @param machine the machine on which it ran
 * @param options the run's settings
 * @param rows the results
 * @param missing the stores that were skipped or failed
 */
public record StoreReport(Instant began, Duration elapsed, Machine machine, StoreBenchOptions options,
        List<StoreRow> rows,
        List<Missing> missing) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final double GIBI = 1 << 30;

    public StoreReport {
        rows = List.copyOf(rows);
        missing = List.copyOf(missing);
    }

    /** Whether a store or a write failed. Skipped stores do not count. */
    public boolean hasFailed() {
        return missing.stream().anyMatch(Missing::failed) || rows.stream().anyMatch(row -> row.figures().failed() > 0);
    }

    /** Formats the report as a text table, ending with a line break. */
    public String table() {
        StringBuilder text = new StringBuilder();
        text.append(
                String.format(Locale.ROOT, "%d processors%s, %.0f GiB, %s, %s, files on %s, load %.1f before the run%n",
                        machine.processors(),
                        machine.model().isEmpty() ? "" : " (" + machine.model() + ")", machine.memory() / GIBI,
                        machine.system(), machine.java(), machine.disk(), machine.load()));
        text.append(
                String.format(Locale.ROOT,
                        "Values of %d bytes, durable before they are acknowledged; %.1f s per row, after an equal warm-up%n%n",
                        options.valueBytes(), options.length().toMillis() / 1e3));
        text.append("%-8s %-30s %7s %10s %9s %9s %9s %7s%n".formatted("what", "store", "clients", "ops/s", "p50 ms",
                "p99 ms", "max ms", "failed"));
        for (String what : StoreExercise.kinds()) {
            for (StoreRow row : rows) {
                if (row.what().equals(what)) {
                    text.append(String.format(Locale.ROOT, "%-8s %-30s %7d %,10.0f %9.2f %9.2f %9.1f %7d%n", what,
                            row.store(),
                            row.clients(), row.figures().perSecond(), row.figures().p50() / 1e6,
                            row.figures().p99() / 1e6, row.figures().max() / 1e6, row.figures().failed()));
                }
            }
        }
        text.append(
                "%nwatch: from a write request until a watcher receives it; with PostgreSQL, through a second store instance%n"
                        .formatted());
        for (Missing each : missing) {
            text.append("%s: %s: %s%n".formatted(each.what(), each.failed() ? "FAILED" : "not run", each.why()));
        }
        return text.append("Measured in %s min %s s.%n".formatted(elapsed.toMinutes(), elapsed.toSecondsPart()))
                .toString();
    }

    /** Formats the report as JSON, with times in milliseconds. */
    public String json() {
        ObjectNode root = JSON.createObjectNode();
        root.put("began", began.toString()).put("elapsedMillis", elapsed.toMillis());
        machine.describe(root.putObject("machine"));
        root.put("valueBytes", options.valueBytes()).put("rowMillis", options.length().toMillis());
        ArrayNode all = root.putArray("rows");
        for (StoreRow row : rows) {
            all.addObject().put("store", row.store()).put("what", row.what()).put("clients", row.clients())
                    .put("count", row.figures().writes()).put("failed", row.figures().failed())
                    .put("perSecond", row.figures().perSecond()).put("p50", row.figures().p50() / 1e6)
                    .put("p99", row.figures().p99() / 1e6).put("max", row.figures().max() / 1e6);
        }
        ArrayNode not = root.putArray("missing");
        missing.forEach(each -> not.addObject().put("what", each.what()).put("why", each.why())
                .put("failed", each.failed()));
        return root.toPrettyString();
    }
}
