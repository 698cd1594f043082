package dev.highlander.ownership.fence;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.StaleEpochException;
import dev.highlander.ownership.internal.LibraryThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Protects files from the writes of a former owner, by keeping the highest epoch in a file next to them. The highest
 * epoch is synced to disk before its owner acts. Thread-safe.
 *
 * <pre>{@code
 * FileFence fence = FileFence.open(folder.resolve("report.fence"));
 * …
 * fence.replace(ownership, folder.resolve("report.csv"), bytes);
 * }</pre>
 *
 * <p><strong>Guarantee:</strong> once a new owner has raised the fence, no write of a former owner succeeds. This holds
 * if all processes change the files only through {@link #run} or {@link #replace}, on a file system with working locks:
 * a local one, or NFS 4 or later. A write holds the lock on {@code <file>.lock} from its check to its end. So an old
 * owner that is paused inside a write blocks its successor until it resumes or is killed, which the successor's elector
 * reports. It does not cover writers that bypass it, or a disk that loses synced data.
 *
 * <p>The file holds the epoch, the holder and the lease, and is replaced atomically. It fences one lease. Another
 * lease, such as a renamed one, can take it over only with a higher epoch.
 */
public final class FileFence implements Fence {
    private static final String HOLDER = "holder ";
    private static final String LEASE = "lease ";
    private static final String UNCLAIMED = "-";
    private static final long PATIENCE_SECONDS = 1;
    /** One lock for each fence file, by its real path. File locks exclude other processes, but not other threads. */
    private static final ConcurrentMap<Path, ReentrantLock> threads = new ConcurrentHashMap<>();

    private final Path file;
    private final Executor executor;
    private final ReentrantLock thread;

    private FileFence(Path file, Executor executor, ReentrantLock thread) {
        this.file = file;
        this.executor = executor;
        this.thread = thread;
    }

    /** Like {@link #open(Path, Executor)}, with a separate thread for raising the fence. */
    public static FileFence open(Path file) throws IOException {
        return open(file, LibraryThreads.bounded("file-fence", 1));
    }

    /**
     * Opens a fence. A missing file means that no epoch has been seen.
     *
     * @param file stores the epoch; its directory must exist
     * @param executor runs the blocking I/O that raises the fence
     * @throws IOException if the file is unreadable or is not a fence file
     */
    public static FileFence open(Path file, Executor executor) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (folder == null || file.getFileName() == null) {
            throw new IOException("fence: " + file + ", expected a file in a folder");
        }
        Path real = folder.toRealPath().resolve(file.getFileName());
        FileFence fence = new FileFence(real, executor, threads.computeIfAbsent(real, ignored -> new ReentrantLock()));
        // What can't be read is better told now than to the first owner.
        fence.read();
        return fence;
    }

    @Override
    public CompletionStage<Answer> raise(LeaseName lease, HolderId holder, Epoch epoch) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return epoch.equals(Epoch.NONE)
                        ? new Answer(false, read().epoch)
                        : raiseNow(lease, holder, epoch);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new FenceException(file + ": interrupted while raising it to epoch " + epoch, e);
            } catch (IOException e) {
                throw new FenceException("raising a fence to epoch " + epoch + ": " + e.getMessage(), e);
            }
        }, executor);
    }

    /**
     * Runs a write under the fence's lock, unless the ownership's epoch is stale.
     *
     * @param effect the write
     * @throws StaleEpochException if a newer owner has raised the fence; the write is not run, and the ownership is
     *     marked as fenced
     * @throws IOException if the write throws it, or the fence cannot be read or written
     * @throws InterruptedException if interrupted while waiting for the lock, or if the write throws it
     */
    public void run(Ownership ownership, Effect effect) throws IOException, InterruptedException {
        try {
            run(ownership.lease(), ownership.epoch(), effect);
        } catch (StaleEpochException e) {
            ownership.markFenced(e);
            throw e;
        }
    }

    /**
     * Like {@link #run(Ownership, Effect)}, for a caller that has only the lease's name and epoch, for example from a
     * request.
     */
    public void run(LeaseName lease, Epoch epoch, Effect effect) throws IOException, InterruptedException {
        thread.lockInterruptibly();
        try (FileChannel channel = lockFile(); FileLock ignored = channel.lock()) {
            Mark mark = markFor(lease, epoch);
            if (mark.epoch.isAfter(epoch)) {
                throw new StaleEpochException(lease, epoch, mark.epoch);
            }
            if (epoch.isAfter(mark.epoch)) {
                write(file, new Mark(epoch, UNCLAIMED, lease.value()).bytes());
            }
            effect.run();
        } finally {
            thread.unlock();
        }
    }

    /**
     * Replaces a file atomically, unless the ownership's epoch is stale. Readers see the old or the new content, even
     * after a crash.
     *
     * @param target the file to replace or create; its directory must exist
     * @param content the new content
     * @throws StaleEpochException if a newer owner has raised the fence; the file is unchanged, and the ownership is
     *     marked as fenced
     * @throws IOException if the fence or the file cannot be read or written
     * @throws InterruptedException if interrupted while waiting for the lock; the file is unchanged
     */
    public void replace(Ownership ownership, Path target, byte[] content) throws IOException, InterruptedException {
        run(ownership, () -> write(target, content));
    }

    private Answer raiseNow(LeaseName lease, HolderId holder, Epoch epoch) throws IOException, InterruptedException {
        // An elector asks again and again: those who ask must not queue up behind an effect that doesn't end.
        if (!thread.tryLock(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException(file + " is held by an effect, or an older attempt to raise it, of this process");
        }
        try (FileChannel channel = lockFile(); FileLock ignored = channel.lock()) {
            Mark mark = markFor(lease, epoch);
            boolean claims = epoch.isAfter(mark.epoch)
                    || (epoch.equals(mark.epoch) && mark.holder.equals(UNCLAIMED));
            if (claims) {
                mark = new Mark(epoch, holder.toString(), lease.value());
                write(file, mark.bytes());
            }
            return new Answer(mark.epoch.equals(epoch) && mark.holder.equals(holder.toString()), mark.epoch);
        } finally {
            thread.unlock();
        }
    }

    private FileChannel lockFile() throws IOException {
        return FileChannel.open(file.resolveSibling(file.getFileName() + ".lock"), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    /**
     * Reads the fence's state. Another lease may take the file over only with a higher epoch, because two leases that
     * shared it would keep rejecting each other.
     */
    private Mark markFor(LeaseName lease, Epoch epoch) throws IOException {
        Mark mark = read();
        boolean another = !mark.lease.isEmpty() && !mark.lease.equals(lease.value());
        if (another && !epoch.isAfter(mark.epoch)) {
            throw new IOException(file + " is the fence of lease " + mark.lease + " with epoch " + mark.epoch
                    + ", expected of lease " + lease + " an epoch above that, or a file of its own");
        }
        return mark;
    }

    private Mark read() throws IOException {
        List<String> lines;
        try {
            lines = Files.readAllLines(file, StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return new Mark(Epoch.NONE, UNCLAIMED, "");
        }
        String number = lines.isEmpty() ? "" : lines.getFirst().strip();
        try {
            return new Mark(new Epoch(Long.parseLong(number)), after(HOLDER, lines, UNCLAIMED),
                    after(LEASE, lines, ""));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " holds \"" + number + "\" where a number is expected: write the highest epoch"
                    + " into it that anything it protects carries", e);
        }
    }

    private static String after(String key, List<String> lines, String otherwise) {
        return lines.stream().filter(line -> line.startsWith(key)).map(line -> line.substring(key.length()).strip())
                .findFirst().orElse(otherwise);
    }

    /** Replaces a file atomically: writes a temporary file, syncs it, and renames it. */
    private static void write(Path target, byte[] content) throws IOException {
        Path whole = target.toAbsolutePath();
        Path aside = whole.resolveSibling(whole.getFileName() + ".new");
        try (FileChannel channel = FileChannel.open(aside, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer left = ByteBuffer.wrap(content);
            while (left.hasRemaining()) {
                channel.write(left);
            }
            channel.force(true);
        }
        Files.move(aside, whole, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        try (FileChannel folder = FileChannel.open(whole.resolveSibling("."), StandardOpenOption.READ)) {
            folder.force(true);
        }
    }

    private record Mark(Epoch epoch, String holder, String lease) {
        byte[] bytes() {
            return (epoch + "\n" + HOLDER + holder + "\n" + LEASE + lease + "\n").getBytes(StandardCharsets.UTF_8);
        }
    }

    /** A write to the protected files. */
    @FunctionalInterface
    public interface Effect {
        /** Performs the write. */
        void run() throws IOException, InterruptedException;
    }
}
