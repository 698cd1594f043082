package dev.highlander.bench.raft.faults;

import dev.highlander.bench.election.AtExit;
import dev.highlander.bench.election.server.NotAvailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A loop-mounted file system that can be frozen with {@code fsfreeze} to simulate a stalled disk: writes block, while
 * reads continue. It needs Linux, root, a loop device, {@code mkfs.ext4}, {@code mount} and {@code fsfreeze}.
 * Thread-safe.
 *
 * <p>The directories are named {@code highlander-raft-disk-PID-NUMBER}, so that a later run can remove those left by a
 * killed process.
 */
final class StallingDisk implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StallingDisk.class);
    private static final String PREFIX = "highlander-raft-disk-";
    private static final Pattern MOUNT = Pattern
            .compile("\\S+ (?<folder>/\\S*/" + PREFIX + "(?<pid>[0-9]+)-[0-9]+)/mount .*");
    private static final Path MOUNTS = Path.of("/proc/self/mounts");
    private static final String SIZE = "96M";
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final Path folder;
    private final AtExit.Pending ending;
    // The following fields are guarded by this.
    private boolean mounted;
    private boolean frozen;
    private boolean closed;

    private StallingDisk(Path folder) {
        this.folder = folder;
        this.ending = AtExit.add(this::remove);
    }

    /**
     * Creates and mounts a disk.
     *
     * @throws NotAvailableException if a prerequisite is missing
     */
    static StallingDisk make() throws NotAvailableException, IOException, InterruptedException {
        for (String tool : new String[]{"mkfs.ext4", "mount", "umount", "fsfreeze"}) {
            if (!SystemTool.isInstalled(tool)) {
                throw new NotAvailableException("no " + tool + " on the PATH");
            }
        }
        removeLeftovers();
        StallingDisk disk = new StallingDisk(Path.of(System.getProperty("java.io.tmpdir"))
                .resolve(PREFIX + ProcessHandle.current().pid() + "-" + NUMBER.incrementAndGet()).toAbsolutePath());
        try {
            disk.mount();
            // Verify that freezing works.
            disk.stall();
            disk.thaw();
            return disk;
        } catch (IOException e) {
            disk.close();
            throw new NotAvailableException("cannot create a freezable file system (" + e.getMessage() + ")");
        } catch (InterruptedException e) {
            disk.close();
            throw e;
        }
    }

    private synchronized void mount() throws IOException, InterruptedException {
        Path image = folder.resolve("image");
        Files.createDirectories(path());
        SystemTool.run("truncate", "-s", SIZE, image.toString());
        SystemTool.run("mkfs.ext4", "-q", "-F", image.toString());
        mounted = true;
        SystemTool.run("mount", "-o", "loop", image.toString(), path().toString());
    }

    /** The mount point. */
    Path path() {
        return folder.resolve("mount");
    }

    /** Blocks all writes. */
    synchronized void stall() throws IOException, InterruptedException {
        if (!frozen && !closed) {
            frozen = true;
            SystemTool.run("fsfreeze", "-f", path().toString());
        }
    }

    /** Unblocks writes. */
    synchronized void thaw() throws IOException, InterruptedException {
        if (frozen) {
            SystemTool.run("fsfreeze", "-u", path().toString());
            frozen = false;
        }
    }

    @Override
    public void close() {
        remove();
        ending.cancel();
    }

    /** Unblocks writes, logging any failure. Call it before killing a writer, which cannot exit while it is blocked. */
    synchronized void release() {
        try {
            thaw();
        } catch (IOException e) {
            LOG.warn("event=disk-stands-still folder={}", folder, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void remove() {
        if (closed) {
            return;
        }
        release();
        closed = true;
        remove(folder, mounted);
    }

    private static void remove(Path folder, boolean mounted) {
        try {
            if (mounted) {
                // Unmount lazily, since an exiting process may still use it.
                SystemTool.run("umount", "-l", folder.resolve("mount").toString());
            }
        } catch (IOException e) {
            LOG.debug("event=disk-not-unmounted folder={}", folder, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            Files.deleteIfExists(folder.resolve("image"));
            Files.deleteIfExists(folder.resolve("mount"));
            Files.deleteIfExists(folder);
        } catch (IOException e) {
            LOG.warn("event=folder-left path={}", folder, e);
        }
    }

    /** Removes the disks left by processes that have exited. */
    private static void removeLeftovers() throws IOException, InterruptedException {
        for (String line : Files.readAllLines(MOUNTS)) {
            Matcher matcher = MOUNT.matcher(line);
            if (!matcher.matches() || ProcessHandle.of(Long.parseLong(matcher.group("pid"))).isPresent()) {
                continue;
            }
            Path left = Path.of(matcher.group("folder"));
            LOG.info("event=disk-left-over folder={}", left);
            try {
                SystemTool.run("fsfreeze", "-u", left.resolve("mount").toString());
            } catch (IOException e) {
                // The file system was not frozen.
                LOG.debug("event=disk-flows folder={}", left, e);
            }
            remove(left, true);
        }
    }
}
