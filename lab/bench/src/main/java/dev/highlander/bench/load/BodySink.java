package dev.highlander.bench.load;

import java.io.IOException;

/** Receives a response body in chunks. */
@FunctionalInterface
public interface BodySink {
    /** Drops everything. */
    BodySink NOTHING = (bytes, offset, length) -> {};

    /**
     * Receives the next chunk. The array is reused afterwards.
     *
     * @throws IOException to abort the connection
     */
    void accept(byte[] bytes, int offset, int length) throws IOException;
}
