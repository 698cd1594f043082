package dev.highlander.guard.internal.witness;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Asks witnesses by UDP at their own addresses, so that it needs neither DNS nor a Service, and passes a service mesh by. Thread-safe. */
public final class UdpNetwork implements Network {
    private static final int TRANSMISSIONS = 4;
    /** So that a flood does not prolong a question. */
    private static final int MOST_LATE = 32;

    /** Sockets for later questions. */
    private final Queue<DatagramSocket> idle = new ConcurrentLinkedQueue<>();
    private final boolean keepsSockets;

    /** For occasional questions, each of which gets a socket. */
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
        DatagramSocket kept = idle.poll();
        DatagramSocket socket = kept == null ? new DatagramSocket() : kept;
        boolean keep = false;
        try {
            Map<Witness, Boolean> responses = exchange(socket, witnesses, question, timeout);
            // Another port may get through where this one has not.
            keep = keepsSockets && !responses.isEmpty();
            return responses;
        } finally {
            if (keep) {
                idle.add(socket);
            } else {
                socket.close();
            }
        }
    }

    /** A late response to an earlier question fits none of these requests. */
    private static Map<Witness, Boolean> exchange(DatagramSocket socket, List<Witness> witnesses, Question question,
            Duration timeout) throws IOException {
        Map<Witness, Boolean> responses = new HashMap<>();
        Map<Witness, byte[]> open = new HashMap<>();
        witnesses.forEach(witness -> open.put(witness, Datagrams.request(question.to(witness))));
        for (int i = 0; i < TRANSMISSIONS && !open.isEmpty(); i++) {
            open.entrySet().removeIf(entry -> !send(socket, entry.getKey(), entry.getValue()));
            // A socket's timeout is real time, whatever clock the protocol runs on.
            long end = System.nanoTime() + timeout.toNanos() / TRANSMISSIONS;
            // A process that has waited for CPU past that time still reads what has arrived.
            for (int late = 0; !open.isEmpty() && late < MOST_LATE; late += end - System.nanoTime() > 0 ? 0 : 1) {
                Optional<byte[]> datagram = receive(socket, end - System.nanoTime());
                if (datagram.isEmpty()) {
                    break;
                }
                open.forEach((witness, request) -> Datagrams.readResponse(datagram.get(), request, question.key())
                        .ifPresent(granted -> responses.put(witness, granted)));
                open.keySet().removeAll(responses.keySet());
                if (question.enough().test(Network.agreeing(responses))) {
                    return responses;
                }
            }
        }
        return responses;
    }

    /** False for an address that cannot be reached from here. The caller reports that witness as one that does not respond. */
    private static boolean send(DatagramSocket socket, Witness witness, byte[] request) {
        try {
            socket.send(
                    new DatagramPacket(request, request.length, InetAddress.ofLiteral(witness.host()), witness.port()));
            return true;
        } catch (IOException | IllegalArgumentException | UnsupportedOperationException _) {
            return false;
        }
    }

    private static Optional<byte[]> receive(DatagramSocket socket, long nanos) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[Datagrams.LONGEST], Datagrams.LONGEST);
        socket.setSoTimeout(Math.clamp(nanos / 1_000_000, 1, Integer.MAX_VALUE));
        try {
            socket.receive(packet);
            return Optional.of(Arrays.copyOf(packet.getData(), packet.getLength()));
        } catch (SocketTimeoutException _) {
            return Optional.empty();
        }
    }
}
