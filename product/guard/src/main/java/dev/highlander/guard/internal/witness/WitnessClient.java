package dev.highlander.guard.internal.witness;

import dev.highlander.guard.internal.witness.Network.Question;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * The sockets for one question at a time. All witnesses are asked at once, on the caller's thread. Not thread-safe.
 *
 * <ol>
 * <li>A request goes by UDP, four times within the timeout.
 * <li>Without a response after 50 ms, it also goes by TCP. A witness of 0.4.0 refuses that connection, and still responds by UDP.
 * <li>Later requests use that connection at once, until a datagram gets through again.
 * <li>After half the timeout, a stalled connection is replaced.
 * </ol>
 */
final class WitnessClient {
    private static final int TRANSMISSIONS = 4;
    private static final long TCP_DELAY_NANOS = Duration.ofMillis(50).toNanos();
    /** The datagrams that are read in a row, so that a flood does not prolong a question. */
    private static final int READ_BATCH = 32;
    /** Links that are kept beyond a question's own, because pings and heartbeats may go to different witnesses. */
    private static final int SPARE_LINKS = 4;

    private final Selector selector;
    private final DatagramChannel udp;
    private final ByteBuffer buffer = ByteBuffer.allocate(Datagrams.LONGEST);
    /** The least recently used first. */
    private final SequencedMap<Witness, WitnessLink> links = new LinkedHashMap<>();

    WitnessClient() throws IOException {
        selector = Selector.open();
        try {
            udp = DatagramChannel.open();
        } catch (IOException e) {
            selector.close();
            throw e;
        }
    }

    /** See {@link Network#ask}. */
    Map<Witness, Boolean> ask(List<Witness> witnesses, Question question, Duration timeout) throws IOException {
        udp.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        readLateResponses();
        Map<Witness, WitnessLink> asked = prepare(witnesses, question);
        long interval = timeout.toNanos() / TRANSMISSIONS;
        for (int i = 0; i < TRANSMISSIONS; i++) {
            asked.values().removeIf(link -> link.response().isEmpty() && !link.sendByUdp(udp));
            long tcpDelay = i == 0 ? Math.min(TCP_DELAY_NANOS, interval / 2) : 0;
            if (await(asked, question, tcpDelay)) {
                break;
            }
            for (WitnessLink link : asked.values()) {
                if (link.response().isEmpty()) {
                    if (i == TRANSMISSIONS / 2) {
                        link.disconnectIfStalled();
                    }
                    link.sendByTcp();
                }
            }
            if (await(asked, question, interval - tcpDelay)) {
                break;
            }
        }
        return responses(asked);
    }

    void close() throws IOException {
        try (selector; udp) {
            links.values().forEach(WitnessLink::disconnect);
        }
    }

    /** A question ends as soon as enough witnesses agree. What the others have sent since then shows which transport reaches them. */
    private void readLateResponses() throws IOException {
        selector.selectNow(key -> {
            if (key.isReadable()) {
                onReady(key);
            }
        });
        readDatagrams();
    }

    private Map<Witness, WitnessLink> prepare(List<Witness> witnesses, Question question) {
        Map<Witness, WitnessLink> asked = new HashMap<>();
        for (Witness witness : witnesses) {
            byte[] request = Datagrams.request(question.to(witness));
            WitnessLink link = links.get(witness);
            if (link != null) {
                link.next(request, question.key());
            } else {
                try {
                    link = new WitnessLink(new InetSocketAddress(InetAddress.ofLiteral(witness.host()), witness.port()),
                            selector, request, question.key());
                } catch (IllegalArgumentException _) {
                    // The caller reports a witness with a malformed address as one that does not respond.
                    continue;
                }
            }
            links.putLast(witness, link);
            asked.put(witness, link);
        }
        while (links.size() > asked.size() + SPARE_LINKS) {
            links.pollFirstEntry().getValue().disconnect();
        }
        return asked;
    }

    /** Returns whether the question is settled. A socket's timeout is real time, whatever clock the protocol runs on. */
    private boolean await(Map<Witness, WitnessLink> asked, Question question, long nanos) throws IOException {
        long end = System.nanoTime() + nanos;
        boolean expired = false;
        while (!isSettled(asked, question)) {
            if (expired) {
                return false;
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted while waiting for witnesses: " + question);
            }
            long millis = (end - System.nanoTime()) / 1_000_000;
            expired = millis <= 0;
            if (expired) {
                // A process that has waited for CPU past the end still reads what has arrived.
                selector.selectNow(WitnessClient::onReady);
            } else {
                selector.select(WitnessClient::onReady, millis);
            }
            readDatagrams();
        }
        return true;
    }

    private static void onReady(SelectionKey key) {
        if (key.attachment() instanceof WitnessLink link) {
            link.onReady();
        }
    }

    private void readDatagrams() throws IOException {
        for (int i = 0; i < READ_BATCH && udp.receive(buffer.clear()) != null; i++) {
            byte[] datagram = Arrays.copyOf(buffer.array(), buffer.position());
            links.values().forEach(link -> link.onDatagram(datagram));
        }
    }

    private static boolean isSettled(Map<Witness, WitnessLink> asked, Question question) {
        Map<Witness, Boolean> responses = responses(asked);
        return responses.size() == asked.size()
                || (!responses.isEmpty() && question.enough().test(Network.agreeing(responses)));
    }

    private static Map<Witness, Boolean> responses(Map<Witness, WitnessLink> asked) {
        Map<Witness, Boolean> responses = new HashMap<>();
        asked.forEach((witness, link) -> link.response().ifPresent(granted -> responses.put(witness, granted)));
        return responses;
    }
}
