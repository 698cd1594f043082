package dev.highlander.bench.operators;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.bench.api.Machine;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * What a run came to.
 *
 * @param began when, by the wall clock
 * @param machine where
 * @param setting how, in a sentence
 * @param rows what was found, in the order of measuring
 */
public record OperatorsReport(Instant began, Machine machine, String setting, List<Row> rows) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final double MILLIS = 1000;

    /** Copies the rows. */
    public OperatorsReport {
        rows = List.copyOf(rows);
    }

    /**
     * What was seen while one thing happened.
     *
     * @param arrangement of the replicas
     * @param event what happened
     * @param perSecond objects that were reconciled
     * @param waits how long changes waited for that
     * @param doubles how often a replica wrote to an object to which another had written since it began
     */
    public record Row(Arrangement arrangement, String event, double perSecond, Witness.Waits waits, int doubles) {}

    /** For people. */
    public String table() {
        StringBuilder text = new StringBuilder();
        text.append(String.format(Locale.ROOT, "%d processors, %s, load %.1f before the run%n", machine.processors(),
                machine.java(), machine.load()));
        text.append(setting).append("\n\n");
        text.append(String.format(Locale.ROOT, "%-18s %-24s %8s %11s %12s %10s %10s%n", "replicas", "event", "done/s",
                "median wait", "longest wait", "unanswered", "by two"));
        for (Row row : rows) {
            text.append(String.format(Locale.ROOT, "%-18s %-24s %8.0f %9.2f s %10.2f s %10d %10d%n",
                    row.arrangement().text(), row.event(), row.perSecond(), row.waits().median() / MILLIS,
                    row.waits().longest() / MILLIS, row.waits().unanswered(), row.doubles()));
        }
        return text.toString();
    }

    /** For programs; waits in milliseconds. */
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
        try {
            return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(root);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a tree of our own that can't be written", e);
        }
    }
}
