package dev.highlander.controlplane.node.internal;

import dev.highlander.host.ArchivedLog;
import dev.highlander.host.HostProgram;
import dev.highlander.io.FileTree;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of a node's host programs, which outlive their pods: {@code NAMESPACE/KIND/NAME/ATTEMPT/SEGMENT.log}. An attempt writes there from its
 * first line on. {@link LogSweep} deletes segments, and {@code LogArchiveReader} reads them. Thread-safe.
 */
public final class LogArchive implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LogArchive.class);
    private static final Pattern NAME = Pattern.compile("[a-z0-9][-a-z0-9.]{0,252}");
    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);
    private static final Duration DISK_CHECK_INTERVAL = Duration.ofSeconds(30);
    private static final long FREE_BYTES = 1L << 30;

    private final Path root;
    private final InstantSource clock;
    private final Supplier<Set<Path>> running;
    private final Supplier<Map<Path, byte[]>> unfinishedLines;
    private final RecentLogs recent;
    /** How much may be written before the next sweep is due. */
    private final AtomicLong room = new AtomicLong();
    private final Semaphore full = new Semaphore(0);
    private volatile @Nullable Thread sweeper;

    /** {@code running} supplies the folders of the attempts that may still write, and {@code unfinishedLines} the output that those do not have yet. */
    public LogArchive(Path root, InstantSource clock, Supplier<Set<Path>> running,
            Supplier<Map<Path, byte[]>> unfinishedLines) {
        this.unfinishedLines = unfinishedLines;
        this.root = root.toAbsolutePath().normalize();
        this.clock = clock;
        this.running = running;
        this.recent = new RecentLogs(running);
    }

    /** Until this is called, the archive takes no new log and deletes none. */
    public void start(LogRetention retention) {
        sweeper = Thread.ofPlatform().name("node-log-sweep").daemon().start(() -> sweepUntilClosed(retention));
    }

    /** The folder for an attempt that is about to start, which its first output creates; empty if its log stays with the pod. */
    public Optional<Path> folderFor(Pod pod, Container container, int attemptNumber) {
        if (sweeper == null || HostProgram.of(pod.getSpec(), container).isEmpty()) {
            return Optional.empty();
        }
        ObjectMeta metadata = pod.getMetadata();
        Map<String, String> labels = metadata.getLabels();
        String run = metadata.getAnnotations().getOrDefault(ArchivedLog.RUN_ANNOTATION,
                labels.getOrDefault("job-name", ""));
        String folder = new ArchivedLog(clock.instant(), run, metadata.getName(), metadata.getUid(),
                attemptNumber).folder();
        if (ArchivedLog.parse(folder).isEmpty()) {
            return Optional.empty();
        }
        return workload(metadata.getNamespace(), labels.getOrDefault("highlander.plexobject.io/kind", ""),
                labels.getOrDefault("app", ""))
                .map(workload -> workload.resolve(folder));
    }

    /** {@code NAMESPACE/NAME} of the workload to which an attempt's folder belongs. */
    public static String workloadName(Path attempt) {
        int depth = attempt.getNameCount();
        return attempt.getName(depth - 4) + "/" + attempt.getName(depth - 2);
    }

    /** A workload's folder; empty if a name is invalid, so that none leads elsewhere. */
    public Optional<Path> workload(String namespace, String kind, String name) {
        if (!Stream.of(namespace, kind, name).allMatch(NAME.asMatchPredicate())) {
            return Optional.empty();
        }
        return Optional.of(root.resolve(namespace).resolve(kind).resolve(name));
    }

    /** The names of the attempts' folders in a workload's, oldest first. */
    public static List<String> attempts(Path workload) throws IOException {
        return FileTree.names(workload).stream().filter(name -> ArchivedLog.parse(name).isPresent()).sorted()
                .toList();
    }

    /** Those of the {@link #attempts} that have written since some time, or that have an unfinished line. */
    public List<String> attemptsSince(Path workload, Instant since) throws IOException {
        Set<String> names = new TreeSet<>(recent.writtenSince(workload, since));
        for (Path attempt : unfinishedLines.get().keySet()) {
            if (workload.equals(attempt.getParent())) {
                names.add(String.valueOf(attempt.getFileName()));
            }
        }
        return List.copyOf(names);
    }

    /** The entries for the text that a running attempt has printed after its last line break. */
    public byte[] unfinishedLine(Path attempt) {
        return unfinishedLines.get().getOrDefault(attempt, new byte[0]);
    }

    /** The time of the newest output that was deleted from a workload's folder; the epoch if there is none. */
    public static Instant deletedUntil(Path workload) throws IOException {
        return LogFiles.modified(workload.resolve(LogSweep.DELETED_UNTIL));
    }

    /** Notes that a writer has taken more disk space. */
    public void grew(long bytes) {
        if (room.addAndGet(-bytes) < 0) {
            full.release();
        }
    }

    @Override
    public void close() {
        Thread thread = sweeper;
        if (thread != null) {
            thread.interrupt();
        }
    }

    private void sweepUntilClosed(LogRetention retention) {
        Instant swept = Instant.EPOCH;
        try {
            while (true) {
                long shortage = diskShortage();
                if (room.get() < 0 || shortage > 0
                        || Duration.between(swept, clock.instant()).abs().compareTo(SWEEP_INTERVAL) >= 0) {
                    swept = clock.instant();
                    sweep(retention, shortage);
                }
                boolean _ = full.tryAcquire(DISK_CHECK_INTERVAL.toSeconds(), TimeUnit.SECONDS);
                full.drainPermits();
            }
        } catch (InterruptedException _) {
            log.debug("stopped sweeping logs");
        }
    }

    private void sweep(LogRetention retention, long shortage) {
        // A sweep reads every folder, so it makes room for more than the next line.
        long headroom = retention.maxBytes() / 20;
        room.set(headroom);
        try {
            long target = retention.maxBytes() - headroom;
            long size = new LogSweep(root, running).run(clock.instant().minus(retention.maxAge()), target, shortage);
            room.addAndGet(Math.max(0, target - size));
        } catch (UncheckedIOException e) {
            log.warn("cannot delete old logs directory={} error=\"{}\"", root, e.toString());
        }
    }

    /** How much is missing for 1 GiB of free space, or for a tenth of a smaller disk. */
    private long diskShortage() {
        File disk = root.toFile();
        return Math.max(0, Math.min(FREE_BYTES, disk.getTotalSpace() / 10) - disk.getUsableSpace());
    }
}
