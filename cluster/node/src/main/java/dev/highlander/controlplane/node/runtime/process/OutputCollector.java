package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.internal.LogArchive;
import dev.highlander.controlplane.node.logs.LineCutter;
import dev.highlander.controlplane.node.logs.LogSource;
import dev.highlander.controlplane.node.logs.LogWriter;
import dev.highlander.controlplane.node.runtime.ProgramResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts the raw output of one attempt into its log.
 *
 * <p>The relay (relay.sh) appends a container's output to two files, whether or not an agent runs. The collector reads
 * new data, timestamps it with the file's modification time, and frees disk space by punching holes. While no agent
 * runs the raw files only grow; the next collector resumes at the cursor.
 *
 * <p>The log gets only finished lines, so that the two streams do not mix within one. Readers get the rest from memory.
 */
final class OutputCollector implements LogSource {
    private static final int CHUNK = 256 * 1024;
    /** The number of consumed raw bytes after which their disk space is freed. */
    private static final long RECLAIM_AFTER = 4L << 20;
    /** The maximum bytes read in one turn, for fairness between containers. */
    private static final long TURN = 4L << 20;

    /** How much of a stream may be in its pipe and its relay. */
    private static final long IN_FLIGHT = 192 * 1024;
    /** How long one stream's relay is assumed to lag behind the other's at most. */
    private static final Duration RELAY_LAG = Duration.ofMillis(250);
    /** The poll interval, in case a wake-up is missed. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final byte[] NO_ENTRY = {};

    private final AttemptDirectory directory;
    private final Optional<Path> archiveFolder;
    private final LongConsumer archiveGrowth;
    private final Optional<Consumer<String>> printer;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    /** All guarded by {@code lock}. */
    private @Nullable LogWriter log;
    private final RawFile output;
    private final RawFile error;
    private long version;
    private final List<OutputFollower> followers = new ArrayList<>();
    private boolean visited;
    /** Whether the last turn may have left unread data. */
    private boolean more;
    private @Nullable Deferred deferred;
    /** Keeps a late wake-up from recreating the log directory while the pod's is being deleted. */
    private boolean finished;
    /** Written under {@code lock}. Empty during a turn, which may move that text into the log. */
    private volatile byte[] unfinishedLine = NO_ENTRY;

    /** Standard error up to {@code errorEnd} waits until standard output is collected up to {@code outputEnd}, or its burst ends. */
    private record Deferred(long errorEnd, long outputEnd) {}

    OutputCollector(AttemptDirectory directory, LongConsumer archiveGrowth, Optional<Consumer<String>> printer)
            throws IOException {
        this.archiveFolder = directory.archiveFolder();
        this.archiveGrowth = archiveGrowth;
        this.printer = printer;
        this.directory = directory;
        this.output = new RawFile(directory.file("stdout"), false);
        this.error = new RawFile(directory.file("stderr"), true);
    }

    @Override
    public Path directory() {
        return archiveFolder.orElse(directory.file("log"));
    }

    @Override
    public boolean hasArchivedOutput() {
        return archiveFolder.isPresent() && LogWriter.hasCommitted(directory.file("log"));
    }

    @Override
    public byte[] unfinishedLine() {
        return unfinishedLine;
    }

    @Override
    public boolean complete() {
        return directory.ended();
    }

