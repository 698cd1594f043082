package dev.highlander.guard.internal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.highlander.guard.gate.GateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** The FIFO by which a gate tells that its state has changed, sooner than a poll would find out. */
public final class GateEvents {
    private GateEvents() {}

    /** Runs an action at each change, until the thread is interrupted. Returns at once if no gate has started yet. */
    public static void follow(GateFiles files, Runnable changed) throws IOException {
        Path notify = files.statusFile().resolveSibling("notify");
        if (!Files.exists(notify, NOFOLLOW_LINKS)) {
            return;
        }
        // Opened for writing too, the FIFO does not end with a gate, and serves its successors.
        try (FileChannel fifo = FileChannel.open(notify, READ, WRITE, NOFOLLOW_LINKS)) {
            ByteBuffer bytes = ByteBuffer.allocate(64);
            while (fifo.read(bytes.clear()) > 0) {
                changed.run();
            }
        }
    }
}
