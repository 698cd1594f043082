package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.network.Frontend.Backend;
import dev.highlander.controlplane.node.network.dns.Listening;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A UDP proxy. Each client gets its own socket to a backend, so that responses can be routed back. The socket closes
 * after a minute without a response.
 */
final class UdpForwarder implements Forwarder {
    private static final Logger log = LoggerFactory.getLogger(UdpForwarder.class);
    private static final int LARGEST = 65_535;
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
    /** The session limit. The least recently active client is evicted. */
    private static final int MOST_CLIENTS = 1000;

    private final DatagramSocket socket;
    private final Backends backends;
    private final Listening listening = new Listening();
    /** In LRU order. Guarded by itself. */
    private final Map<SocketAddress, DatagramSocket> clients = new LinkedHashMap<>(16, 0.75f, true);

    private UdpForwarder(DatagramSocket socket, Backends backends) {
        this.socket = socket;
        this.backends = backends;
    }

    static UdpForwarder open(Frontend.Listen listen, Backends backends) throws IOException {
        UdpForwarder forwarder = new UdpForwarder(
                new DatagramSocket(new InetSocketAddress(listen.address(), listen.port())), backends);
        forwarder.listening.start("service " + listen, forwarder::receive);
        return forwarder;
    }

    @Override
    public void close() {
        socket.close();
        listening.awaitEnd();
        synchronized (clients) {
            clients.values().forEach(DatagramSocket::close);
            clients.clear();
        }
    }

    private void receive() {
        byte[] buffer = new byte[LARGEST];
        while (!socket.isClosed()) {
            DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
            try {
                socket.receive(packet);
                DatagramSocket pod = towardsPod(packet.getSocketAddress());
                if (pod != null) {
                    pod.send(new DatagramPacket(buffer, packet.getOffset(), packet.getLength()));
                }
            } catch (IOException e) {
                // For example, the pod is gone. UDP permits loss.
                log.debug("a datagram to a service was lost: {}", e.toString());
            }
        }
    }

    private @Nullable DatagramSocket towardsPod(SocketAddress client) throws IOException {
        synchronized (clients) {
            DatagramSocket known = clients.get(client);
            if (known != null && !known.isClosed()) {
                return known;
            }
            List<Backend> order = backends.choose(((InetSocketAddress) client).getAddress());
            if (order.isEmpty() || socket.isClosed()) {
                return null;
            }
            DatagramSocket pod = new DatagramSocket();
            pod.connect(new InetSocketAddress(order.getFirst().address(), order.getFirst().port()));
            pod.setSoTimeout((int) IDLE_TIMEOUT.toMillis());
            backends.led(((InetSocketAddress) client).getAddress(), order.getFirst());
            clients.put(client, pod);
            if (clients.size() > MOST_CLIENTS) {
                Iterator<DatagramSocket> eldest = clients.values().iterator();
                eldest.next().close();
                eldest.remove();
            }
            Thread.ofVirtual().name("service-answers").start(() -> answer(pod, client));
            return pod;
        }
    }

    private void answer(DatagramSocket pod, SocketAddress client) {
        byte[] buffer = new byte[LARGEST];
        try {
            while (!pod.isClosed()) {
                DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                pod.receive(packet);
                socket.send(new DatagramPacket(buffer, packet.getOffset(), packet.getLength(), client));
            }
        } catch (SocketTimeoutException _) {
            log.trace("{} has been silent", client);
        } catch (IOException e) {
            log.debug("answers of a service to {} have ended: {}", client, e.toString());
        }
        pod.close();
        synchronized (clients) {
            clients.remove(client, pod);
        }
    }
}
