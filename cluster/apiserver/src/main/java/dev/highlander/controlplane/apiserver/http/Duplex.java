package dev.highlander.controlplane.apiserver.http;

import java.io.InputStream;
import java.io.OutputStream;

/**
 * Bytes in both directions, as over a connection; one thread may read while another writes. Closing the output says that nothing more
 * will come, where the transport can say that; closing the input does nothing that {@link #close} would not do.
 */
public interface Duplex extends AutoCloseable {
    /** What the other side sends; ends when it has ended or gone. */
    InputStream input();

    /** What is sent to the other side; a write blocks while the other side is slow. */
    OutputStream output();

    /** Ends both directions at once; whoever reads or writes at that moment is let go. Idempotent. */
    @Override
    void close();
}
