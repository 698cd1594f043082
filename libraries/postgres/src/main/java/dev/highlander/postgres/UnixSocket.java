package dev.highlander.postgres;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/**
 * A Unix domain socket as the {@link Socket} that the driver expects, for one thread at a time. TCP's options have no
 * effect.
 */
final class UnixSocket extends Socket {
    private static final int CHUNK = 64 * 1024;

    private final Path path;
    private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    private final Selector selector = Selector.open();
    private volatile int timeoutMillis;

    UnixSocket(Path path) throws IOException {
        this.path = path;
    }

    /** Connects to the path, whatever the address. */
    @Override
    public void connect(SocketAddress ignored, int timeout) throws IOException {
        try {
            channel.configureBlocking(false);
            timeoutMillis = timeout;
            if (!channel.connect(UnixDomainSocketAddress.of(path))) {
                await(SelectionKey.OP_CONNECT);
                channel.finishConnect();
            }
            timeoutMillis = 0;
        } catch (IOException e) {
            close();
            throw new IOException("socket " + path + ": " + e.getMessage(), e);
        }
    }

    @Override
    public boolean isConnected() {
        return channel.isConnected();
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, Math.min(length, CHUNK));
                int count;
                while ((count = channel.read(buffer)) == 0 && length > 0) {
                    await(SelectionKey.OP_READ);
                }
                return count;
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[]{(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int done = 0; done < length;) {
                    int count = channel.write(ByteBuffer.wrap(bytes, offset + done, Math.min(length - done, CHUNK)));
                    if (count == 0) {
                        await(SelectionKey.OP_WRITE);
                    }
                    done += count;
                }
            }
        };
    }

    private void await(int operation) throws IOException {
        try {
            channel.register(selector, operation);
            if (selector.select(ignored -> {}, timeoutMillis) > 0) {
                return;
            }
        } catch (ClosedSelectorException | CancelledKeyException e) {
            throw new SocketException("Socket closed", e);
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
        if (selector.isOpen() && timeoutMillis > 0) {
            throw new SocketTimeoutException("timed out after " + timeoutMillis + " ms");
        }
    }

    @Override
    public void setSoTimeout(int timeout) {
        timeoutMillis = timeout;
    }

    @Override
    public int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public void close() throws IOException {
        try (channel; selector) {
            super.close();
        }
    }
}
