package dev.highlander.controlplane.node.internal;

import dev.highlander.io.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass of deletions in a {@link LogArchive}. It never takes the segment that a running attempt writes to.
 *
 * <ol>
 * <li>Delete the segments that are too old.
 * <li>While the rest is too large, delete the oldest segment of the largest workload.
 * <li>While the disk is low, go on in the same way, but leave each workload its newest segment, and all together a
 *     twentieth of the size limit. Another program may have filled the disk, and these logs tell what came of that.
 * </ol>
 *
 * @param running supplies the folders of the running attempts
 */
record LogSweep(Path root, Supplier<Set<Path>> running) {
    /** An empty file in a workload's folder, with the modification time of the newest segment that was deleted. */
    static final String DELETED_UNTIL = "deleted-until";
    private static final int FLOOR_DIVISOR = 20;
    private static final Logger log = LoggerFactory.getLogger(LogSweep.class);

    /** Returns the disk space that the logs take afterwards. {@code shortage} is how many bytes the disk needs. */
    long run(Instant oldest, long maxBytes, long shortage) {
        List<Workload> workloads = new ArrayList<>();
        for (Path folder : workloadFolders()) {
            Workload workload = new Workload(folder, running);
            try {
                workload.expireAndMeasure(oldest);
            } catch (IOException e) {
                warn(folder, e);
            }
            workloads.add(workload);
        }
        long before = size(workloads);
        shrink(workloads, maxBytes, false);
        shrink(workloads, Math.max(before - shortage, maxBytes / FLOOR_DIVISOR), true);
        return size(workloads);
    }

    private List<Path> workloadFolders() {
        List<Path> namespaces = subfolders(List.of(root));
        List<Path> kinds = subfolders(namespaces);
        return subfolders(kinds);
    }

    /** Follows links, because the root may lead to another disk. */
    private static List<Path> subfolders(List<Path> parents) {
        List<Path> found = new ArrayList<>();
        for (Path parent : parents) {
            try {
                for (String name : FileTree.names(parent)) {
                    if (!name.equals("lost+found") && Files.isDirectory(parent.resolve(name))) {
                        found.add(parent.resolve(name));
                    }
                }
            } catch (IOException e) {
                warn(parent, e);
            }
        }
        return found;
    }

    /** One folder's error must not keep the other logs from being deleted. */
    private static void warn(Path folder, IOException error) {
        log.warn("cannot delete old logs directory={} error=\"{}\"", folder, error.toString());
    }

    private static void shrink(List<Workload> workloads, long target, boolean keepNewest) {
        Queue<Workload> largestFirst = new PriorityQueue<>(
                Comparator.comparingLong((Workload workload) -> workload.bytes).reversed());
        largestFirst.addAll(workloads);
        long excess = size(workloads) - target;
        while (excess > 0 && !largestFirst.isEmpty()) {
            Workload largest = largestFirst.remove();
            long before = largest.bytes;
            try {
                if (largest.deleteOldest(keepNewest)) {
                    excess -= before - largest.bytes;
                    largestFirst.add(largest);
                }
            } catch (IOException e) {
                warn(largest.folder, e);
            }
        }
    }

    private static long size(List<Workload> workloads) {
        return workloads.stream().mapToLong(workload -> workload.bytes).sum();
    }

    private static final class Workload {
        private final Path folder;
        private final Supplier<Set<Path>> running;
        /** The attempts that may have something to delete, oldest first; listed only for a workload that must shrink. */
        private @Nullable Deque<String> candidates;
        private long bytes;

        Workload(Path folder, Supplier<Set<Path>> running) {
            this.folder = folder;
            this.running = running;
        }

        void expireAndMeasure(Instant oldest) throws IOException {
            for (String name : LogArchive.attempts(folder)) {
                Path attempt = folder.resolve(name);
                NavigableSet<Long> numbers = LogFiles.numbers(attempt);
                bytes += LogFiles.DISK_BLOCK;
                for (long number : numbers) {
                    Path segment = LogFiles.path(attempt, number);
                    bytes += LogFiles.diskSpace(Files.size(segment));
                    boolean last = number == numbers.last();
                    if (LogFiles.modified(segment).isBefore(oldest) && !(last && running.get().contains(attempt))) {
                        delete(attempt, segment, last);
                    }
                }
            }
        }

        /** Returns false if it has nothing left to give up. */
        boolean deleteOldest(boolean keepNewest) throws IOException {
            if (candidates == null) {
                candidates = new ArrayDeque<>(LogArchive.attempts(folder));
            }
            for (; !candidates.isEmpty(); candidates.removeFirst()) {
                Path attempt = folder.resolve(candidates.getFirst());
                boolean keepLast = running.get().contains(attempt) || (keepNewest && candidates.size() == 1);
                NavigableSet<Long> numbers = LogFiles.numbers(attempt);
                if (numbers.size() > (keepLast ? 1 : 0)) {
                    delete(attempt, LogFiles.path(attempt, numbers.first()), numbers.size() == 1);
                    return true;
                }
            }
            return false;
        }

        private void delete(Path attempt, Path segment, boolean last) throws IOException {
            Instant written = LogFiles.modified(segment);
            bytes -= LogFiles.diskSpace(Files.size(segment));
            Files.delete(segment);
            if (last && LogFiles.numbers(attempt).isEmpty()) {
                FileTree.delete(attempt);
                bytes -= LogFiles.DISK_BLOCK;
            }
            markDeleted(written);
        }

        /** A failure must not stop the sweep, which may be about to free a full disk. */
        private void markDeleted(Instant written) {
            Path mark = folder.resolve(DELETED_UNTIL);
            try {
                if (LogFiles.modified(mark).isBefore(written)) {
                    Files.setLastModifiedTime(Files.write(mark, new byte[0]), FileTime.from(written));
                }
            } catch (IOException e) {
                log.warn("cannot record that logs were deleted file={} error=\"{}\"", mark, e.toString());
            }
        }
    }
}
