package dev.highlander.server.servers;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informers;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Compares other servers' clocks with this one's. A node's heartbeat has the time at which it was sent, so on arrival it shows the offset, less its
 * delay. The greatest of the last few values has the least delay. Thread-safe.
 */
public final class ClockOffsets {
    private static final Duration TOLERANCE = Duration.ofSeconds(5);
    private static final int SAMPLES = 3;
    /** Half the time between heartbeats. Those that arrive closer together have queued up, and count as one. */
    private static final Duration BURST = Duration.ofSeconds(5);
    private static final Duration MAX_AGE = Duration.ofMinutes(1);

    private final TimeSource time;
    private final InstantSource clock;
    /** By node, oldest first. Guarded by this. */
    private final Map<String, List<Sample>> samples = new TreeMap<>();

    private record Sample(long arrivedNanos, Duration offset) {}

    public ClockOffsets(TimeSource time, InstantSource clock) {
        this.time = time;
        this.clock = clock;
    }

    /** Follows the heartbeats of all nodes but {@code self}, until the result is closed. */
    public AutoCloseable watch(KubernetesClient client, String self) {
        Informers informers = new Informers();
        informers.watch(client, Lease.class).inNamespace("kube-node-lease").handler(new ResourceEventHandler<Lease>() {
            @Override
            public void onAdd(Lease lease) {
                // Its last renewal can be of any age.
            }

            @Override
            public void onUpdate(Lease before, Lease lease) {
                String node = lease.getMetadata().getName();
                ZonedDateTime sent = lease.getSpec().getRenewTime();
                if (!node.equals(self) && sent != null && !sent.equals(before.getSpec().getRenewTime())) {
                    recordHeartbeat(node, sent.toInstant());
                }
            }

            @Override
            public void onDelete(Lease lease, boolean finalStateUnknown) {
                // Its samples expire.
            }
        }).start();
        return informers;
    }

    synchronized void recordHeartbeat(String node, Instant sent) {
        List<Sample> recent = samples.computeIfAbsent(node, _ -> new ArrayList<>());
        recent.removeIf(sample -> time.since(sample.arrivedNanos).compareTo(BURST) < 0);
        recent.add(new Sample(time.nanos(), Duration.between(clock.instant(), sent)));
        if (recent.size() > SAMPLES) {
            recent.removeFirst();
        }
    }

    /** How far a node's clock is ahead; empty without a recent heartbeat. */
    synchronized Optional<Duration> of(String node) {
        return recentOffsets(node).stream().max(Comparator.naturalOrder());
    }

    /** Names the servers whose clocks have differed by more than the tolerance in several heartbeats. */
    public synchronized Optional<String> problem() {
        List<String> findings = new ArrayList<>();
        for (String node : samples.keySet()) {
            List<Duration> offsets = recentOffsets(node);
            Duration offset = offsets.size() < SAMPLES ? Duration.ZERO : Collections.max(offsets);
            if (offset.abs().compareTo(TOLERANCE) > 0) {
                findings.add(
                        "the clock of server " + node + " is " + Math.round(offset.abs().toMillis() / 1000.0) + " s "
                                + (offset.isNegative() ? "behind" : "ahead of") + " this one's");
            }
        }
        if (findings.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                String.join(", ", findings) + "; runs may start early or late, so check `timedatectl` on each server");
    }

    private List<Duration> recentOffsets(String node) {
        return samples.getOrDefault(node, List.of()).stream()
                .filter(sample -> time.since(sample.arrivedNanos).compareTo(MAX_AGE) <= 0).map(Sample::offset).toList();
    }
}
