package dev.highlander.guard.internal.witness;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Asks witnesses at their own addresses, so that it needs neither DNS nor a Service. It uses UDP, and falls back to TCP as {@link WitnessClient}
 * describes. Thread-safe.
 */
public final class UdpNetwork implements Network {
    /** Sockets for later questions. */
    private final Queue<WitnessClient> idle = new ConcurrentLinkedQueue<>();
    private final boolean keepsSockets;
    private volatile boolean closed;

    /** For occasional questions, each of which gets its own sockets. */
    public UdpNetwork() {
        this(false);
    }

    private UdpNetwork(boolean keepsSockets) {
        this.keepsSockets = keepsSockets;
    }

    /** For heartbeats, which from a new port each would fill the nodes' tables of connections. Its sockets stay open while the process lives. */
    public static UdpNetwork keepingSockets() {
        return new UdpNetwork(true);
    }

    @Override
    public Map<Witness, Boolean> ask(List<Witness> witnesses, Question question, Duration timeout) throws IOException {
        if (witnesses.isEmpty()) {
            return Map.of();
        }
        if (closed) {
            throw new IOException("the client of the witnesses is closed");
        }
        WitnessClient kept = idle.poll();
        WitnessClient client = kept == null ? new WitnessClient() : kept;
        boolean keep = false;
        try {
            Map<Witness, Boolean> responses = client.ask(witnesses, question, timeout);
            // Another port may get through where this one has not.
            keep = keepsSockets && !responses.isEmpty();
            return responses;
        } finally {
            if (keep) {
                idle.add(client);
            } else {
                client.close();
            }
            if (closed) {
                close();
            }
        }
    }

    /** Closes the sockets that it has kept, and sends no further request. */
    public void close() throws IOException {
        closed = true;
        for (WitnessClient client = idle.poll(); client != null; client = idle.poll()) {
            client.close();
        }
    }
}
