package dev.highlander.guard.internal.probe;

import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The sockets of one probe. They are closed at its timeout, which ends whatever waits for them. */
final class Connections implements AutoCloseable {
    /** Guarded by {@code this}, as is {@code timedOut}. */
    private final List<Socket> sockets = new ArrayList<>();
    private final TimeSource.Cancellable timer;
    private boolean timedOut;

    Connections(Duration timeout, TimeSource time) {
        this.timer = time.after(timeout, this::timeOut);
    }

    Socket open(Endpoint endpoint) throws IOException {
        Socket socket = new Socket(Proxy.NO_PROXY);
        synchronized (this) {
            if (timedOut) {
                throw new SocketException("timed out");
            }
            sockets.add(socket);
        }
        socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()));
        socket.setTcpNoDelay(true);
        return socket;
    }

    synchronized boolean timedOut() {
        return timedOut;
    }

    @Override
    public void close() throws IOException {
        timer.cancel();
        closeSockets();
    }

    private synchronized void timeOut() {
        timedOut = true;
        try {
            closeSockets();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
