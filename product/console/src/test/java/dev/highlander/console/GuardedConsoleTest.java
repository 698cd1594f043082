package dev.highlander.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.console.access.Access;
import dev.highlander.console.access.Role;
import dev.highlander.console.access.TokenFile;
import dev.highlander.console.metrics.HighlanderMetrics;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A console that wants to know who comes, and what it lets them do to workloads. */
class GuardedConsoleTest {
    private static final String READS = "reads-0123456789abcdef";
    private static final String OPERATES = "operates-0123456789abcdef";

    private final SampleSource source = new SampleSource(SampleSource.NOW);
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Console console;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        Access access = Access.by(List.of(
                TokenFile.open(Role.READ, Files.writeString(folder.resolve("read"), READS)),
                TokenFile.open(Role.OPERATE, Files.writeString(folder.resolve("operate"), OPERATES))), Optional.empty(),
                false, null,
                InstantSource.fixed(SampleSource.NOW));
        console = Console.start(
                new ConsoleSettings("127.0.0.1", 0, Optional.empty(), "/metrics", access, Optional.empty()), source,
                source, source, new HighlanderMetrics(false), InstantSource.fixed(SampleSource.NOW));
    }

    @AfterEach
    void stop() {
        console.close();
        http.close();
    }

    private HttpResponse<String> send(String method, String path, String token, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest
                .newBuilder(URI.create("http://127.0.0.1:" + console.port() + path)).timeout(Duration.ofSeconds(20))
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(headers.length == 0 ? request.build() : request.headers(headers).build(),
                BodyHandlers.ofString());
    }

    private static String said(HttpResponse<String> answer) throws IOException {
        return new ObjectMapper().readTree(answer.body()).path("error").asText();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/healthz", "/health", "/readyz", "/", "/console.js", "/console.css"})
    void probesAndStaticFilesNeedNoToken(String path) throws Exception {
        assertThat(send("GET", path, "").statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/status", "/api/status", "/api/workloads", "/api/pods", "/api/events-stream", "/metrics",
        "/debug/status", "/api/logs/heartbeat", "/api/servers", "/api/session", "/nothing"})
    void dataRoutesRequireAToken(String path) throws Exception {
        HttpResponse<String> answer = send("GET", path, "");
        assertThat(answer.statusCode()).isEqualTo(401);
        assertThat(answer.headers().firstValue("WWW-Authenticate")).contains("Bearer realm=\"highlander\"");
        assertThat(said(answer)).contains("requires a token");
        assertThat(said(send("GET", path, "nobody-0123456789abcdef"))).contains("not valid");
    }

    @Test
    void aReadTokenCannotSendCommands() throws Exception {
        assertThat(send("GET", "/status", READS).statusCode()).isEqualTo(200);
        assertThat(send("GET", "/metrics", READS).statusCode()).isEqualTo(200);
        for (String path : List.of("/api/step-down", "/api/servers/one/drain", "/api/workloads/heartbeat/suspend")) {
            HttpResponse<String> answer = send("POST", path, READS, "X-Highlander-Intent",
                    path.substring(path.lastIndexOf('/') + 1));
            assertThat(answer.statusCode()).isEqualTo(403);
            assertThat(said(answer)).isEqualTo("this needs the role operate; yours is read");
        }
        assertThat(source.successors).isEmpty();
        assertThat(source.orders).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/api/pause", "/api/unpause", "/api/workloads/heartbeat/pause",
        "/api/workloads/heartbeat/unpause"})
    void aPauseNeedsTheOperatorsTokenAndTheIntent(String path) throws Exception {
        String intent = path.substring(path.lastIndexOf('/') + 1);
        assertThat(send("POST", path, "", "X-Highlander-Intent", intent).statusCode()).isEqualTo(401);
        assertThat(send("POST", path, READS, "X-Highlander-Intent", intent).statusCode()).isEqualTo(403);
        assertThat(send("POST", path, OPERATES).statusCode()).isEqualTo(403);
        assertThat(send("GET", path, OPERATES).statusCode()).isEqualTo(404);
        assertThat(send("GET", "/status", READS).body()).doesNotContain("tenantPause", "pausedWorkloads");
        assertThat(send("POST", path, OPERATES, "X-Highlander-Intent", intent).statusCode()).isEqualTo(200);
    }

    @Test
    void anOperateTokenCanSendWorkloadCommands() throws Exception {
        for (String order : List.of("suspend", "resume", "restart", "run")) {
            HttpResponse<String> answer = send("POST", "/api/workloads/heartbeat/" + order, OPERATES,
                    "X-Highlander-Intent", order);
            assertThat(answer.body()).isEqualTo("{\"status\":\"success\",\"data\":{\"type\":\"process\","
                    + "\"namespace\":\"default\",\"name\":\"heartbeat\",\"message\":\"process default/heartbeat is told\"}}");
        }
        assertThat(source.orders).containsExactly("SUSPEND process default/heartbeat",
                "RESUME process default/heartbeat", "RESTART process default/heartbeat",
                "RUN process default/heartbeat");
        source.refusal = "it is suspended";
        HttpResponse<String> refused = send("POST", "/api/workloads/default/heartbeat/restart", OPERATES,
                "X-Highlander-Intent", "restart");
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(said(refused)).isEqualTo("it is suspended");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "POST | /api/workloads/nobody/suspend              | suspend | 404 | no workload is called nobody",
        "POST | /api/workloads/heartbeat/suspend           | resume  | 403 | expected the header X-Highlander-Intent: suspend",
        "POST | /api/workloads/heartbeat/suspend?kind=job  | suspend | 400 | kind: expected one of process, cronjob, service, persistent",
        "POST | /api/workloads/heartbeat/suspend?kind=cronjob | suspend | 404 | no such workload; there is process default/heartbeat",
        "PUT  | /api/workloads/heartbeat/suspend           | suspend | 405 | only POST is served here",
        "POST | /api/workloads/heartbeat/delete            | delete  | 405 | only GET and HEAD are served here",
        "GET  | /api/logs/heartbeat?tail=some              | x       | 400 | tail: expected a whole number from 0 to 10000000",
        "GET  | /api/logs/heartbeat?sinceTime=noon         | x       | 400 | sinceTime: expected a time such as 2026-03-14T12:00:00Z"})
    void anInvalidRequestIsRejected(String method, String path, String intent, int code, String message)
            throws Exception {
        HttpResponse<String> answer = send(method, path, OPERATES, "X-Highlander-Intent", intent);
        assertThat(answer.statusCode()).isEqualTo(code);
        assertThat(said(answer)).isEqualTo(message);
        assertThat(source.orders).isEmpty();
    }

    @Test
    void aLogIsSentAsTextWithThePodThatWroteIt() throws Exception {
        HttpResponse<String> answer = send("GET", "/api/logs/heartbeat?tail=2&timestamps=true&sinceSeconds=60", READS);
        assertThat(answer.body()).isEqualTo("one\ntwo\n");
        assertThat(answer.headers().firstValue("X-Highlander-Pod")).contains("heartbeat-pod");
        assertThat(source.orders).singleElement().asString().contains("tail=Optional[2], last=Optional[60]",
                "timestamps=true");
    }

    @Test
    void aTokenIsExchangedForAnHttpOnlySameSiteCookie() throws Exception {
        assertThat(send("POST", "/api/session", OPERATES).statusCode()).as("without the header").isEqualTo(403);
        HttpResponse<String> entered = send("POST", "/api/session", OPERATES, "X-Highlander-Intent", "session");
        assertThat(entered.body()).contains("\"role\":\"operate\"");
        String cookie = entered.headers().firstValue("Set-Cookie").orElseThrow();
        assertThat(cookie).contains("HttpOnly", "SameSite=Strict", "Path=/").doesNotContain(OPERATES);
        String shown = cookie.substring(0, cookie.indexOf(';'));
        assertThat(send("GET", "/api/workloads", "", "Cookie", shown).statusCode()).isEqualTo(200);
        assertThat(send("POST", "/api/workloads/heartbeat/suspend", "", "Cookie", shown).statusCode())
                .as("a form of another site can't send the header").isEqualTo(403);
        assertThat(send("POST", "/api/workloads/heartbeat/suspend", "", "Cookie", shown, "X-Highlander-Intent",
                "suspend").statusCode()).isEqualTo(200);
        assertThat(send("OPTIONS", "/api/workloads/heartbeat/suspend", "", "Origin", "https://evil.example",
                "Access-Control-Request-Method", "POST").headers().map()).doesNotContainKey(
                        "access-control-allow-origin");
        assertThat(send("DELETE", "/api/session", "", "Cookie", shown).headers().firstValue("Set-Cookie").orElse(""))
                .contains("Expires=Thu, 01 Jan 1970");
        assertThat(send("GET", "/api/workloads", "", "Cookie", shown).statusCode()).isEqualTo(401);
    }

    @Test
    void aTokenInOtherCapitalsIsRefusedAlsoOnTheSameConnection() throws Exception {
        for (int i = 0; i < 2; i++) {
            assertThat(send("GET", "/status", READS).statusCode()).isEqualTo(200);
            assertThat(send("GET", "/status", READS.toUpperCase(Locale.ROOT)).statusCode()).isEqualTo(401);
        }
    }

    @Test
    void listeningBeyondLoopbackWithoutAuthenticationIsRejected() {
        assertThatThrownBy(() -> Console.start(
                new ConsoleSettings("0.0.0.0", 0, Optional.empty(), "/metrics", Access.OWN_ACCOUNT, Optional.empty()),
                source, source, source, new HighlanderMetrics(false), InstantSource.system()))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("without authentication");
    }

    @Test
    void behindAProxyAnyHostNameWorksAndTheCookieIsSecure() throws Exception {
        try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), console.port())) {
            socket.getOutputStream().write(String.join("\r\n", "POST /api/session HTTP/1.0", "Host: jobs.example.test",
                    "X-Forwarded-Proto: https", "X-Highlander-Intent: session", "Authorization: Bearer " + READS, "",
                    "").getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8)).contains(" 200 ",
                    "SameSite=Strict", "; Secure");
        }
    }
}
