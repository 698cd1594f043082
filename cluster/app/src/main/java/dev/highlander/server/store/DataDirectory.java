package dev.highlander.server.store;

import dev.highlander.app.cli.UserError;
import dev.highlander.io.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * A cluster's data directory, locked by one process at a time.
 *
 * <p>The operating system releases the lock when the process exits or crashes.
 */
public final class DataDirectory implements AutoCloseable {
    private final Path path;
    private final boolean temporary;
    private final FileChannel channel;

    private DataDirectory(Path path, boolean temporary, FileChannel channel) {
        this.path = path;
        this.temporary = temporary;
        this.channel = channel;
    }

    /**
     * Locks a directory, creating it if missing.
     *
     * @throws UserError if another process has locked it, or it is unusable
     */
    public static DataDirectory take(Path path) {
        try {
            Files.createDirectories(path);
            return lock(path.toRealPath(), false);
        } catch (IOException e) {
            throw new UserError("cannot use the data directory " + path + ": " + e.getMessage()
                    + "; choose another with --data-dir");
        }
    }

    /** Creates a directory that is deleted on close. */
    public static DataDirectory temporary() {
        try {
            return lock(Files.createTempDirectory("highlander-"), true);
        } catch (IOException e) {
            throw new UserError("cannot make a temporary directory: " + e.getMessage());
        }
    }

    private static DataDirectory lock(Path path, boolean temporary) throws IOException {
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
        }
        FileChannel channel = FileChannel.open(path.resolve("up.lock"), StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            String owner = Files.readString(path.resolve("up.lock"), StandardCharsets.UTF_8).strip();
            channel.close();
            throw new UserError("another highlander" + (owner.isEmpty() ? "" : " (process " + owner + ")")
                    + " runs on the data directory " + path + "; stop it, or choose another with --data-dir");
        }
        channel.truncate(0);
        channel.write(StandardCharsets.UTF_8.encode(Long.toString(ProcessHandle.current().pid())));
        return new DataDirectory(path, temporary, channel);
    }

    public Path path() {
        return path;
    }

    public Path resolve(String name) {
        return path.resolve(name);
    }

    public boolean isTemporary() {
        return temporary;
    }

    @Override
    public void close() {
        try {
            channel.close();
            if (temporary) {
                FileTree.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("closing " + path, e);
        }
    }
}
