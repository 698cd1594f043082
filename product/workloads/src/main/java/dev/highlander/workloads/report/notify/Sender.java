package dev.highlander.workloads.report.notify;

import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.NotificationConfig;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import dev.highlander.resources.schema.Spans;
import dev.highlander.tls.Loopback;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;

/** Passes messages to a {@link Webhook} or a {@link Mailer}. None of its errors quotes a URL. Thread-safe. */
public final class Sender implements AutoCloseable {
    /** RFC 5321, section 4.5.3.2.6: a server that is still scanning a mail will deliver it, so an earlier retry sends a copy. */
    private static final Duration MAIL_REPLY_TIMEOUT = Duration.ofMinutes(10);
    /** A test is not retried, and somebody waits for it. */
    private static final Duration TEST_MAIL_REPLY_TIMEOUT = Duration.ofMinutes(1);

    private final HighlanderConfig config;
    private final String ownConsole;
    private final Supplier<String> server;
    private final Map<String, String> environment;
    private final Duration timeout;
    private final ProxySelector proxy;
    private final SSLSocketFactory tls;
    private final ExecutorService requests = Executors
            .newThreadPerTaskExecutor(Thread.ofVirtual().name("webhook").factory());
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
        this.ownConsole = Loopback.isAuthority(Objects.toString(URI.create(ownConsole).getAuthority(), ""))
                ? ""
                : ownConsole;
        this.server = server;
        this.settings = config.notifications();
        this.environment = environment;
        this.timeout = timeout;
        this.proxy = proxy;
        this.tls = MachineTrust.context(environment).getSocketFactory();
    }

    /** Why a receiver's URL or files cannot be used, if it cannot. Sends nothing. */
    public static Optional<String> check(Receiver receiver, Map<String, String> environment) {
        try {
            if (receiver.mail().isPresent()) {
                new Mailer(receiver.mail().get(), environment).checkFiles();
            } else {
                Webhook _ = Webhook.of(receiver, environment);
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
        requests.shutdownNow();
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
            return post(Webhook.of(receiver, environment), message);
        } catch (IOException e) {
            return Delivery.retry(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            return Delivery.retry(describe(e));
        }
    }

    private Delivery post(Webhook webhook, Message message) {
        Future<Delivery> pending = requests.submit(() -> webhook.post(message, proxy, tls));
        try {
            return pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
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
            case ConnectException _,NoRouteToHostException _,UnknownHostException _ ->
                "cannot connect; check the host, the port and the network policy";
            case SSLException _ -> "TLS failed; check that this machine or Java trusts the receiver's certificate";
            default -> "the request failed with " + error.getClass().getSimpleName();
        };
    }
}
