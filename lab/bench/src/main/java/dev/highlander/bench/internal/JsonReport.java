package dev.highlander.bench.internal;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.bench.api.Machine;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Renders what the benchmarks' JSON reports have in common. */
public final class JsonReport {
    private JsonReport() {}

    /** Starts a report with its time and its machine. */
    public static ObjectNode begin(Instant began, Duration elapsed, Machine machine) {
        ObjectNode root = JsonNodeFactory.instance.objectNode().put("began", began.toString())
                .put("elapsedMillis", elapsed.toMillis());
        machine.describe(root.putObject("machine"));
        return root;
    }

    /** The same for a fault suite, whose format has no file system. */
    public static ObjectNode beginFaults(Instant began, Duration elapsed, Machine machine) {
        ObjectNode root = begin(began, elapsed, machine);
        root.withObject("/machine").remove("fileSystem");
        return root;
    }

    /** Leaves out a missing figure. */
    public static void put(ObjectNode node, String name, Optional<Double> value) {
        value.ifPresent(found -> node.put(name, found));
    }

    /** Leaves out a missing text. */
    public static void put(ObjectNode node, String name, @Nullable String value) {
        if (value != null) {
            node.put(name, value);
        }
    }

    public static double millis(Duration duration) {
        return duration.toNanos() / 1e6;
    }
}
