package dev.highlander.guard.internal.witness;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The latest request to one witness, and the TCP connection to it while UDP fails. No method blocks. A network error only leaves the request without a
 * response, which the protocol reports. Not thread-safe.
 */
final class WitnessLink {
    private final InetSocketAddress address;
    private final Selector selector;
    private byte[] request;
    private String key;
    private Optional<Boolean> response = Optional.empty();
    private boolean respondedByUdp;
    private @Nullable FramedConnection connection;
    private boolean awaitsTcpResponse;
    /** Whether the connection was opened for an earlier request. */
    private boolean reused;

    WitnessLink(InetSocketAddress address, Selector selector, byte[] request, String key) {
        this.address = address;
        this.selector = selector;
        this.request = request;
        this.key = key;
    }

    /** Replaces the request. If the previous one got no response by UDP, the new one goes by TCP at once. */
    void next(byte[] nextRequest, String nextKey) {
        boolean needsTcp = !respondedByUdp;
        request = nextRequest;
        key = nextKey;
        response = Optional.empty();
        respondedByUdp = false;
        if (needsTcp && connection != null && !awaitsTcpResponse) {
            reused = true;
            writeIfConnected(connection);
        } else {
            disconnect();
        }
        if (needsTcp) {
            sendByTcp();
        }
    }

    Optional<Boolean> response() {
        return response;
    }

    /** A firewall on this machine makes the send fail, and then TCP is tried at once. Returns false if neither can be sent. */
    boolean sendByUdp(DatagramChannel channel) {
        try {
            channel.send(ByteBuffer.wrap(request), address);
            return true;
        } catch (IOException | UnsupportedAddressTypeException _) {
            sendByTcp();
            return connection != null;
        }
    }

    /** Does nothing if a connection has the request already. */
    void sendByTcp() {
        if (connection != null) {
            return;
        }
        try {
            connection = new FramedConnection(SocketChannel.open());
            connection.channel().connect(address);
            writeIfConnected(connection);
        } catch (IOException | UnsupportedAddressTypeException _) {
            disconnect();
        }
    }

    /** Gives up a connection whose SYN may be lost, or which a firewall may have forgotten since the previous request. */
    void disconnectIfStalled() {
        if (reused || !awaitsTcpResponse) {
            disconnect();
        }
    }

    /** Ignores a datagram that is not the response to this link's request. */
    void onDatagram(byte[] datagram) {
        if (!respondedByUdp) {
            respondedByUdp = accept(datagram);
        }
    }

    /** Goes on with a connection that the selector has found ready. */
    void onReady() {
        if (connection == null) {
            return;
        }
        if (!connection.channel().isConnected()) {
            writeIfConnected(connection);
            return;
        }
        try {
            Optional<byte[]> message = connection.read();
            if (message.isPresent()) {
                awaitsTcpResponse = false;
                if (!accept(message.get())) {
                    disconnect();
                }
            }
        } catch (IOException _) {
            disconnect();
        }
    }

    void disconnect() {
        if (connection != null) {
            connection.close();
        }
        connection = null;
        awaitsTcpResponse = false;
        reused = false;
    }

    private void writeIfConnected(FramedConnection open) {
        try {
            boolean connected = open.channel().finishConnect();
            open.channel().register(selector, connected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, this);
            if (connected) {
                open.write(request);
                awaitsTcpResponse = true;
            }
        } catch (IOException _) {
            disconnect();
        }
    }

    /** Returns whether the message is authentic. The first such response counts. */
    private boolean accept(byte[] message) {
        Optional<Boolean> granted = Datagrams.readResponse(message, request, key);
        if (response.isEmpty()) {
            response = granted;
        }
        return granted.isPresent();
    }
}
