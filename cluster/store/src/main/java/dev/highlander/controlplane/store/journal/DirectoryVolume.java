package dev.highlander.controlplane.store.journal;

import dev.highlander.controlplane.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link Volume} backed by a directory, which is locked against other processes while it is open. */
final class DirectoryVolume implements Volume {
    private static final String LOCK = "lock";

    /**
     * The directories that this process has open. File locks cannot track this: they are per process, and closing a
     * second descriptor of the lock file would release the lock.
     */
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    private final Path directory;
    /**
     * The lock file, or null if read-only. It is empty until the store creates its first files, and then holds a PID.
     */
    private final @Nullable FileChannel lock;
    private boolean used;

    private DirectoryVolume(Path directory, @Nullable FileChannel lock) {
        this.directory = directory;
        this.lock = lock;
    }

    /** Opens a directory read-only, ignoring its lock. */
    static DirectoryVolume readOnly(Path directory) {
        return new DirectoryVolume(directory, null);
    }

    /**
     * Opens and locks a directory, creating it with owner-only permissions if necessary.
     *
     * @throws StoreException if it is already locked
     * @throws IOException if it cannot be created or written
     */
    static DirectoryVolume open(Path directory) throws IOException {
        Files.createDirectories(directory.toAbsolutePath(), ownerOnly());
        Path real = directory.toRealPath();
        if (!OPEN.add(real)) {
            throw inUse(real, Long.toString(ProcessHandle.current().pid()));
        }
        boolean locked = false;
        try {
            DirectoryVolume volume = lock(real);
            locked = true;
            return volume;
        } finally {
            if (!locked) {
                OPEN.remove(real);
            }
        }
    }

    private static StoreException inUse(Path directory, String pid) {
        return new StoreException("the data directory " + directory + " is in use by "
                + (pid.isEmpty() ? "another process" : "process " + pid)
                + "; stop that one first or choose another directory");
    }

    /**
     * Locks a directory. If it has been used before, records this process's PID for other processes' error messages.
     */
    private static DirectoryVolume lock(Path directory) throws IOException {
        FileChannel channel = FileChannel.open(
                directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        boolean locked = false;
        try {
            if (channel.tryLock() == null) {
                throw inUse(directory, holder(channel));
            }
            DirectoryVolume volume = new DirectoryVolume(directory, channel);
            if (channel.size() > 0) {
                volume.markUsed();
            }
            locked = true;
            return volume;
        } finally {
            if (!locked) {
                channel.close();
            }
        }
    }

    private static FileAttribute<?>[] ownerOnly() {
        boolean posix = FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
        return posix
                ? new FileAttribute<?>[]{
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))}
                : new FileAttribute<?>[0];
    }

    private static String holder(FileChannel channel) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(20);
        channel.read(buffer, 0);
        return StandardCharsets.US_ASCII.decode(buffer.flip()).toString();
    }

    @Override
    public boolean wasUsed() {
        return used;
    }

    @Override
    public void markUsed() throws IOException {
        byte[] pid = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII);
        Objects.requireNonNull(lock).write(ByteBuffer.wrap(pid), 0);
        lock.truncate(pid.length);
        used = true;
    }

    @Override
    public List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            files.filter(Files::isRegularFile).forEach(file -> names.add(file.getFileName().toString()));
        }
        names.remove(LOCK);
        return names;
    }

    @Override
    public OpenFile create(String name) throws IOException {
        return new ChannelFile(FileChannel.open(
                directory.resolve(name),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE));
    }

    @Override
    public OpenFile open(String name) throws IOException {
        return new ChannelFile(lock == null
                ? FileChannel.open(directory.resolve(name), StandardOpenOption.READ)
                : FileChannel.open(directory.resolve(name), StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(
                directory.resolve(from),
                directory.resolve(to),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.delete(directory.resolve(name));
    }

    @Override
    public void force() throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public String path(String name) {
        return directory.resolve(name).toString();
    }

    @Override
    public void close() {
        if (lock == null) {
            return;
        }
        try {
            lock.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unlock " + directory, e);
        } finally {
            OPEN.remove(directory);
        }
    }

    private record ChannelFile(FileChannel channel) implements OpenFile {
        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void read(ByteBuffer buffer, long position) throws IOException {
            long from = position;
            while (buffer.hasRemaining()) {
                int count = channel.read(buffer, from);
                if (count < 0) {
                    return;
                }
                from += count;
            }
        }

        @Override
        public void write(ByteBuffer buffer, long position) throws IOException {
            long to = position;
            while (buffer.hasRemaining()) {
                to += channel.write(buffer, to);
            }
        }

        @Override
        public void truncate(long length) throws IOException {
            channel.truncate(length);
        }

        @Override
        public void force() throws IOException {
            // fdatasync is enough: it includes the metadata needed to read the data back, such as the length.
            channel.force(false);
        }

        @Override
        public void close() {
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot close a file", e);
            }
        }
    }
}
