package dev.highlander.app.internal.notify;

import dev.highlander.app.internal.registry.Proxies;
import dev.highlander.app.lifecycle.Closing;
import dev.highlander.app.lifecycle.Periodic;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.workloads.WorkloadController;
import dev.highlander.workloads.internal.pipeline.notify.Sender;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a controller's notifications on a thread of their own. */
public final class Notifications {
    private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private Notifications() {}

    /** Starts nothing if the config has no receiver. */
    public static Closing start(HighlanderConfig config, String consoleUrl, WorkloadController workloads,
            PrometheusRegistry registry, TimeSource time, InstantSource clock) {
        Closing closing = new Closing();
        if (!config.notifications().receivers().isEmpty()) {
            config.notifications().receivers().forEach(receiver -> Sender.check(receiver, System.getenv())
                    .ifPresent(error -> LOG.warn("receiver has no usable URL receiver={} error=\"{}\"", receiver.name(),
                            error)));
            NotificationMetrics metrics = new NotificationMetrics(registry, clock);
            Sender sender = closing.add("sender", sender(config, consoleUrl));
            closing.add("timer", Periodic.start("notifications", Duration.ofSeconds(1), time,
                    () -> metrics.update(workloads.sendNotifications(sender))));
        }
        return closing;
    }

    static Sender sender(HighlanderConfig config, String consoleUrl) {
        return new Sender(config, consoleUrl, System.getenv(), new EnvironmentProxy(), TIMEOUT);
    }

    private static final class EnvironmentProxy extends ProxySelector {
        private final Proxies proxies = new Proxies(System.getenv());

        @Override
        public List<Proxy> select(URI url) {
            int defaultPort = url.getScheme().equals("https") ? 443 : 80;
            try {
                return List.of(
                        proxies.select(url.getScheme(), url.getHost(), url.getPort() < 0 ? defaultPort : url.getPort())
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