    @Override
    public long await(long seen, Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            long nanos = timeout.toNanos();
            while (version <= seen && nanos > 0) {
                nanos = changed.awaitNanos(nanos);
            }
            return version;
        } finally {
            lock.unlock();
        }
    }

    /** Tells followers that the attempt has ended. */
    void announce() {
        lock.lock();
        try {
            version++;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Returns true for the first attach session only. Call it once per session. */
    boolean isFirstAttach() {
        lock.lock();
        try {
            boolean first = !visited;
            visited = true;
            return first;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Follows stdout or stderr.
     *
     * @param fromBeginning whether to include earlier output, provided that none of it has been freed
     */
    OutputFollower follow(boolean standardError, boolean fromBeginning) throws IOException {
        lock.lock();
        try {
            RawFile raw = standardError ? error : output;
            OutputFollower follower = new OutputFollower(this, raw.path, standardError,
                    fromBeginning && raw.reclaimed == 0);
            followers.add(follower);
            return follower;
        } finally {
            lock.unlock();
        }
    }

    /** Unregisters a follower. */
    void leave(OutputFollower follower) {
        lock.lock();
        try {
            followers.remove(follower);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Whether nothing more will be written. */
    boolean finished() {
        lock.lock();
        try {
            return finished;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the follower has data, the output ends, or the poll interval elapses. */
    void awaitGrowth(OutputFollower follower) throws IOException, InterruptedException {
        lock.lock();
        try {
            long nanos = POLL_INTERVAL.toNanos();
            while (!finished && followers.contains(follower) && !follower.behind() && nanos > 0) {
                nanos = changed.awaitNanos(nanos);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Collects new output.
     *
     * @return whether more may be pending
     */
    boolean collect() throws IOException {
        return collect(false);
    }

    /**
     * Collects the remaining output, including partial lines, and deletes the raw files. All writers must have exited.
     */
    void finish() throws IOException {
        lock.lock();
        try {
            while (collect(false)) {
                Thread.onSpinWait();
            }
            collect(true);
            finished = true;
            changed.signalAll();
            output.close();
            error.close();
            if (log != null) {
                log.close();
                log = null;
            }
            Files.deleteIfExists(output.path);
            Files.deleteIfExists(error.path);
        } finally {
            lock.unlock();
        }
    }

    /** Closes the files without deleting them. */
    void close() throws IOException {
        lock.lock();
        try {
            finished = true;
            changed.signalAll();
            output.close();
            error.close();
            if (log != null) {
                log.close();
                log = null;
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean collect(boolean last) throws IOException {
        lock.lock();
        try {
            if (finished) {
                return false;
            }
            LogWriter writer = writer();
            if (!output.grown() && !error.grown() && !last && !more) {
                return false;
            }
            changed.signalAll(); // followers read partial lines too
            long before = output.offset + error.offset;
            unfinishedLine = NO_ENTRY;
            takeTurn(writer, last);
            unfinishedLine = ByteBuffer.allocate(output.unfinished.length + error.unfinished.length)
                    .put(output.unfinished).put(error.unfinished).array();
            more = output.offset + error.offset > before;
            output.reclaim(writer, needed(false));
            error.reclaim(writer, needed(true));
            if (more) {
                version++;
                changed.signalAll();
            }
            return more;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while collecting output of " + directory.attempt(), e);
        } finally {
            lock.unlock();
        }
    }

    /** The lowest offset that a follower still needs. */
    private long needed(boolean standardError) {
        return followers.stream().filter(follower -> follower.error() == standardError)
                .mapToLong(OutputFollower::position).min().orElse(Long.MAX_VALUE);
    }

    /**
     * The order between the streams is not recorded. If in doubt stderr comes last, so that it is in the log's tail.
     */
    private void takeTurn(LogWriter writer, boolean last) throws IOException {
        long errorEnd = error.size();
        long outputEnd = output.size();
        boolean burst = outputEnd - output.offset > LineCutter.LONGEST;
        if (!burst) {
            deferred = null;
            if (error.modified().plus(RELAY_LAG).isBefore(output.modified())) {
                take(error, errorEnd, writer, last);
            }
            take(output, outputEnd, writer, last);
            take(error, errorEnd, writer, last);
            return;
        }
        if (deferred == null && errorEnd > error.offset) {
            deferred = new Deferred(errorEnd, outputEnd + IN_FLIGHT);
        }
        take(output, outputEnd, writer, last);
        if (deferred != null && output.offset >= deferred.outputEnd()) {
            take(error, deferred.errorEnd(), writer, last);
            deferred = null;
        }
    }

    private void take(RawFile raw, long end, LogWriter writer, boolean last) throws IOException {
        long limit = raw.offset + TURN;
        while (raw.offset < limit) {
            long before = raw.offset;
            raw.take(writer, end, last);
            if (raw.offset == before) {
                return;
            }
            writer.commit(output.offset, error.offset);
        }
    }

    private LogWriter writer() throws IOException {
        LogWriter writer = log;
        if (writer == null) {
            Path own = Files.createDirectories(directory.file("log"));
            writer = archiveFolder.isPresent()
                    ? LogWriter.archived(archiveFolder.get(), own, archiveGrowth)
                    : new LogWriter(own);
            if (archiveFolder.isPresent() && printer.isPresent()) {
                String prefix = LogArchive.workloadName(archiveFolder.get()) + " | ";
                writer.copyTo(line -> printer.get().accept(prefix + line));
            }
            output.offset = writer.output();
            error.offset = writer.error();
            output.reclaimed = output.offset;
            error.reclaimed = error.offset;
            log = writer;
        }
        return writer;
    }

    /** One raw stream. */
    private static final class RawFile {
        private final Path path;
        private final boolean error;
        private @Nullable FileChannel channel;
        private long offset;
        private long reclaimed;
        private long seenSize = -1;
        /** The entry for the text that was read after {@code offset}. */
        private byte[] unfinished = NO_ENTRY;

        RawFile(Path path, boolean error) {
            this.path = path;
            this.error = error;
        }

        long size() throws IOException {
            FileChannel open = open();
            return open == null ? 0 : open.size();
        }

        boolean grown() throws IOException {
            long size = size();
            if (size < offset) {
                // A container started by 0.5.0 writes to the file directly, and "> /dev/stdout" truncates it.
                offset = 0;
                reclaimed = 0;
            }
            boolean grown = size != seenSize;
            seenSize = size;
            return grown || size - offset > LineCutter.LONGEST;
        }

        Instant modified() throws IOException {
            return Files.exists(path) ? Files.getLastModifiedTime(path).toInstant() : Instant.MIN;
        }

        void take(LogWriter log, long end, boolean last) throws IOException {
            FileChannel open = open();
            if (open == null) {
                return;
            }
            long waiting = end - offset;
            if (waiting <= 0) {
                return;
            }
            byte[] chunk = new byte[(int) Math.min(CHUNK, waiting)];
            ByteBuffer buffer = ByteBuffer.wrap(chunk);
            int read = open.read(buffer, offset);
            if (read > 0) {
                boolean whole = last && offset + read >= open.size();
                Instant time = modified();
                int taken = LineCutter.cut(chunk, read, whole, error, time, log);
                offset += taken;
                unfinished = taken == read ? NO_ENTRY : LineCutter.partialEntry(chunk, taken, read, error, time);
            }
        }

        /** Frees the disk space of data that is in the log and that no follower needs. */
        void reclaim(LogWriter log, long needed) throws IOException, InterruptedException {
            long end = Math.min(offset, needed);
            if (end - reclaimed < RECLAIM_AFTER) {
                return;
            }
            ProgramResult result = Machine.run(List.of("fallocate", "--punch-hole", "--offset", "0", "--length",
                    Long.toString(end), path.toString()));
            FileChannel open = open();
            if (result.exitCode() != 0 && open != null && open.size() == end) {
                // The file system has no hole punching. A write between the size check and the truncation is lost,
                // which is rare and better than a full disk.
                Files.newByteChannel(path, StandardOpenOption.WRITE).truncate(0).close();
                offset = 0;
                end = 0;
                log.commit(error ? log.output() : 0, error ? 0 : log.error());
            }
            reclaimed = end;
        }

        void close() throws IOException {
            FileChannel open = channel;
            channel = null;
            if (open != null) {
                open.close();
            }
        }

        private @Nullable FileChannel open() throws IOException {
            if (channel == null) {
                try {
                    channel = FileChannel.open(path, StandardOpenOption.READ);
                } catch (NoSuchFileException _) {
                    return null;
                }
            }
            return channel;
        }
    }
}
