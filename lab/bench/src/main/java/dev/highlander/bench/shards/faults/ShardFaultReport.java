package dev.highlander.bench.shards.faults;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** What came of it. */
public record ShardFaultReport(List<Row> rows) {
    private static final int SHOWN = 20;

    /** Copies the list. */
    public ShardFaultReport {
        rows = List.copyOf(rows);
    }

    /**
     * One fault.
     *
     * @param settled how long until every key had its owner and none was changing hands
     * @param effects what the receiver let happen
     * @param again how many of them had happened before, on the same version of the object
     * @param refused what came too late and was refused for its epoch
     * @param longest the longest time from a change to its effect
     * @param violations of the promises, in words
     */
    public record Row(ShardFault fault, Duration settled, long effects, long again, long refused, Duration longest,
            List<String> violations) {
        /** Copies the list. */
        public Row {
            violations = List.copyOf(violations);
        }
    }

    /** Whether nothing was worked on by two at once, and nothing was forgotten. */
    public boolean isClean() {
        return rows.stream().allMatch(row -> row.violations.isEmpty());
    }

    /** For people. */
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
                ? "No key was worked on by two at once, and none was forgotten."
                : "A promise was BROKEN.");
        return text.append(System.lineSeparator()).toString();
    }

    /** For programs. */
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
        try {
            return json.writerWithDefaultPrettyPrinter().writeValueAsString(root);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a tree of our own that can't be written", e);
        }
    }
}
