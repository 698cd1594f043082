package dev.highlander.app.operate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.cli.UserError;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ConnectException;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class StopBlockersTest {
    private static final Reply UNREACHABLE = new Reply(0, "");
    private static final Reply NO_DATABASE = new Reply(409, "{\"error\": \"the database is down\"}");
    private static final Reply BLOCKED = new Reply(200, "{\"data\": [\"server two is down\", \"so is three\"]}");
    private static final Reply CLEAR = new Reply(200, "{\"data\": []}");

    private final Queue<Reply> replies = new ArrayDeque<>();
    private final StopBlockers blockers = new StopBlockers(new ConsoleClient(ScriptedConsole::new));
    private final StringWriter err = new StringWriter();
    private Duration elapsed = Duration.ZERO;

    private record Reply(int status, String body) {}

    @Test
    void waitsThroughARestartAndAnOutageOfTheDatabase() throws IOException {
        assertThat(await(Duration.ofMinutes(10), UNREACHABLE, NO_DATABASE, CLEAR)).isTrue();
        assertThat(err.toString().lines()).containsExactly("waiting: no console", "waiting: the database is down");
    }

    @Test
    void saysWhatIsMissingAfterTheTimeout() throws IOException {
        assertThat(await(Duration.ofMinutes(2), BLOCKED, BLOCKED)).isFalse();
        assertThat(err.toString())
                .contains("gave up waiting until a server may be stopped: server two is down; so is three");
    }

    @Test
    void allowsAStopOnlyIfTheConsoleSaysSo() throws Exception {
        replies.addAll(List.of(CLEAR, BLOCKED, new Reply(404, "{}")));

        assertThat(blockers.verdict()).isEqualTo("any one server may be stopped now");
        assertThat(blockers.verdict()).isEqualTo("do not stop a server now: server two is down; so is three");
        assertThat(blockers.verdict()).startsWith("do not stop").contains("only `highlander up` can tell");
    }

    private boolean await(Duration timeout, Reply... script) throws IOException {
        replies.addAll(List.of(script));
        return blockers.await(timeout, () -> elapsed.toNanos(), new PrintWriter(err, true));
    }

    /** Each request takes a minute. */
    private final class ScriptedConsole implements ConsoleClient.Connection {
        @Override
        public ConsoleClient.Response send(String path, Map<String, String> query, Optional<String> order)
                throws IOException {
            elapsed = elapsed.plusMinutes(1);
            Reply reply = replies.remove();
            if (reply.equals(UNREACHABLE)) {
                throw new ConnectException();
            }
            return ConsoleClient.Response.checked(path, reply.status, HttpHeaders.of(Map.of(), (_, _) -> true),
                    new ByteArrayInputStream(reply.body.getBytes(UTF_8)));
        }

        @Override
        public UserError unreachable(IOException failure) {
            return new UserError("no console");
        }

        @Override
        public void close() {}
    }
}
