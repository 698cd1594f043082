package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.controller.Rollout;
import dev.highlander.workloads.controller.RolloutWait;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** The options with which a command waits until its orders have taken effect. It polls, so it outlasts a change of controllers. */
final class WaitOptions {
    private static final JsonMapper JSON = new JsonMapper();

    @Option(names = "--wait", description = "Wait until that has taken effect. A failure shows its cause and the program's last lines.")
    boolean wait;

    @Option(names = "--timeout", paramLabel = "TIME", description = "With --wait, fail after this time, such as 90s. The order stays in force. Default: 10m.")
    @Nullable
    String timeout;

    private final RolloutWait awaited = new RolloutWait();

    /** Checks the options, and notes the state of a workload, or of each copy, before its order is sent. */
    void beforeOrder(ConsoleClient console, String order, String name, Map<String, String> query)
            throws IOException, InterruptedException {
        Duration _ = limit();
        if (!wait) {
            return;
        }
        JsonNode rollout;
        try {
            rollout = console.get("api/rollout/" + name, query);
        } catch (ConsoleException e) {
            // The role that this query lacks would not do for the order either.
            throw new ConsoleException(e.code(),
                    String.valueOf(e.getMessage()).replace("needs the role read", "needs the role operate"));
        }
        for (JsonNode copy : rollout.path("copies")) {
            beforeOrder(console, order, copy.asText(), Map.of("kind", "process"));
        }
        if (!rollout.has("copies")) {
            awaited.add(name, order, JSON.treeToValue(rollout, Rollout.class), () -> read(console, name, query));
        }
    }

    /** Waits for all workloads at once, and returns the exit code. */
    int await(LongSupplier nanos, PrintWriter out, PrintWriter err) {
        out.flush();
        boolean succeeded = awaited.await(limit(), nanos, line -> {
            out.println(line);
            out.flush();
        }, err::println);
        return succeeded ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private Duration limit() {
        return limit(wait, timeout);
    }

    /** Checks the values of {@code --wait} and {@code --timeout}, and returns the timeout. */
    static Duration limit(boolean wait, @Nullable String timeout) {
        if (timeout == null) {
            return RolloutWait.DEFAULT_TIMEOUT;
        }
        if (!wait) {
            throw new UserError("--timeout " + timeout + " has no effect without --wait; add that");
        }
        return Spans.parse(timeout).filter(Duration::isPositive).orElseThrow(
                () -> new UserError("--timeout: found `" + timeout + "`, expected a duration such as `90s` or `1h`"));
    }

    private static Rollout read(ConsoleClient console, String name, Map<String, String> query)
            throws IOException, InterruptedException {
        try {
            return JSON.treeToValue(console.get("api/rollout/" + name, query), Rollout.class);
        } catch (UserError | ConsoleException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
