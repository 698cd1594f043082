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
 * What a run came to.
 *
 * @param began when, by the wall clock
 * @param machine where
 * @param setting how, in a sentence
 * @param options how, for programs
 * @param rows what was found, in the order of measuring
 */
public record ClusterReport(Instant began, Machine machine, String setting,
        Map<String, Integer> options, List<Row> rows) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Copies the rows. */
    public ClusterReport {
        options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
        rows = List.copyOf(rows);
    }

    /**
     * One figure.
     *
     * @param id for programs
     * @param what for people
     * @param value what was found
     * @param unit of the value; empty for ratios
     * @param aim what is wanted; empty where nothing is
     */
    public record Row(String id, String what, double value, String unit, Optional<Aim> aim) {
        /** A figure without an aim. */
        public static Row of(String id, String what, double value, String unit) {
            return new Row(id, what, value, unit, Optional.empty());
        }

        /** The same with an aim. */
        public Row atLeast(double bound) {
            return new Row(id, what, value, unit, Optional.of(new Aim(what, value, bound, true, unit)));
        }

        /** The same with an aim. */
        public Row atMost(double bound) {
            return new Row(id, what, value, unit, Optional.of(new Aim(what, value, bound, false, unit)));
        }
    }

    /** For people. */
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

    /** For programs. */
    public String json() {
        return tree().toPrettyString();
    }

    /** The same as a tree, for who has more to say. */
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
