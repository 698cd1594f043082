package dev.highlander.bench.cluster;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.bench.api.Aim;
import dev.highlander.bench.api.Machine;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A benchmark's results as a list of named values.
 *
 * @param began the start time
 * @param machine the machine on which it ran
 * @param setting a sentence that describes the setup, for the table
 * @param options the settings, for the JSON
 * @param rows the results, in the order of measurement
 */
public record ClusterReport(Instant began, Machine machine, String setting,
        Map<String, Integer> options, List<Row> rows) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public ClusterReport {
        options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
        rows = List.copyOf(rows);
    }

    /**
     * One measured value.
     *
     * @param id its stable identifier in the JSON
     * @param what its label in the table
     * @param value the value
     * @param unit its unit; empty for ratios
     * @param aim its target, if any
     */
    public record Row(String id, String what, double value, String unit, Optional<Aim> aim) {
        /** A row without a target. */
        public static Row of(String id, String what, double value, String unit) {
            return new Row(id, what, value, unit, Optional.empty());
        }

        /** Returns a copy with a minimum as its target. */
        public Row atLeast(double bound) {
            return new Row(id, what, value, unit, Optional.of(new Aim(what, value, bound, true, unit)));
        }

        /** Returns a copy with a maximum as its target. */
        public Row atMost(double bound) {
            return new Row(id, what, value, unit, Optional.of(new Aim(what, value, bound, false, unit)));
        }
    }

    /** Formats the report as a text table. */
    public String table() {
        StringBuilder text = new StringBuilder();
        text.append(String.format(Locale.ROOT, "%d processors%s, %.0f GiB, %s, load %.1f before the run%n",
                machine.processors(), machine.model().isEmpty() ? "" : " (" + machine.model() + ")",
                machine.memory() / (double) (1 << 30), machine.java(), machine.load()));
        text.append(setting).append("\n\n");
        for (Row row : rows) {
            text.append(String.format(Locale.ROOT, "%-62s %10s %-7s%s%n", row.what, number(row.value), row.unit.strip(),
                    row.aim.map(aim -> " aim %s %s, %s".formatted(aim.atLeast() ? "≥" : "≤", number(aim.bound()),
                            aim.reached() ? "reached" : "MISSED")).orElse("")));
        }
        return text.toString();
    }

    /** Formats the report as JSON. */
    public String json() {
        return tree().toPrettyString();
    }

    /** The JSON as a tree, to which callers can add fields. */
    public ObjectNode tree() {
        ObjectNode root = JSON.createObjectNode();
        root.put("began", began.toString());
        machine.describe(root.putObject("machine"));
        ObjectNode how = root.putObject("options");
        options.forEach(how::put);
        ArrayNode figures = root.putArray("figures");
        for (Row row : rows) {
            ObjectNode figure = figures.addObject().put("id", row.id).put("what", row.what).put("value", row.value)
                    .put("unit", row.unit.strip());
            row.aim.ifPresent(aim -> figure.putObject("aim").put("bound", aim.bound()).put("atLeast", aim.atLeast())
                    .put("reached", aim.reached()));
        }
        return root;
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value < 100 ? "%,.2f" : "%,.0f", value);
    }
}
