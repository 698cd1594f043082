package dev.highlander.controlplane.node.logs;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.node.internal.LogFiles;
import dev.highlander.io.AtomicFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a container log as numbered files, rotating by size and deleting the oldest. Not thread-safe.
 *
 * <p>A crash of the writer neither loses nor duplicates a line:
 * <ol>
 * <li>Buffered entries are appended to the newest file.
 * <li>The cursor (that file's number and length, and the offset in each raw stream) is replaced by an atomic rename.
 * <li>A new writer truncates the file to the cursor's length, deletes later files, and resumes the streams at the
 *     cursor's offsets.
 * </ol>
 *
 * <p>A log in the node's archive is rotated in smaller files and daily, and only the archive deletes them. If a file cannot be written, its entries are
 * dropped and its number is skipped, which readers mark.
 */
public final class LogWriter implements AutoCloseable {
    /** The size at which a file is rotated, in bytes. */
    public static final long FILE_SIZE = 10L << 20;
    /** How many files are kept. */
    public static final int FILES = 5;

    private static final String CURSOR = "cursor";
    private static final long ARCHIVED_FILE_SIZE = 1L << 20;
    private static final Logger log = LoggerFactory.getLogger(LogWriter.class);

    private final Path directory;
    private final long fileSize;
    private final Path cursorDirectory;
    /** Told of the disk space that the log takes; null outside the archive. */
    private final @Nullable LongConsumer archive;
    private Instant lastWritten;
    private boolean dropping;
    private @Nullable Consumer<String> copy;
    private final ByteArrayOutputStream gathered = new ByteArrayOutputStream();
    private @Nullable FileChannel channel;
    private Cursor cursor;
    /** The last header, cached because thousands of lines in one chunk share it. */
    private byte[] head = {};
    private @Nullable Instant headTime;
    private boolean headError;
    private boolean headWhole;

    /**
     * The log's checkpoint.
     *
     * @param file the newest file's number
     * @param length its length in bytes
     * @param output the raw stdout bytes consumed
     * @param error the raw stderr bytes consumed
     */
    private record Cursor(long file, long length, long output, long error) {}

    /** Opens a log for writing, in a directory that exists, with files of {@link #FILE_SIZE}. */
    public LogWriter(Path directory) throws IOException {
        this(directory, FILE_SIZE);
    }

    LogWriter(Path directory, long fileSize) throws IOException {
        this(directory, fileSize, directory, null);
    }

    private LogWriter(Path directory, long fileSize, Path cursorDirectory, @Nullable LongConsumer archive)
            throws IOException {
        this.cursorDirectory = cursorDirectory;
        this.archive = archive;
        this.directory = directory;
        this.fileSize = fileSize;
        this.cursor = readCursor();
        for (long later : LogFiles.numbers(directory).tailSet(cursor.file(), false)) {
            Files.deleteIfExists(LogFiles.path(directory, later));
        }
        Path newest = LogFiles.path(directory, cursor.file());
        this.lastWritten = Instant.MAX;
        if (Files.exists(newest)) {
            this.lastWritten = LogFiles.modified(newest);
            try (FileChannel file = FileChannel.open(newest, StandardOpenOption.WRITE)) {
                file.truncate(cursor.length());
            }
        }
    }

    /** Opens a log in the archive, whose folder is created with the first entry. {@code growth} is told of each increase of its disk space. */
    public static LogWriter archived(Path folder, Path cursorDirectory, LongConsumer growth) throws IOException {
        return new LogWriter(folder, ARCHIVED_FILE_SIZE, cursorDirectory, growth);
    }

    /** Whether the log with its cursor in this directory has had any output. */
    public static boolean hasCommitted(Path cursorDirectory) {
        return Files.exists(cursorDirectory.resolve(CURSOR));
    }

    /** Returns the number of raw stdout bytes that are committed to the log. */
    public long output() {
        return cursor.output();
    }

    /** Returns the number of raw stderr bytes that are committed to the log. */
    public long error() {
        return cursor.error();
    }

    /** Also passes the text of each further entry to a listener. */
    public void copyTo(Consumer<String> listener) {
        copy = listener;
    }

    /** Buffers one entry until {@link #commit}. */
    public void add(Instant time, boolean error, boolean whole, byte[] text, int from, int length) {
        if (error != headError || whole != headWhole || !time.equals(headTime)) {
            head = LogEntry.head(time, error, whole);
            headTime = time;
            headError = error;
            headWhole = whole;
        }
        gathered.writeBytes(head);
        gathered.write(text, from, length);
        gathered.write('\n');
        if (copy != null) {
            copy.accept(new String(text, from, length, StandardCharsets.UTF_8));
        }
    }

    /**
     * Writes the buffered entries and the cursor.
     *
     * @param output the total raw stdout bytes consumed
     * @param error the total raw stderr bytes consumed
     */
    public void commit(long output, long error) throws IOException {
        long file = cursor.file();
        long length = cursor.length();
        Instant now = requireNonNullElse(headTime, lastWritten);
        boolean newDay = archive != null && length > 0 && now.truncatedTo(ChronoUnit.DAYS).isAfter(lastWritten);
        lastWritten = now;
        if (length >= fileSize || newDay) {
            close();
            file++;
            length = 0;
        }
        if (archive != null) {
            writeCursor(appendOrDrop(new Cursor(file, length, output, error), archive));
            return;
        }
        writeCursor(new Cursor(file, append(file, length), output, error));
        // Delete only after the cursor is written; a reader of the old cursor might need the file.
        if (length == 0 && file >= FILES) {
            Files.deleteIfExists(LogFiles.path(directory, file - FILES));
        }
    }

    private Cursor appendOrDrop(Cursor at, LongConsumer growth) throws IOException {
        try {
            long length = append(at.file(), at.length());
            long folder = at.file() == 0 && at.length() == 0 ? LogFiles.DISK_BLOCK : 0;
            growth.accept(folder + LogFiles.diskSpace(length) - LogFiles.diskSpace(at.length()));
            dropping = false;
            return new Cursor(at.file(), length, at.output(), at.error());
        } catch (ClosedByInterruptException e) {
            throw e; // the agent is stopping, and the next one resumes at the cursor
        } catch (IOException e) {
            gathered.reset();
            close();
            long next = at.file();
            if (!dropping) {
                log.warn("output is dropped until its log can be written folder={} error=\"{}\"", directory,
                        e.toString());
                dropping = true;
                next += 2;
            }
            try {
                open(next).truncate(0); // shows the gap even if nothing follows
            } catch (IOException again) {
                log.debug("cannot mark the gap in a log folder={} error=\"{}\"", directory, again.toString());
            }
            return new Cursor(next, 0, at.output(), at.error());
        }
    }

    /** Writes the buffered entries, and returns the file's new length. */
    private long append(long file, long length) throws IOException {
        FileChannel open = open(file);
        ByteBuffer bytes = ByteBuffer.wrap(gathered.toByteArray());
        gathered.reset();
        long at = length;
        while (bytes.hasRemaining()) {
            at += open.write(bytes, at);
        }
        return at;
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
            channel = null;
        }
    }

    private FileChannel open(long file) throws IOException {
        FileChannel open = channel;
        if (open == null) {
            if (archive != null) {
                Files.createDirectories(directory,
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
            open = FileChannel.open(LogFiles.path(directory, file), StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
            channel = open;
        }
        return open;
    }

    private Cursor readCursor() throws IOException {
        try {
            String[] words = Files.readString(cursorDirectory.resolve(CURSOR), StandardCharsets.US_ASCII).strip().split(
                    " ",
                    -1);
            return new Cursor(Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]),
                    Long.parseLong(words[3]));
        } catch (NoSuchFileException _) {
            return new Cursor(0, 0, 0, 0);
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
            // A power failure can leave the cursor empty. The container has exited by then, so put its output into a
            // new file.
            long last = LogFiles.numbers(directory).isEmpty() ? -1 : LogFiles.numbers(directory).last();
            return new Cursor(last + 1, 0, 0, 0);
        }
    }

    private void writeCursor(Cursor next) throws IOException {
        AtomicFile.write(cursorDirectory.resolve(CURSOR),
                next.file() + " " + next.length() + " " + next.output() + " " + next.error() + "\n");
        cursor = next;
    }
}
