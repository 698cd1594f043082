package dev.highlander.controlplane.node.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.controlplane.node.internal.LogFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A log as a stream of bytes, with the options of {@code kubectl logs}.
 *
 * <p>A following stream ends when the container has ended and all it wrote was read, or within half a second of
 * {@link #close()}, which any thread may call. Any other stream ends with the line that the container has not finished
 * yet, without a line break. Reading is for one thread.
 */
public final class LogStream extends InputStream {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int BLOCK = 64 * 1024;
    private static final byte[] NEWLINE = {'\n'};
    private static final byte[] CUT = "highlander: ... output is missing here: it exceeded the limits for logs, or could not be stored ...\n"
            .getBytes(UTF_8);

    private final LogSource source;
    private final LogOptions options;
    private final byte @Nullable [] since;
    private final byte @Nullable [] until;
    private final long lastFile;
    private volatile boolean closed;

    /** Guards all below; held while reading. */
    private final ReentrantLock reading = new ReentrantLock();
    private long file;
    private @Nullable FileChannel channel;
    private long offset;
    private byte[] pending = new byte[BLOCK];
    private int pendingLength;
    private byte[] ready = new byte[BLOCK];
    private int readyFrom;
    private int readyTo;
    private long bytesLeft;
    private boolean lineBegins = true;
    private boolean ended;
    /** The last file that was opened; -1 before the first. */
    private long opened = -1;
    /** Whether files are missing before the next entry. */
    private boolean cut;

    /** Opens a log. The caller handles {@link LogOptions#previous()} by choosing the source. */
    public LogStream(LogSource source, LogOptions options) throws IOException {
        this(source, options, Optional.empty(), OptionalLong.empty());
    }

    /** The same, but only with the lines before {@code until}, and only with those of the file {@code segment}. */
    public LogStream(LogSource source, LogOptions options, Optional<Instant> until, OptionalLong segment)
            throws IOException {
        this.until = until.map(LogEntry::time).orElse(null);
        this.file = segment.orElse(0);
        this.lastFile = segment.orElse(Long.MAX_VALUE);
        this.source = source;
        this.options = options;
        this.since = options.since().map(LogEntry::time).orElse(null);
        this.bytesLeft = options.limitBytes().orElse(Long.MAX_VALUE);
        if (options.tail().isPresent()) {
            LogFiles.Position start = LogFiles.tail(source.directory(), options.tail().getAsLong());
            file = start.file();
            offset = start.offset();
        }
        if (options.since().isPresent() && source.hasArchivedOutput()) {
            skipFilesBefore(options.since().get());
        }
    }

    /** Clients poll for new lines, and an archived log can have a thousand files. */
    private void skipFilesBefore(Instant time) throws IOException {
        for (long number : LogFiles.numbers(source.directory()).tailSet(file, false)) {
            if (LogFiles.modified(LogFiles.path(source.directory(), number)).isBefore(time)) {
                file = number;
                offset = 0;
            }
        }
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
        reading.lock();
        try {
            if (!fill() || bytesLeft == 0) {
                release();
                return -1;
            }
            int count = (int) Math.min(Math.min(length, readyTo - readyFrom), bytesLeft);
            System.arraycopy(ready, readyFrom, target, from, count);
            readyFrom += count;
            bytesLeft -= count;
            return count;
        } finally {
            reading.unlock();
        }
    }

    @Override
    public int available() {
        if (!reading.tryLock()) {
            return 0;
        }
        try {
            return (int) Math.min(readyTo - readyFrom, bytesLeft);
        } finally {
            reading.unlock();
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        // A blocked reader releases the file itself.
        if (reading.tryLock()) {
            try {
                release();
            } finally {
                reading.unlock();
            }
        }
    }

    /** Fills the output buffer. Returns false at the end of the log. */
    private boolean fill() throws IOException {
        long seen = -1;
        while (readyFrom == readyTo) {
            if (closed || ended || bytesLeft == 0) {
                release();
                return false;
            }
            // Check for completion before reading, so that the final output is not missed.
            boolean complete = source.complete();
            boolean hadOutput = source.hasArchivedOutput();
            byte[] unfinished = source.unfinishedLine();
            if (!advance()) {
                if (complete || !options.follow()) {
                    ended = true;
                    if (cut || (hadOutput && opened < 0)) {
                        markCut(LogEntry.time(LogFiles.modified(LogFiles.path(source.directory(), file))), 0);
                    }
                    emitUnfinished(unfinished);
                } else {
                    seen = await(seen);
                }
            }
        }
        return true;
    }

    private void emitUnfinished(byte[] entries) throws IOException {
        if (entries.length > 0 && options.tail().orElse(1) > 0
                && LogFiles.numbers(source.directory()).higher(lastFile) == null) {
            pending = entries.clone();
            pendingLength = entries.length;
            consumeLines();
        }
    }

    private long await(long seen) throws IOException {
        try {
            return source.await(seen, POLL_INTERVAL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            release();
            throw (IOException) new InterruptedIOException("interrupted while following a log").initCause(e);
        }
    }

    /** Reads one block and converts its complete lines. Returns false if no more data is available. */
    private boolean advance() throws IOException {
        FileChannel open = open();
        if (open == null) {
            return false;
        }
        if (pendingLength == pending.length) {
            pending = Arrays.copyOf(pending, pending.length * 2);
        }
        int read = open.read(ByteBuffer.wrap(pending, pendingLength, pending.length - pendingLength), offset);
        if (read <= 0) {
            return nextFile();
        }
        offset += read;
        pendingLength += read;
        readyFrom = 0;
        readyTo = 0;
        consumeLines();
        return true;
    }

    private @Nullable FileChannel open() throws IOException {
        while (channel == null) {
            Long present = LogFiles.numbers(source.directory()).ceiling(file);
            if (present == null || present > lastFile) {
                return null;
            }
            if (present != file) {
                file = present;
                offset = 0;
            }
            try {
                channel = FileChannel.open(LogFiles.path(source.directory(), file), StandardOpenOption.READ);
                boolean follows = opened == file - 1
                        || (opened < 0 && Files.exists(LogFiles.path(source.directory(), file - 1)));
                cut |= offset == 0 && !follows && source.hasArchivedOutput();
                opened = file;
            } catch (NoSuchFileException _) {
                file++; // rotated away in between
                offset = 0;
            }
        }
        return channel;
    }

    private boolean nextFile() throws IOException {
        if (LogFiles.numbers(source.directory()).higher(file) == null) {
            return false;
        }
        // The next file exists, so this one is complete. Check it once more before moving on.
        FileChannel open = channel;
        if (open != null && open.size() > offset) {
            return true;
        }
        release();
        file++;
        offset = 0;
        pendingLength = 0;
        return true;
    }

    private void consumeLines() {
        int from = 0;
        for (int i = 0; i < pendingLength; i++) {
            if (pending[i] == '\n') {
                emit(from, i - from);
                from = i + 1;
            }
        }
        System.arraycopy(pending, from, pending, 0, pendingLength - from);
        pendingLength -= from;
    }

    private void emit(int from, int length) {
        if (!LogEntry.is(pending, from, length) || (since != null && LogEntry.before(pending, from, since))) {
            cut = false;
            return;
        }
        if (cut) {
            markCut(pending, from);
        }
        if (until != null && !LogEntry.before(pending, from, until)) {
            return;
        }
        if (options.timestamps() && lineBegins) {
            put(pending, from, LogEntry.TIME_LENGTH + 1);
        }
        put(pending, from + LogEntry.HEAD_LENGTH, length - LogEntry.HEAD_LENGTH);
        lineBegins = LogEntry.whole(pending, from);
        if (lineBegins) {
            put(NEWLINE, 0, 1);
        }
    }

    private void markCut(byte[] time, int from) {
        if (!lineBegins) {
            put(NEWLINE, 0, 1);
        }
        if (options.timestamps()) {
            put(time, from, LogEntry.TIME_LENGTH);
            put(new byte[]{' '}, 0, 1);
        }
        put(CUT, 0, CUT.length);
        lineBegins = true;
        cut = false;
    }

    private void put(byte[] bytes, int from, int length) {
        if (readyTo + length > ready.length) {
            ready = Arrays.copyOf(ready, Math.max(ready.length * 2, readyTo + length));
        }
        System.arraycopy(bytes, from, ready, readyTo, length);
        readyTo += length;
    }

    private void release() throws IOException {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }
}
