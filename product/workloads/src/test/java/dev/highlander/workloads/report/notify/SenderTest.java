package dev.highlander.workloads.report.notify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.resources.config.NotificationConfig.MessageFormat;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SenderTest {
    private static final Notice FAILED = Notice.of(NoticeType.RunFailed, "cronjob/shop/backup", 60,
            "<!channel> @everyone ``` [x](http://link)", "\033[31m<é😀&\n".repeat(5000) + "last line");

    @AutoClose
    private final LoopbackReceiver hook = new LoopbackReceiver();
    @AutoClose
    private final Sender sender = hook.sender(Duration.ofMinutes(1));

    SenderTest() throws Exception {}

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 200})
    void messagesAreEscapedAndFitEachReceiversLimit(int count) {
        sender.settings().receivers()
                .forEach(receiver -> assertThat(sender.send(receiver, Collections.nCopies(count, FAILED)))
                        .isEqualTo(Delivery.SUCCESS));

        JsonNode slack = hook.to("slack").getFirst().json().at("/blocks/0/text");
        assertThat(slack.path("type").asText()).isEqualTo("plain_text");
        assertThat(slack.path("text").asText()).hasSizeLessThanOrEqualTo(3000).contains("&lt;!channel&gt;", "last line")
                .doesNotContain("<", "[31m", "?");
        var discord = hook.to("discord").getFirst();
        assertThat(discord.uri()).endsWith("?key=secret&wait=true");
        assertThat(discord.json().at("/allowed_mentions/parse")).hasToString("[]");
        assertThat(discord.json().path("content").asText()).hasSizeLessThanOrEqualTo(2000)
                .matches("```[^`]+```\nhttp://console/workloads/cronjob/shop/backup id \\w+");
        var ntfy = hook.to("ntfy").getFirst();
        assertThat(ntfy.body().getBytes(UTF_8)).hasSizeLessThan(4096);
        assertThat(ntfy.body()).contains("1970-01-01T00:01:00Z").doesNotContain("http://link");
        assertThat(ntfy.headers().get("Title")).singleElement().asString().startsWith("[Highlander] ")
                .contains("backup", "failed").endsWith("(from one)");
        assertThat(ntfy.headers()).containsEntry("Authorization", List.of("Basic dXNlcjpzZWNyZXQ="));
        assertThat(hook.to("json").getFirst().json().path("events")).hasSize(count);
    }

    @ParameterizedTest
    @CsvSource({"json,500,RETRY,0", "slack,429,RETRY,90", "json,307,RETRY,0", "json,404,RETRY,0",
        "discord,404,REJECTED,0", "ntfy,400,REJECTED,0", "slack,401,REJECTED,0", "json,407,RETRY,0"})
    void anErrorNamesTheStatusButNotTheUrl(MessageFormat format, int code, Delivery.Status status, long delay) {
        hook.status = code;
        Delivery delivery = sender.send(receiver(format), List.of(FAILED));

        assertThat(delivery).returns(status, Delivery::status).returns(delay, Delivery::retryAfter);
        assertThat(delivery.error()).contains("HTTP " + code).doesNotContain("secret");
        assertThat(hook.requests).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"token, token:", "user:, user:", "us%40er:p%3A+w%C3%A9, us@er:p:+wé"})
    void theCredentialsOfAUrlAreSentWithAColon(String userInfo, String login) throws Exception {
        try (Sender proxied = hook.proxiedSender("http://" + userInfo + "@hook.test")) {
            assertThat(proxied.test(receiver(MessageFormat.json), Instant.EPOCH)).isEmpty();
        }
        assertThat(hook.requests.getFirst().headers()).containsEntry("Authorization",
                List.of("Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8))));
    }

    @Test
    void aHostNameMayHaveAnUnderscore() throws Exception {
        try (Sender proxied = hook.proxiedSender("http://user:secret@shop_hook_1.test:8080")) {
            assertThat(proxied.test(receiver(MessageFormat.json), Instant.EPOCH)).isEmpty();
        }
        assertThat(hook.requests.getFirst().uri()).isEqualTo("http://shop_hook_1.test:8080/json?key=secret");
        assertThat(hook.requests.getFirst().headers()).containsEntry("Host", List.of("shop_hook_1.test:8080"))
                .containsEntry("Authorization", List.of("Basic dXNlcjpzZWNyZXQ="));
    }

    @Test
    void someReceiversReportErrorsInTheBody() {
        assertThat(Delivery.of(MessageFormat.discord, 429, Optional.empty(), "{\"retry_after\": 64.5}").retryAfter())
                .isEqualTo(65);
        assertThat(Delivery.of(MessageFormat.ping, 200, Optional.empty(), "OK (not found)").status())
                .isEqualTo(Delivery.Status.RETRY);
    }

    @Test
    void aResponseThatNeverEndsTimesOut() throws Exception {
        hook.status = LoopbackReceiver.HANG;
        try (Sender impatient = hook.sender(Duration.ofMillis(300))) {
            assertThat(impatient.test(receiver(MessageFormat.json), Instant.EPOCH))
                    .contains("no response within 300ms");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "secret", "ftp://localhost/secret", "http://localhost/a secret", "http:///secret",
        "http://localhost:secret/", "http://localhost:99999/secret"})
    void anInvalidUrlIsNotQuoted(String url) {
        assertThat(Sender.check(receiver(MessageFormat.json), Map.of("json", url)).orElseThrow())
                .contains("the variable json").doesNotContain("secret");
    }

    @Test
    void aTitleNamesTheFirstJobsAndWhereTheyRan() {
        sender.send(receiver(MessageFormat.json), Stream.of("a", "b", "c", "d")
                .map(job -> Notice.of(NoticeType.RunFailed, "cronjob/default/" + job, 60, "", "").on("two")).toList());

        assertThat(hook.requests.getFirst().json().path("title").asText())
                .isEqualTo("[Highlander] 4 failed: a, b, c and 1 more on two");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:8080/", "https://localhost:8080/", "http://[0:0:0:0:0:0:0:1]:8080/"})
    void noFormatLinksToLoopback(String console) throws Exception {
        try (Sender local = hook.sender(Duration.ofMinutes(1), console)) {
            local.settings().receivers().forEach(receiver -> local.send(receiver, List.of(FAILED)));
        }
        assertThat(hook.requests).hasSize(5)
                .allSatisfy(request -> assertThat(request.body() + request.headers().keySet())
                        .doesNotContain(":8080", "/workloads/", "Console", "Click"));
    }

    @ParameterizedTest
    @CsvSource({"59,''", "600,DatabaseUnavailable Recovered"})
    void anOutageOfTheDatabaseIsReportedOnceIfItLastsAMinute(int seconds, String events) {
        AtomicLong now = new AtomicLong();
        ServerNotifier notifier = new ServerNotifier(Runnable::run, () -> Instant.ofEpochSecond(now.get()));
        while (now.incrementAndGet() < 1000) {
            notifier.tick(sender, now.get() <= seconds ? Optional.of("refused") : Optional.empty(), Map.of());
        }

        assertThat(hook.to("json").stream().flatMap(request -> request.json().findValuesAsText("type").stream())
                .collect(Collectors.joining(" "))).isEqualTo(events);
        assertThat(hook.to("ping")).isEmpty();
    }

    @Test
    void aServerReportsItsOwnShortageOnceAndThenItsEnd() {
        AtomicLong now = new AtomicLong();
        ServerNotifier notifier = new ServerNotifier(Runnable::run, () -> Instant.ofEpochSecond(now.get()));
        while (now.incrementAndGet() < 1000) {
            notifier.tick(sender, Optional.empty(),
                    now.get() < 300 ? Map.of(ServerProblem.LOW_DISK, "full") : Map.of());
        }

        assertThat(hook.to("json")).flatExtracting(request -> request.json().findValuesAsText("type"))
                .containsExactly("LowDisk", "Recovered");
    }

    private Receiver receiver(MessageFormat format) {
        return sender.settings().receivers().stream().filter(receiver -> receiver.format() == format).findFirst()
                .orElseThrow();
    }

}
