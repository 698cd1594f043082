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

/** Asks witnesses by UDP at their own addresses, so that it needs neither DNS nor a Service, and passes a service mesh by. Thread-safe. */
public final class UdpNetwork implements Network {
    private static final int TRANSMISSIONS = 4;

    @Override
    public Map<Witness, Boolean> ask(List<Witness> witnesses, Question question, Duration timeout) throws IOException {
        Map<Witness, Boolean> responses = new HashMap<>();
        if (witnesses.isEmpty()) {
            return responses;
        }
        Map<Witness, byte[]> open = new HashMap<>();
        witnesses.forEach(witness -> open.put(witness, Datagrams.request(question.to(witness))));
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int i = 0; i < TRANSMISSIONS && !open.isEmpty(); i++) {
                open.entrySet().removeIf(entry -> !send(socket, entry.getKey(), entry.getValue()));
                // A socket's timeout is real time, whatever clock the protocol runs on.
                long end = System.nanoTime() + timeout.toNanos() / TRANSMISSIONS;
                while (!open.isEmpty() && end - System.nanoTime() > 0) {
                    receive(socket, end - System.nanoTime()).ifPresent(datagram -> open.forEach((witness,
                            request) -> Datagrams.readResponse(datagram, request, question.key())
                                    .ifPresent(granted -> responses.put(witness, granted))));
                    open.keySet().removeAll(responses.keySet());
                    if (question.enough().test(Network.agreeing(responses))) {
                        return responses;
                    }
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
