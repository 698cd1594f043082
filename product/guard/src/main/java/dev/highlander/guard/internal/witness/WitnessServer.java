package dev.highlander.guard.internal.witness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/** A witness's port, for UDP and TCP. It responds only to authentic requests, from memory, on one thread for each protocol. */
public final class WitnessServer implements AutoCloseable {
    /** The port that NetworkPolicies open. */
    public static final int PORT = 24_816;
    /** For a thousand holders that ask at once; the kernel may grant less. */
    private static final int RECEIVE_BUFFER = 1 << 21;
    /** Two for each of a thousand holders, which ping and send heartbeats on different threads. */
    private static final int CONTROLLER_CONNECTIONS = 2048;
    private static final int BIND_ATTEMPTS = 16;

    private final DatagramSocket socket;
    private final TcpListener tcp;

    private WitnessServer(InetAddress address, int port, int connections) throws IOException {
        socket = new DatagramSocket(port, address);
        try {
            socket.setReceiveBufferSize(RECEIVE_BUFFER);
            tcp = new TcpListener(new InetSocketAddress(address, socket.getLocalPort()), connections, System::nanoTime);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Binds a port with a controller's limit on TCP connections. */
    public static WitnessServer bind(InetAddress address, int port) throws IOException {
        return bind(address, port, CONTROLLER_CONNECTIONS);
    }

    /**
     * Binds that port, or any if it is taken, as where pods share their machine's network.
     *
     * @param connections the limit on authenticated TCP connections, and also that on the others
     */
    public static WitnessServer bind(InetAddress address, int port, int connections) throws IOException {
        for (int attempt = 1;; attempt++) {
            try {
                return new WitnessServer(address, attempt == 1 ? port : 0, connections);
            } catch (BindException e) {
                // A port that is free for UDP may be taken for TCP.
                if (attempt == BIND_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** The address that it is bound to. */
    public String host() {
        return socket.getLocalAddress().getHostAddress();
    }

    /** The port that it has got. */
    public int port() {
        return socket.getLocalPort();
    }

    /** Responds until it is closed. Of several failures in a row, the first is reported. */
    public void start(Promises promises, Consumer<IOException> failed) {
        Thread.ofPlatform().daemon().name("witness-tcp")
                .start(() -> tcp.run(request -> respond(promises, request), failed));
        Thread.ofPlatform().daemon().name("witness").start(() -> {
            byte[] buffer = new byte[Datagrams.LONGEST];
            boolean failing = false;
            while (!socket.isClosed()) {
                try {
                    serve(promises, new DatagramPacket(buffer, buffer.length));
                    failing = false;
                } catch (IOException e) {
                    if (!failing && !socket.isClosed()) {
                        failed.accept(e);
                    }
                    failing = true;
                }
            }
        });
    }

    @Override
    public void close() {
        try (socket) {
            tcp.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the witness's TCP port", e);
        }
    }

    /** Empty if the request is not authentic, or the witness has nothing to say. */
    static Optional<byte[]> respond(Promises promises, byte[] message) {
        return Datagrams.readRequest(message, promises::key).flatMap(request -> promises.respond(request)
                .map(granted -> Datagrams.response(message, request.key(), granted)));
    }

    private void serve(Promises promises, DatagramPacket packet) throws IOException {
        socket.receive(packet);
        Optional<byte[]> response = respond(promises, Arrays.copyOf(packet.getData(), packet.getLength()));
        if (response.isPresent()) {
            socket.send(new DatagramPacket(response.get(), response.get().length, packet.getSocketAddress()));
        }
    }
}
