package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.network.Frontend.Backend;
import dev.highlander.ownership.time.TimeSource;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Chooses a Service port's backend: round-robin, with optional client IP session affinity. Thread-safe. */
final class Backends {
    /** The size limit of the affinity table. The least recently seen client is evicted. */
    private static final int MOST_CLIENTS = 10_000;

    private final TimeSource time;
    // The fields below are guarded by this.
    private List<Backend> all = List.of();
    private Duration affinity = Duration.ZERO;
    private int next;
    /** The affinity table, in LRU order. */
    private final Map<InetAddress, Affinity> clients = new LinkedHashMap<>(16, 0.75f, true);

    private record Affinity(Backend to, long at) {}

    Backends(TimeSource time) {
        this.time = time;
    }

    /** Replaces the backends and the affinity timeout, and drops affinities to removed backends. */
    synchronized void set(List<Backend> backends, Duration lasting) {
        all = List.copyOf(backends);
        affinity = lasting;
        clients.values().removeIf(led -> lasting.isZero() || !all.contains(led.to()));
    }

    /** Returns the backends to try for a client: the chosen one first, then the fallbacks. */
    synchronized List<Backend> choose(InetAddress client) {
        if (all.isEmpty()) {
            return List.of();
        }
        List<Backend> order = new ArrayList<>(all);
        Collections.rotate(order, -Math.floorMod(next++, all.size()));
        Affinity before = clients.get(client);
        if (before != null && time.since(before.at()).compareTo(affinity) < 0) {
            order.remove(before.to());
            order.addFirst(before.to());
        }
        return Collections.unmodifiableList(order);
    }

    /** Records a client's backend for session affinity. */
    synchronized void led(InetAddress client, Backend backend) {
        if (affinity.isZero()) {
            return;
        }
        clients.put(client, new Affinity(backend, time.nanos()));
        if (clients.size() > MOST_CLIENTS) {
            clients.remove(clients.keySet().iterator().next());
        }
    }
}
