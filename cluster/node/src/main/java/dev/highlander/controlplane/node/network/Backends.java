package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.network.Front.Backend;
import dev.highlander.ownership.time.TimeSource;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Whose turn it is among the pods behind a front: one after the other, or the same for the same client. Thread-safe. */
final class Backends {
    /** More clients than this are not remembered: the one that was silent for the longest is led anew. */
    private static final int MOST_CLIENTS = 10_000;

    private final TimeSource time;
    // All guarded by this.
    private List<Backend> all = List.of();
    private Duration affinity = Duration.ZERO;
    private int next;
    /** In the order of their last connection. */
    private final Map<InetAddress, Led> clients = new LinkedHashMap<>(16, 0.75f, true);

    private record Led(Backend to, long at) {}

    Backends(TimeSource time) {
        this.time = time;
    }

    /** From now on these; clients that were led elsewhere are led anew. */
    synchronized void set(List<Backend> backends, Duration lasting) {
        all = List.copyOf(backends);
        affinity = lasting;
        clients.values().removeIf(led -> lasting.isZero() || !all.contains(led.to()));
    }

    /** Where to lead a client: the first is meant, the others are for when it does not answer. */
    synchronized List<Backend> choose(InetAddress client) {
        if (all.isEmpty()) {
            return List.of();
        }
        List<Backend> order = new ArrayList<>(all);
        Collections.rotate(order, -Math.floorMod(next++, all.size()));
        Led before = clients.get(client);
        if (before != null && time.since(before.at()).compareTo(affinity) < 0) {
            order.remove(before.to());
            order.addFirst(before.to());
        }
        return order;
    }

    /** A client was led there. */
    synchronized void led(InetAddress client, Backend backend) {
        if (affinity.isZero()) {
            return;
        }
        clients.put(client, new Led(backend, time.nanos()));
        if (clients.size() > MOST_CLIENTS) {
            clients.remove(clients.keySet().iterator().next());
        }
    }
}
