package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.workloads.base.objects.Timestamps;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Follows a host program in its servers' archives. It keeps a position for each attempt, so it misses none that is short, has ended or overlaps another. */
final class ArchiveFollower {
    /** How far the clock of a server may be behind the controller's. */
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(10);
    /** How long a line may take to reach the archive. */
    private static final Duration WRITE_DELAY = Duration.ofSeconds(3);
    /** A time that lists no log, for asking the controller's time. */
    private static final Instant FAR_FUTURE = Instant.parse("9999-01-01T00:00:00Z");

    private final ConsoleClient console;
    private final String workload;
    private final Map<String, String> query;
    private final Supplier<LogTail> newTail;
    private final PrintWriter err;
    private final Map<String, LogTail> tails = new HashMap<>();
    /** The controller's time at the first poll and at the last. */
    private @Nullable Instant start;
    private Instant polled = FAR_FUTURE;
    /** For each problem with a server, the time of the last poll before its output was first missed. */
    private final Map<String, Instant> problems = new HashMap<>();

    ArchiveFollower(ConsoleClient console, String workload, Map<String, String> query, Supplier<LogTail> newTail,
            PrintWriter err) {
        this.console = console;
        this.workload = workload;
        this.query = query;
        this.newTail = newTail;
        this.err = err;
    }

    /**
     * Prints the new lines that were written after the first poll.
     *
     * @return the time before which this prints no line; null if the controller has no archive to follow
     */
    @Nullable
    Instant poll() throws IOException, InterruptedException {
        Instant since = polled;
        JsonNode listing = list(since);
        if (!problemsOf(listing).containsAll(problems.keySet())) {
            since = Collections.min(problems.values()); // A server may be back.
            listing = list(since);
        }
        Instant now = Timestamps.parse(listing.path("now").asText()).orElse(null);
        if (now == null) {
            return null;
        }
        if (start == null) {
            start = now;
            since = now;
        }
        for (JsonNode log : listing.path("logs").valueStream().toList().reversed()) {
            if (!query.containsKey("pod") || query.get("pod").equals(log.path("pod").asText())) {
                print(log.path("server").asText(), log.path("id").asText(), start);
            }
        }
        problems.keySet().retainAll(problemsOf(listing));
        for (String problem : problemsOf(listing)) {
            if (problems.putIfAbsent(problem, since) == null) {
                err.println("highlander: " + problem);
                err.flush();
            }
        }
        polled = now;
        return hasFoundLog() ? start : Collections.max(List.of(start, now.minus(WRITE_DELAY)));
    }

    /** False while the program prints nothing, or if its server keeps its log only with its pod. */
    boolean hasFoundLog() {
        return !tails.isEmpty();
    }

    private JsonNode list(Instant since) throws IOException, InterruptedException {
        Map<String, String> request = new LinkedHashMap<>(query);
        request.put("since", since.minus(CLOCK_SKEW).toString());
        try {
            return console.get("api/archived-logs/" + workload, request);
        } catch (ConsoleException e) {
            if (e.code() != 404) {
                throw e;
            }
            return MissingNode.getInstance(); // An unknown name, which reading the pod reports.
        }
    }

    private static List<String> problemsOf(JsonNode listing) {
        return listing.path("problems").valueStream().map(JsonNode::asText).toList();
    }

    private void print(String server, String id, Instant first) throws IOException, InterruptedException {
        LogTail tail = tails.computeIfAbsent(id, _ -> newTail.get());
        if (tail.from().isEmpty()) {
            tail.startAt(first);
        }
        Map<String, String> request = new LinkedHashMap<>(query);
        request.putAll(Map.of("server", server, "id", id, "since", tail.from().orElseThrow()));
        tail.printNew(console.text("api/logs/" + workload, request).body());
    }
}
