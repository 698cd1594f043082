package dev.highlander.controlplane.apiserver.http;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adapts a socket to {@link Duplex}, with half-close. */
public final class SocketDuplex implements Duplex {
    private static final Logger LOG = LoggerFactory.getLogger(SocketDuplex.class);

    private final Socket socket;
    private final InputStream input;
    private final OutputStream output;

    /** Takes ownership of a connected socket. */
    public SocketDuplex(Socket socket) throws IOException {
        this(socket, socket.getInputStream());
    }

    /** Takes ownership of a socket, and reads through {@code input}, which may already hold buffered bytes. */
    public SocketDuplex(Socket socket, InputStream input) throws IOException {
        this.socket = socket;
        this.input = input;
        this.output = new FilterOutputStream(socket.getOutputStream()) {
            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                out.write(bytes, from, length);
            }

            @Override
            public void close() throws IOException {
                if (!socket.isClosed() && !socket.isOutputShutdown()) {
                    socket.shutdownOutput();
                }
            }
        };
    }

    @Override
    public InputStream input() {
        return input;
    }

    @Override
    public OutputStream output() {
        return output;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("event=socket-not-closed-cleanly", e);
        }
    }
}
