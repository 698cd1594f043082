package dev.highlander.bench.shards;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.bench.cluster.ClusterReport;
import java.util.List;
import java.util.Locale;

/**
 * What a run came to.
 *
 * @param figures of our own parts
 * @param placements how keys lie, by each algorithm
 * @param workers among how many they were placed
 * @param many among how many a worker was looked up
 */
public record ShardsReport(ClusterReport figures, List<PlacementTrial.Row> placements, int workers, int many) {
    /** Copies the list. */
    public ShardsReport {
        placements = List.copyOf(placements);
    }

    /** For people. */
    public String table() {
        StringBuilder text = new StringBuilder(figures.table());
        if (!placements.isEmpty()) {
            text.append(String.format(Locale.ROOT,
                    "%nKeys on %,d workers. The least that must move is %.2f %% when one joins and %.2f %% when one goes. Look-ups among %,d.%n%n",
                    workers, 100.0 / (workers + 1), 100.0 / workers, many));
            text.append(String.format(Locale.ROOT, "%-20s %12s %10s %10s %11s %12s%n", "", "peak/mean", "joins",
                    "goes", "look-up", "to begin"));
            for (PlacementTrial.Row row : placements) {
                text.append(String.format(Locale.ROOT, "%-20s %12.3f %8.2f %% %8.2f %% %8.1f ns %9.0f µs%n",
                        row.algorithm().label(), row.peakToMean(), 100 * row.joined(), 100 * row.gone(),
                        row.lookUpNanos(), row.buildMicros()));
            }
        }
        return text.toString();
    }

    /** For programs. */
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
