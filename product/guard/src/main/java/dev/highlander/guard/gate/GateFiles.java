package dev.highlander.guard.gate;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The two files through which agent and gate talk; {@code protocol.c} has their format. In a pod they are on two memory volumes, each writable by one side.
 */
public record GateFiles(Path grantFile, Path statusFile) implements Gate {
    private static final int MAX_STATUS_BYTES = 512;
    /** The gate counts time in hundredths of a second. */
    private static final long MILLIS_PER_CENTISECOND = 10;
    /** The gate sends the stop signal a tenth of the lease duration before the deadline. */
    private static final long WARNING_DIVISOR = 10;
    /** File locks belong to the whole JVM, which rejects two that overlap. */
    private static final Object LOCK_TEST = new Object();

    @Override
    public Optional<GateStatus> status() throws IOException {
        // The guarded program can write there: it must not make the agent read another file, or block on a pipe.
        if (!Files.isRegularFile(statusFile, NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try (FileChannel file = FileChannel.open(statusFile, READ, NOFOLLOW_LINKS)) {
            // The lock first: what is read after the gate's death is its last report.
            boolean locked = isLocked(file);
            ByteBuffer text = ByteBuffer.allocate(MAX_STATUS_BYTES);
            file.read(text);
            return GateStatus.parse(StandardCharsets.ISO_8859_1.decode(text.flip()).toString(), locked);
        }
    }

    @Override
    public void grant(Grant grant) throws IOException {
        writeGrantFile(grant.line());
    }

    @Override
    public void kill(String id, long epoch) throws IOException {
        writeGrantFile(id + " " + epoch + " 0 kill\n");
    }

    @Override
    public void skip(String id) throws IOException {
        dismiss(id, Dismissal.SKIP);
    }

    @Override
    public void dismiss(String id, Dismissal reason) throws IOException {
        writeGrantFile(id + " 0 0 " + reason.name().toLowerCase(Locale.ROOT) + "\n");
    }

    /**
     * The options of {@code highlander-gate run} for these files.
     *
     * @param grace how long the program has when the gate itself stops it while the lease holds; zero for no limit
     */
    public List<String> options(Duration leaseDuration, Duration grace) {
        List<String> values = arguments(leaseDuration, grace);
        return List.of("--grant", values.get(0), "--status", values.get(1), "--warning", values.get(2), "--grace",
                values.get(3));
    }

    /** The values of {@link #options} alone. */
    public List<String> arguments(Duration leaseDuration, Duration grace) {
        long warningCentis = toCentiseconds(leaseDuration) / WARNING_DIVISOR;
        long graceCentis = toCentiseconds(grace);
        return List.of(grantFile.toString(), statusFile.toString(), Long.toString(warningCentis),
                Long.toString(graceCentis));
    }

    private static long toCentiseconds(Duration duration) {
        return duration.toMillis() / MILLIS_PER_CENTISECOND;
    }

    private static boolean isLocked(FileChannel file) throws IOException {
        synchronized (LOCK_TEST) {
            try (FileLock lock = file.tryLock(0, 1, true)) {
                return lock == null;
            }
        }
    }

    /** Replaces the grant file atomically, and wakes the gate. */
    private void writeGrantFile(String line) throws IOException {
        Path next = grantFile.resolveSibling(grantFile.getFileName() + ".next");
        Files.writeString(next, line);
        Files.move(next, grantFile, StandardCopyOption.ATOMIC_MOVE);
        Path wake = statusFile.resolveSibling("wake");
        if (Files.exists(wake, NOFOLLOW_LINKS)) {
            // Opened for reading too, a FIFO does not wait for a reader.
            try (FileChannel fifo = FileChannel.open(wake, READ, WRITE, NOFOLLOW_LINKS)) {
                fifo.write(ByteBuffer.allocate(1));
            }
        }
    }
}
