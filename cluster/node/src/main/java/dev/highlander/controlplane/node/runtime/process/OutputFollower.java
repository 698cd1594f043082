package dev.highlander.controlplane.node.runtime.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** A live stream of a container's stdout or stderr; ends when the container exits. */
final class OutputFollower extends InputStream {
    private final OutputCollector collector;
    private final boolean error;
    private final FileChannel file;
    private volatile long position;

    /** Follows the raw file, which stays readable after it was deleted. */
    OutputFollower(OutputCollector collector, Path raw, boolean error, boolean fromBeginning) throws IOException {
        this.collector = collector;
        this.error = error;
        this.file = FileChannel.open(raw, StandardOpenOption.READ);
        this.position = fromBeginning ? 0 : file.size();
    }

    /** Whether it follows the standard error. */
    boolean error() {
        return error;
    }

    /** The read offset in bytes; earlier data may be freed. */
    long position() {
        return position;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        Objects.checkFromIndexSize(from, length, target.length);
        if (length == 0) {
            return 0;
        }
        try {
            while (true) {
                // Check for the end before reading, or the last write could be missed.
                boolean last = collector.finished();
                int count = file.read(ByteBuffer.wrap(target, from, length), position);
                if (count > 0) {
                    // Only the reading thread writes it, so there is no race.
                    long next = position + count;
                    position = next;
                    return count;
                }
                if (last) {
                    return -1;
                }
                collector.awaitGrowth(this);
            }
        } catch (ClosedChannelException _) {
            return -1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted while following a container").initCause(e);
        }
    }

    /** Whether there is unread data. Restarts at 0 if the container has truncated the file. */
    boolean behind() throws IOException {
        long size = file.size();
        if (size < position) {
            position = 0;
        }
        return size > position;
    }

    @Override
    public void close() throws IOException {
        collector.leave(this);
        file.close();
    }
}
