package dev.highlander.controlplane.apiserver.http;

import java.io.InputStream;
import java.io.OutputStream;

/**
 * A bidirectional byte stream. One thread may read while another writes. Closing the output half-closes the stream if
 * the transport supports that. Use {@link #close} to release it.
 */
public interface Duplex extends AutoCloseable {
    /** The bytes from the peer, until it half-closes or disconnects. */
    InputStream input();

    /** The bytes to the peer. Writes block under backpressure. */
    OutputStream output();

    /** Closes both directions and unblocks any reader or writer. Idempotent. */
    @Override
    void close();
}
