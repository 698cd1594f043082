package dev.highlander.bench.shards;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.bench.cluster.ClusterReport;
import java.util.List;
import java.util.Locale;

/**
 * The results of the shard benchmark.
 *
 * @param figures the measurements of Highlander's manager and workers
 * @param placements the results of each placement algorithm
 * @param workers the number of workers for balance and movement
 * @param many the number of workers for lookup time
 */
public record ShardsReport(ClusterReport figures, List<PlacementTrial.Row> placements, int workers, int many) {
    public ShardsReport {
        placements = List.copyOf(placements);
    }

    /** Formats the report as text tables. */
    public String table() {
        StringBuilder text = new StringBuilder(figures.table());
        if (!placements.isEmpty()) {
            text.append(String.format(Locale.ROOT,
                    "%nKeys on %,d workers. Ideally %.2f %% move when one joins and %.2f %% when one leaves. Look-ups use %,d workers.%n%n",
                    workers, 100.0 / (workers + 1), 100.0 / workers, many));
            text.append(String.format(Locale.ROOT, "%-20s %12s %10s %10s %11s %12s%n", "", "peak/mean", "joins",
                    "leaves", "look-up", "build"));
            for (PlacementTrial.Row row : placements) {
                text.append(String.format(Locale.ROOT, "%-20s %12.3f %8.2f %% %8.2f %% %8.1f ns %9.0f µs%n",
                        row.algorithm().label(), row.peakToMean(), 100 * row.joined(), 100 * row.gone(),
                        row.lookUpNanos(), row.buildMicros()));
            }
        }
        return text.toString();
    }

    /** Formats the report as JSON. */
    public String json() {
        ObjectNode root = figures.tree();
        ArrayNode rows = root.putArray("placements");
        for (PlacementTrial.Row row : placements) {
            rows.addObject().put("algorithm", row.algorithm().label()).put("workers", workers)
                    .put("peakToMean", row.peakToMean()).put("movedWhenOneJoins", row.joined())
                    .put("movedWhenOneGoes", row.gone()).put("lookUpWorkers", many)
                    .put("lookUpNanos", row.lookUpNanos()).put("beginMicros", row.buildMicros());
        }
        return root.toPrettyString();
    }
}
