package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.controller.Rollout;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** The options with which a command waits until its orders have taken effect. It polls, so it outlasts a change of controllers. */
final class WaitOptions {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration PERIOD = Duration.ofMillis(250);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);

    @Option(names = "--wait", description = "Wait until that has taken effect. A failure shows its cause and the program's last lines.")
    boolean wait;

    @Option(names = "--timeout", paramLabel = "TIME", description = "With --wait, fail after this time, such as 90s. The order stays in force. Default: 10m.")
    @Nullable
    String timeout;

    private final List<Awaited> awaited = new ArrayList<>();

    private record Awaited(String name, Map<String, String> query, OrderProgress progress) {}

    /** Checks the options, and notes the state of a workload, or of each copy, before its order is sent. */
    void beforeOrder(ConsoleClient console, String order, String name, Map<String, String> query)
            throws IOException, InterruptedException {
        Duration _ = limit();
        if (!wait) {
            return;
        }
        JsonNode rollout = console.get("api/rollout/" + name, query);
        for (JsonNode copy : rollout.path("copies")) {
            beforeOrder(console, order, copy.asText(), Map.of("kind", "process"));
        }
        if (!rollout.has("copies")) {
            awaited.add(
                    new Awaited(name, query, new OrderProgress(order, JSON.treeToValue(rollout, Rollout.class))));
        }
    }

    /** Waits for all workloads at once, and returns the exit code. */
    int await(ConsoleClient console, LongSupplier nanos, PrintWriter out, PrintWriter err) {
        long start = nanos.getAsLong();
        boolean failed = false;
        try {
            while (!awaited.isEmpty() && Duration.ofNanos(nanos.getAsLong() - start).compareTo(limit()) < 0) {
                out.flush();
                Thread.sleep(PERIOD);
                for (Awaited workload : List.copyOf(awaited)) {
                    try {
                        if (workload.progress.observe(read(console, workload.name, workload.query),
                                Duration.ofNanos(nanos.getAsLong() - start))) {
                            awaited.remove(workload);
                            failed |= workload.progress.hasFailed();
                            printResult(workload, out, err);
                        }
                    } catch (IOException | UserError | ConsoleException e) {
                        workload.progress.unknown(String.valueOf(e.getMessage()));
                    }
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        awaited.forEach(workload -> err
                .println("highlander: gave up waiting for " + workload.name + ": " + workload.progress.obstacle()));
        return failed || !awaited.isEmpty() ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private static void printResult(Awaited workload, PrintWriter out, PrintWriter err) {
        if (workload.progress.hasFailed()) {
            err.println("highlander: " + workload.name + " has failed: " + workload.progress.message());
            workload.progress.output().forEach(line -> err.println("  " + line));
        } else {
            out.println(workload.name + " " + workload.progress.message());
        }
    }

    private Duration limit() {
        return limit(wait, timeout);
    }

    /** Checks the values of {@code --wait} and {@code --timeout}, and returns the timeout. */
    static Duration limit(boolean wait, @Nullable String timeout) {
        if (timeout == null) {
            return DEFAULT_TIMEOUT;
        }
        if (!wait) {
            throw new UserError("--timeout " + timeout + " has no effect without --wait; add that");
        }
        return Spans.parse(timeout).filter(Duration::isPositive).orElseThrow(
                () -> new UserError("--timeout: found `" + timeout + "`, expected a duration such as `90s` or `1h`"));
    }

    private static Rollout read(ConsoleClient console, String name, Map<String, String> query)
            throws IOException, InterruptedException {
        return JSON.treeToValue(console.get("api/rollout/" + name, query), Rollout.class);
    }
}
