package dev.highlander.controlplane.node.internal;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The rotated files of one log, numbered in order of creation. */
public final class LogFiles {
    /** The unit in which usual file systems allocate space, also for a folder. */
    public static final long DISK_BLOCK = 4096;
    private static final String ENDING = ".log";
    private static final int BLOCK = 64 * 1024;

    private LogFiles() {}

    /**
     * A position in a log.
     *
     * @param file the file's number
     * @param offset the byte offset in that file
     */
    public record Position(long file, long offset) {}

    public static Path path(Path directory, long file) {
        return directory.resolve(String.format(Locale.ROOT, "%08d", file) + ENDING);
    }

    public static long diskSpace(long length) {
        return Math.ceilDiv(length, DISK_BLOCK) * DISK_BLOCK;
    }

    /** When a file was last written; the epoch if it is gone. */
    public static Instant modified(Path file) throws IOException {
        try {
            return Files.getLastModifiedTime(file).toInstant();
        } catch (NoSuchFileException _) {
            return Instant.EPOCH;
        }
    }

    /** The numbers of the files that exist, in order. */
    public static NavigableSet<Long> numbers(Path directory) throws IOException {
        NavigableSet<Long> numbers = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[0-9]".repeat(8) + ENDING)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                numbers.add(Long.parseLong(name.substring(0, name.length() - ENDING.length())));
            }
        } catch (NoSuchFileException | NotDirectoryException _) {
            return numbers; // nothing was written yet
        }
        return numbers;
    }

    /** Returns the start of the last {@code lines} lines, or of the log if it has fewer. */
    public static Position tail(Path directory, long lines) throws IOException {
        Position start = new Position(0, 0);
        long missing = lines;
        for (long file : numbers(directory).descendingSet()) {
            try (FileChannel channel = FileChannel.open(path(directory, file), StandardOpenOption.READ)) {
                Tail tail = tailOf(channel, missing);
                start = new Position(file, tail.offset());
                missing -= tail.lines();
            } catch (NoSuchFileException _) {
                break; // a rotation has deleted it, and all before it
            }
            if (missing == 0) {
                break;
            }
        }
        return start;
    }

    /** The last {@code wanted} lines of one file, or all if it has fewer. */
    private static Tail tailOf(FileChannel channel, long wanted) throws IOException {
        long size = channel.size();
        if (wanted == 0 || size == 0) {
            return new Tail(size, 0);
        }
        long found = 0;
        // The last byte is left out, because no line begins after it.
        for (long end = size - 1; end > 0; end -= BLOCK) {
            long begin = Math.max(0, end - BLOCK);
            byte[] block = Channels.newInputStream(channel.position(begin)).readNBytes((int) (end - begin));
            for (int i = block.length - 1; i >= 0; i--) {
                if (block[i] == '\n' && ++found == wanted) {
                    return new Tail(begin + i + 1, found);
                }
            }
        }
        return new Tail(0, found + 1);
    }

    private record Tail(long offset, long lines) {}
}
