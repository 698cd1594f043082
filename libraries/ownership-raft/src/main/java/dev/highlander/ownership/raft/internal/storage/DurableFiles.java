package dev.highlander.ownership.raft.internal.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;

/**
 * Writes files so that they survive a power failure. Ratis' {@code AtomicFileOutputStream} is not used, because it
 * installs the partial file after a failed write.
 */
public final class DurableFiles {
    static final String UNFINISHED = ".begun";

    private DurableFiles() {}

    /** Replaces a file atomically. After a failure it has either its old content or all of the new. */
    public static void replace(Path file, byte[] bytes, FileAttribute<?>... attributes) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + UNFINISHED);
        Files.deleteIfExists(unfinished);
        try (FileChannel channel = FileChannel.open(unfinished,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)) {
            ByteBuffer left = ByteBuffer.wrap(bytes);
            while (left.hasRemaining()) {
                channel.write(left);
            }
            channel.force(true);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            FileUtils.deletePathQuietly(unfinished);
            throw e;
        }
        sync(file.toAbsolutePath().resolveSibling("."));
    }

    /** Syncs a file, or a directory's entries. */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Syncs a directory and everything below it. */
    public static void syncTree(Path directory) throws IOException {
        for (Path child : list(directory)) {
            syncTree(child);
        }
        sync(directory);
    }

    /** A directory's entries, by name; none if it is no directory. */
    static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
