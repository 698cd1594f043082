package dev.highlander.app.controller.notify;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Periodic;
import dev.highlander.app.connect.registry.Proxies;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.NotificationConfig;
import dev.highlander.workloads.report.notify.Notifier;
import dev.highlander.workloads.report.notify.Sender;
import dev.highlander.workloads.report.notify.ServerNotifier;
import dev.highlander.workloads.report.notify.ServerProblem;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URL;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a controller's notifications on a thread of their own. Nothing is started until there is a receiver. Thread-safe. */
public final class Notifications implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HighlanderConfig config;
    private final String consoleUrl;
    private final Function<Sender, Notifier.Status> sendDue;
    private final PrometheusRegistry registry;
    private final TimeSource time;
    private final InstantSource clock;
    private final Closing closing = new Closing();
    private volatile boolean hasReceivers;
    private volatile String server = "";
    private volatile Supplier<Optional<String>> databaseError = Optional::empty;
    private volatile Supplier<Map<ServerProblem, String>> shortages = Map::of;
    // Guarded by this.
    private @Nullable Sender sender;

    /** {@code sendDue} is called every second while {@link #configure} has given receivers. */
    public Notifications(HighlanderConfig config, String consoleUrl, Function<Sender, Notifier.Status> sendDue,
            PrometheusRegistry registry, TimeSource time, InstantSource clock) {
        this.config = config;
        this.consoleUrl = consoleUrl;
        this.sendDue = sendDue;
        this.registry = registry;
        this.time = time;
        this.clock = clock;
    }

    /** Applies the settings of the first or a reloaded config file. */
    public synchronized void configure(NotificationConfig settings) {
        settings.receivers().forEach(receiver -> Sender.check(receiver, System.getenv())
                .ifPresent(error -> LOG.warn("receiver is not usable receiver={} error=\"{}\"", receiver.name(),
                        error)));
        if (sender == null && !settings.receivers().isEmpty()) {
            sender = start();
        }
        if (sender != null) {
            sender.configure(settings);
        }
        hasReceivers = !settings.receivers().isEmpty();
    }

    /** Sets the name by which messages call this server. */
    public void nameServer(String name) {
        server = name;
    }

    /** Reports outages of a shared store, also on a standby. The supplier must not block. */
    public void watchDatabase(Supplier<Optional<String>> error) {
        databaseError = error;
    }

    /** Reports a lack of disk space or memory, also on a standby. The supplier must not block. */
    public void watchShortages(Supplier<Map<ServerProblem, String>> causes) {
        shortages = causes;
    }

    private Sender start() {
        NotificationMetrics metrics = new NotificationMetrics(registry, clock);
        Sender started = closing.add("sender", sender(config, consoleUrl, () -> server));
        closing.add("timer", Periodic.start("notifications", Duration.ofSeconds(1), time,
                () -> metrics.update(hasReceivers ? sendDue.apply(started) : Notifier.Status.STANDBY)));
        // On a timer of its own, because the leader's may be waiting for the database.
        ServerNotifier own = new ServerNotifier(request -> Thread.ofVirtual().name("notify").start(request),
                clock);
        closing.add("server-timer", Periodic.start("server-notifications", Duration.ofSeconds(1), time,
                () -> own.tick(started, databaseError.get(), shortages.get())));
        return started;
    }

    @Override
    public synchronized void close() {
        closing.close();
    }

    static Sender sender(HighlanderConfig config, String consoleUrl, Supplier<String> server) {
        return new Sender(config, consoleUrl, server, System.getenv(), new EnvironmentProxy(), TIMEOUT);
    }

    private static final class EnvironmentProxy extends ProxySelector {
        private final Proxies proxies = new Proxies(System.getenv());

        @Override
        public List<Proxy> select(URI target) {
            try {
                URL url = target.toURL(); // a URI has no host if that has an underscore
                int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
                return List.of(proxies.select(url.getProtocol(), url.getHost(), port)
                        .map(proxy -> new Proxy(Proxy.Type.HTTP,
                                InetSocketAddress.createUnresolved(proxy.getHost(), proxy.getPort())))
                        .orElse(Proxy.NO_PROXY));
            } catch (IOException e) {
                LOG.warn("cannot choose a proxy error=\"{}\"", e.getMessage());
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void connectFailed(URI url, SocketAddress proxy, IOException error) {
            // The request fails too, and is reported.
        }
    }
}
