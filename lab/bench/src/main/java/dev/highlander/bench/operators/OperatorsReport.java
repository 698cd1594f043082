package dev.highlander.bench.operators;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.bench.api.Machine;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * The results of the operators benchmark.
 *
 * @param began the start time
 * @param machine the machine on which it ran
 * @param setting a sentence that describes the setup
 * @param rows the results, in the order of measurement
 */
public record OperatorsReport(Instant began, Machine machine, String setting, List<Row> rows) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final double MILLIS = 1000;

    public OperatorsReport {
        rows = List.copyOf(rows);
    }

    /**
     * The results for one arrangement during one event.
     *
     * @param arrangement how the replicas divide the work
     * @param event the event, such as a killed replica
     * @param perSecond reconciliations per second
     * @param waits how long updates waited to be reconciled
     * @param doubles how often two replicas reconciled the same object concurrently
     */
    public record Row(Arrangement arrangement, String event, double perSecond, Witness.Waits waits, int doubles) {}

    /** Formats the report as a text table. */
    public String table() {
        StringBuilder text = new StringBuilder();
        text.append(String.format(Locale.ROOT, "%d processors, %s, load %.1f before the run%n", machine.processors(),
                machine.java(), machine.load()));
        text.append(setting).append("\n\n");
        text.append(String.format(Locale.ROOT, "%-18s %-24s %8s %11s %12s %10s %10s%n", "replicas", "event", "done/s",
                "median wait", "longest wait", "pending", "overlaps"));
        for (Row row : rows) {
            text.append(String.format(Locale.ROOT, "%-18s %-24s %8.0f %9.2f s %10.2f s %10d %10d%n",
                    row.arrangement().text(), row.event(), row.perSecond(), row.waits().median() / MILLIS,
                    row.waits().longest() / MILLIS, row.waits().unanswered(), row.doubles()));
        }
        return text.toString();
    }

    /** Formats the report as JSON, with waits in milliseconds. */
    public String json() {
        ObjectNode root = JSON.createObjectNode().put("began", began.toString()).put("setting", setting);
        machine.describe(root.putObject("machine"));
        ArrayNode figures = root.putArray("figures");
        for (Row row : rows) {
            figures.addObject().put("replicas", row.arrangement().name().toLowerCase(Locale.ROOT))
                    .put("event", row.event()).put("perSecond", row.perSecond()).put("changes", row.waits().changes())
                    .put("medianWait", row.waits().median()).put("longestWait", row.waits().longest())
                    .put("unanswered", row.waits().unanswered()).put("doubles", row.doubles());
        }
        return root.toPrettyString();
    }
}
