package dev.highlander.bench.shards.faults;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The results of the shard fault suite. */
public record ShardFaultReport(List<Row> rows) {
    private static final int SHOWN = 20;

    public ShardFaultReport {
        rows = List.copyOf(rows);
    }

    /**
     * The result of one fault.
     *
     * @param settled the time until every key had an owner and no move was in progress
     * @param effects the requests that the receiver accepted
     * @param again how many of them repeated an already processed version
     * @param refused the requests rejected for a stale epoch
     * @param longest the maximum time from an update to its processing
     * @param violations descriptions of the violated guarantees
     */
    public record Row(ShardFault fault, Duration settled, long effects, long again, long refused, Duration longest,
            List<String> violations) {
        public Row {
            violations = List.copyOf(violations);
        }
    }

    /** Whether no object was processed by two workers at once, and no update was missed. */
    public boolean isClean() {
        return rows.stream().allMatch(row -> row.violations.isEmpty());
    }

    /** Formats the report as a text table. */
    public String table() {
        StringBuilder text = new StringBuilder("%-40s %10s %9s %7s %9s %12s %11s%n".formatted("fault", "settled ms",
                "effects", "again", "refused", "longest ms", "violations"));
        for (Row row : rows) {
            text.append(String.format(Locale.ROOT, "%-40s %,10d %,9d %,7d %,9d %,12d %,11d%n", row.fault.title(),
                    row.settled.toMillis(), row.effects, row.again, row.refused, row.longest.toMillis(),
                    row.violations.size()));
        }
        text.append(System.lineSeparator());
        rows.stream().flatMap(row -> row.violations.stream().map(violation -> row.fault.id() + ": " + violation))
                .limit(SHOWN).forEach(line -> text.append(line).append(System.lineSeparator()));
        text.append(isClean()
                ? "No key was processed by two workers at once, and no change was missed."
                : "A guarantee was VIOLATED.");
        return text.append(System.lineSeparator()).toString();
    }

    /** Formats the report as JSON. */
    public String json() {
        ObjectMapper json = new ObjectMapper();
        ObjectNode root = json.createObjectNode().put("clean", isClean());
        ArrayNode all = root.putArray("rows");
        for (Row row : rows) {
            ArrayNode violations = all.addObject().put("fault", row.fault.id())
                    .put("settledMillis", row.settled.toMillis()).put("effects", row.effects).put("again", row.again)
                    .put("refused", row.refused).put("longestMillis", row.longest.toMillis()).putArray("violations");
            row.violations.forEach(violations::add);
        }
        return root.toPrettyString();
    }
}
