package dev.highlander.app.operate;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.app.cli.UserError;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Follows logs that a console serves from memory. A line is its second and its text. */
class FollowersTest implements ConsoleClient.Connection {
    private static final Instant START = Instant.parse("2027-03-01T12:00:00Z");

    private final StringWriter out = new StringWriter();
    private final ConsoleClient console = new ConsoleClient(() -> this);
    /** By the id of an archived log, or as "current" and "previous". */
    private final Map<String, List<String>> logs = new TreeMap<>();
    private List<String> unreachable = List.of();
    private int now;

    @Test
    void aRestartedContainerIsReadToItsEnd() throws Exception {
        PodFollower follower = podFollower(Map.of());
        logs.put("current", List.of("1 first"));
        follower.poll(Instant.MAX);
        logs.putAll(Map.of("previous", List.of("1 first", "2 crash"), "current", List.of("3 second")));
        follower.poll(Instant.MAX);
        logs.putAll(Map.of("previous", List.of("3 second", "4 crash"), "current", List.of()));
        follower.poll(Instant.MAX);
        follower.poll(Instant.MAX);

        assertThat(out.toString().lines()).containsExactly("first", "crash", "second", "crash");
    }

    @Test
    void withATailOfZeroOnlyNewLinesArePrinted() throws Exception {
        PodFollower follower = podFollower(Map.of("tail", "0"));
        logs.put("current", List.of("1 old"));
        follower.poll(Instant.MAX);
        logs.put("current", List.of("1 old", "2 new", "3 newer"));
        follower.poll(Instant.MAX);

        assertThat(out.toString().lines()).containsExactly("new", "newer");
    }

    @Test
    void overlappingAttemptsAndAServerThatReturnsLoseNoLine() throws Exception {
        StringWriter err = new StringWriter();
        ArchiveFollower follower = new ArchiveFollower(console, "job", Map.of(), this::newTail, new PrintWriter(err));
        now = 5;
        follower.poll();
        logs.putAll(Map.of("a", List.of("1 old", "9 a"), "b", List.of("7 b"), "c", List.of("8 c")));
        unreachable = List.of("c");
        for (now = 10; now < 100; now += 5) {
            follower.poll();
        }
        unreachable = List.of();
        follower.poll();

        assertThat(out.toString().lines()).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(err.toString()).hasLineCount(1);
    }

    @Override
    public ConsoleClient.Response send(String path, Map<String, String> query, Optional<String> order)
            throws IOException {
        Instant since = Instant.parse(query.getOrDefault("since", query.getOrDefault("sinceTime", START.toString())));
        String body;
        if (path.startsWith("api/archived-logs/")) {
            var listed = logs.keySet().stream().filter(id -> !unreachable.contains(id) && !lines(id, since).isEmpty())
                    .map(id -> Map.of("id", id)).toList();
            body = new JsonMapper().writeValueAsString(Map.of("data",
                    Map.of("now", START.plusSeconds(now).toString(), "problems", unreachable, "logs", listed)));
        } else {
            List<String> lines = lines(
                    query.getOrDefault("id", "true".equals(query.get("previous")) ? "previous" : "current"), since);
            int from = query.containsKey("tail") ? lines.size() - Integer.parseInt(query.get("tail")) : 0;
            body = String.join("", lines.subList(from, lines.size()));
        }
        return new ConsoleClient.Response(HttpHeaders.of(Map.of("X-Highlander-Pod", List.of("pod")), (_, _) -> true),
                new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public UserError unreachable(IOException failure) {
        return new UserError(failure.toString());
    }

    @Override
    public void close() {}

    private List<String> lines(String id, Instant since) {
        List<String> lines = new ArrayList<>();
        for (String line : logs.getOrDefault(id, List.of())) {
            String[] parts = line.split(" ", 2);
            Instant time = START.plusSeconds(Integer.parseInt(parts[0]));
            if (!time.isBefore(since)) {
                lines.add(time + " " + parts[1] + "\n");
            }
        }
        return lines;
    }

    private PodFollower podFollower(Map<String, String> first) {
        return new PodFollower(console, "worker", first, Map.of(), newTail(), _ -> {});
    }

    private LogTail newTail() {
        return new LogTail(new LinePrinter(new PrintWriter(out)), false, LogTail.Unfinished.PRINTED);
    }
}
