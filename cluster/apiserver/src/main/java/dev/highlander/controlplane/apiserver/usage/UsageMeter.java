package dev.highlander.controlplane.apiserver.usage;

import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Target;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Usage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes CPU usage rates from two consecutive samples of a node's cumulative counters. Without a recent sample, the
 * caller waits about a second for the second one. Thread-safe.
 */
final class UsageMeter {
    private static final Logger LOG = LoggerFactory.getLogger(UsageMeter.class);
    /** The shortest window that gives a meaningful rate. */
    static final Duration MIN_WINDOW = Duration.ofMillis(900);
    /** Samples older than this are discarded. Autoscalers poll every 15 s. */
    static final Duration MAX_WINDOW = Duration.ofSeconds(60);

    private final NodeStreams nodes;
    private final Sleeper sleeper;
    private final Map<String, Samples> samples = new ConcurrentHashMap<>();

    /** Waits between two samples. */
    @FunctionalInterface
    interface Sleeper {
        /** Blocks for the given time. */
        void pass(Duration time) throws InterruptedException;
    }

    UsageMeter(NodeStreams nodes, Sleeper sleeper) {
        this.nodes = nodes;
        this.sleeper = sleeper;
    }

    /**
     * Resource usage over a time window.
     *
     * @param container the container, or empty names for the node
     * @param at the end of the window
     * @param window the length of the window
     * @param cpuNanos the CPU usage in nanocores
     * @param memoryBytes the memory usage at the end of the window
     */
    record Rate(Target container, Instant at, Duration window, long cpuNanos, long memoryBytes) {}

    /** One sample of a node's counters, by container. */
    private record Sample(Map<Target, Usage> usage, Instant at) {}

    /** The last two samples of a node. Its monitor serializes sampling. */
    private static final class Samples {
        private @Nullable Sample before;
        private @Nullable Sample last;
    }

    /** The usage of a node and its containers, or an empty list if the node is unreachable. */
    List<Rate> rates(String node) throws InterruptedException {
        Samples known = samples.computeIfAbsent(node, _ -> new Samples());
        synchronized (known) {
            try {
                sample(known, node);
                if (known.before == null) {
                    sleeper.pass(MIN_WINDOW.plusMillis(100));
                    sample(known, node);
                }
                return rates(known);
            } catch (IOException e) {
                LOG.debug("event=node-usage-unknown node={} why={}", node, e.getMessage());
                samples.remove(node);
                return List.of();
            }
        }
    }

    private void sample(Samples known, String node) throws IOException {
        Map<Target, Usage> usage = new HashMap<>();
        Instant at = Instant.EPOCH;
        for (Usage one : nodes.usage(node)) {
            usage.put(one.container(), one);
            at = one.at().isAfter(at) ? one.at() : at;
        }
        Sample now = new Sample(usage, at);
        Sample last = known.last;
        Duration age = last == null ? MAX_WINDOW.plusSeconds(1) : Duration.between(last.at, at);
        if (last != null && age.compareTo(MIN_WINDOW) < 0 && known.before != null) {
            return; // The previous rates are recent enough.
        }
        known.before = age.compareTo(MAX_WINDOW) > 0 ? null : last;
        known.last = now;
    }

    private static List<Rate> rates(Samples known) {
        List<Rate> rates = new ArrayList<>();
        Sample before = known.before;
        Sample last = known.last;
        if (before == null || last == null) {
            return rates;
        }
        last.usage.forEach((container, now) -> {
            Usage then = before.usage.get(container);
            Duration window = then == null ? Duration.ZERO : Duration.between(then.at(), now.at());
            // A container that started or restarted between the samples has no rate yet.
            if (then != null && !window.isZero() && !window.isNegative() && now.cpuNanos() >= then.cpuNanos()) {
                long rate = Math.round((now.cpuNanos() - then.cpuNanos()) * 1e9 / window.toNanos());
                rates.add(new Rate(container, now.at(), window, rate, now.memoryBytes()));
            }
        });
        return rates;
    }
}
