package dev.highlander.workloads.report.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.NotificationConfig;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import dev.highlander.resources.schema.Spans;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Posts messages, or passes them to a {@link Mailer}. Only this class reads a receiver's URL, and none of its errors quotes one. Thread-safe. */
public final class Sender implements AutoCloseable {
    private static final int MAX_URL = SecretFile.MAX_BYTES;
    private static final int MAX_RESPONSE = 1024;
    /** RFC 5321, section 4.5.3.2.6: a server that is still scanning a mail will deliver it, so an earlier retry sends a copy. */
    private static final Duration MAIL_REPLY_TIMEOUT = Duration.ofMinutes(10);
    /** A test is not retried, and somebody waits for it. */
    private static final Duration TEST_MAIL_REPLY_TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern LOOPBACK_URL = Pattern
            .compile("https?://(localhost|127(\\.[0-9]+){3}|\\[[0:]+1?])([:/].*)?");

    private final HighlanderConfig config;
    private final String ownConsole;
    private final Supplier<String> server;
    private final Map<String, String> environment;
    private final Duration timeout;
    private final HttpClient http;
    private volatile NotificationConfig settings;

    /**
     * Creates a sender.
     *
     * @param ownConsole is linked to, unless the config has a {@code consoleUrl} or it is on loopback
     * @param server this server's name; empty outside {@code up}
     * @param timeout for a webhook's whole response, and for connecting to a mail server
     */
    public Sender(HighlanderConfig config, String ownConsole, Supplier<String> server, Map<String, String> environment,
            ProxySelector proxy,
            Duration timeout) {
        this.config = config;
        this.ownConsole = LOOPBACK_URL.matcher(ownConsole).matches() ? "" : ownConsole;
        this.server = server;
        this.settings = config.notifications();
        this.environment = environment;
        this.timeout = timeout;
        this.http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER).proxy(proxy).sslContext(MachineTrust.context(environment))
                .build();
    }

    /** Why a receiver's URL or files cannot be used, if it cannot. Sends nothing. */
    public static Optional<String> check(Receiver receiver, Map<String, String> environment) {
        try {
            if (receiver.mail().isPresent()) {
                new Mailer(receiver.mail().get(), environment).checkFiles();
            } else {
                var _ = url(receiver, environment);
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Sends a test message once, and returns the error if it fails. */
    public Optional<String> test(Receiver receiver, Instant now) {
        Notice notice = Notice.of(NoticeType.Test, "", now.getEpochSecond(), "receiver " + receiver.name() + " works",
                "");
        return Optional.of(send(receiver, List.of(notice)).error()).filter(error -> !error.isEmpty());
    }

    /** Takes the settings of a reloaded config file. Requests in flight are not affected. */
    public void configure(NotificationConfig reloaded) {
        settings = reloaded;
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

    NotificationConfig settings() {
        return settings;
    }

    String server() {
        return server.get();
    }

    Delivery send(Receiver receiver, List<Notice> notices) {
        String consoleUrl = settings.consoleUrl().orElse(ownConsole).replaceFirst("/+$", "");
        Message message = new Message(config.cluster().name(), config.tenant(), server(), consoleUrl, notices);
        try {
            if (receiver.mail().isPresent()) {
                boolean test = notices.getFirst().type() == NoticeType.Test;
                return new Mailer(receiver.mail().get(), environment).send(message, timeout,
                        test ? TEST_MAIL_REPLY_TIMEOUT : MAIL_REPLY_TIMEOUT);
            }
            return exchange(receiver,
                    request(url(receiver, environment), Payload.of(receiver.format(), message), message.id()));
        } catch (IOException e) {
            return Delivery.retry(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            return Delivery.retry(describe(e));
        }
    }

    private Delivery exchange(Receiver receiver, HttpRequest request) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        Future<HttpResponse<Void>> pending = http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArrayConsumer(
                chunk -> chunk
                        .ifPresent(bytes -> body.write(bytes, 0, Math.min(bytes.length, MAX_RESPONSE - body.size())))));
        try {
            HttpResponse<Void> response = pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return Delivery.of(receiver.format(), response.statusCode(), response.headers().firstValue("Retry-After"),
                    body.toString(UTF_8));
        } catch (TimeoutException _) {
            return Delivery.retry("no response within " + Spans.format(timeout));
        } catch (ExecutionException e) {
            return Delivery.retry(describe(Objects.requireNonNullElse(e.getCause(), e)));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Delivery.retry("interrupted");
        } finally {
            pending.cancel(true);
        }
    }

    private static String describe(Throwable error) {
        return switch (error) {
            case ConnectException _ -> "cannot connect; check the host, the port and the network policy";
            case SSLException _ -> "TLS failed; check that this machine or Java trusts the receiver's certificate";
            default -> "the request failed with " + error.getClass().getSimpleName();
        };
    }

    private static HttpRequest request(URI url, Payload payload, String id) {
        String path = payload.path().isEmpty()
                ? url.getRawPath()
                : url.getRawPath().replaceFirst("/$", "") + payload.path();
        String query = Stream.of(Objects.requireNonNullElse(url.getRawQuery(), ""), payload.query())
                .filter(part -> !part.isEmpty()).collect(Collectors.joining("&"));
        HttpRequest.Builder request = HttpRequest
                .newBuilder(URI.create(url.getScheme() + "://" + url.getRawAuthority().replaceFirst(".*@", "") + path
                        + (query.isEmpty() ? "" : "?" + query)))
                .header("User-Agent", "highlander").header("Idempotency-Key", id)
                .POST(HttpRequest.BodyPublishers.ofString(payload.body()));
        payload.headers().forEach(request::header);
        if (url.getUserInfo() != null) {
            request.header("Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(url.getUserInfo().getBytes(UTF_8)));
        }
        return request.build();
    }

    private static URI url(Receiver receiver, Map<String, String> environment) throws IOException {
        String variable = receiver.urlEnv().orElse("");
        String source = receiver.urlFile().map("the file "::concat).orElse("the variable " + variable);
        String text = receiver.urlFile().isPresent()
                ? SecretFile.read(Path.of(receiver.urlFile().get()), "the receiver's URL")
                : environment.getOrDefault(variable, "");
        if (text.isBlank()) {
            throw new IOException(source + " has no value; put the receiver's URL into it");
        }
        String invalid = source + " must hold one http or https URL of at most " + MAX_URL + " bytes";
        try {
            URI url = new URI(text.strip());
            if (text.length() > MAX_URL || url.getHost() == null
                    || !String.valueOf(url.getScheme()).matches("https?")) {
                throw new IOException(invalid);
            }
            return url;
        } catch (URISyntaxException _) {
            throw new IOException(invalid); // the cause would quote the URL
        }
    }
}
