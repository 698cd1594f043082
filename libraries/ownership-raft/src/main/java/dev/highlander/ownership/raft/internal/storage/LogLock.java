package dev.highlander.ownership.raft.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An exclusive lock on a group's files. Ratis' own lock is not enough, since a member releases it while its disk is
 * failing.
 */
public final class LogLock implements Closeable {
    /** Closing a second channel to a file would release this process's lock on it. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path file;
    private final FileChannel channel;

    private LogLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Locks a log, whose directory need not exist yet.
     *
     * @throws UnusableLogException if a node is running on it
     */
    public static LogLock acquire(Path log) throws IOException {
        Path file = log.toAbsolutePath().resolveSibling(".").toRealPath().resolve(log.getFileName() + ".lock");
        if (!HELD.add(file)) {
            throw new UnusableLogException(log + " is in use in this process; stop the node first");
        }
        try {
            // Releases up to 0.5.0 hold only Ratis' lock.
            Path ofRatis = log.resolve("in_use.lock");
            if (Files.exists(ofRatis)) {
                lock(ofRatis, log).close();
            }
            return new LogLock(file, lock(file, log));
        } catch (IOException e) {
            HELD.remove(file);
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            HELD.remove(file);
        }
    }

    private static FileChannel lock(Path file, Path log) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        boolean locked = false;
        try {
            locked = channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            // Ratis holds it in this process.
        } finally {
            if (!locked) {
                channel.close();
            }
        }
        if (!locked) {
            throw new UnusableLogException(log + " is in use; stop the node first");
        }
        return channel;
    }
}
