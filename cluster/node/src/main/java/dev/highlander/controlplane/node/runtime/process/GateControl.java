package dev.highlander.controlplane.node.runtime.process;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Sends requests to the gate of a host program, through a FIFO in the attempt's directory. {@code host_gate.c} reads them. */
record GateControl(AttemptDirectory attempt) {
    /** The gate counts time in hundredths of a second. */
    static long centis(Duration duration) {
        return Math.ceilDiv(duration.toMillis(), 10);
    }

    /** Begins an orderly stop. A repeated request can only shorten the grace period. */
    void stop(Duration grace) throws IOException {
        send('s', centis(grace));
    }

    void kill() throws IOException {
        send('k', 0);
    }

    void killForLostLock() throws IOException {
        send('l', 0);
    }

    private void send(char request, long number) throws IOException {
        // First, because a gate that has no FIFO yet starts no command once it finds this mark.
        attempt.markStopping(List.of());
        // Opened for reading too, a FIFO does not wait for a reader.
        try (FileChannel fifo = FileChannel.open(attempt.file("control"), StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            fifo.write(StandardCharsets.US_ASCII.encode(String.format(Locale.ROOT, "%c%014d\n", request, number)));
        } catch (NoSuchFileException _) {
            // The gate has not begun, or the pod has been removed.
        }
    }
}
