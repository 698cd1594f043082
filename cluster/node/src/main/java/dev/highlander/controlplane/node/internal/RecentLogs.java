package dev.highlander.controlplane.node.internal;

import dev.highlander.host.ArchivedLog;
import dev.highlander.io.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds the attempts that have written since some time, without opening the folder of each earlier one. Clients poll for this, so it remembers which
 * attempts the last search has ruled out. Thread-safe.
 */
final class RecentLogs {
    /** A writer starts a new segment each day, which changes its folder. The hour allows for output that is stored late. */
    private static final Duration SEGMENT_SPAN = Duration.ofHours(25);
    /** A file's time comes from a coarser clock than that of its lines. */
    private static final Duration FILE_TIME_LAG = Duration.ofMillis(20);
    private static final int MAX_WORKLOADS = 32;

    private final Supplier<Set<Path>> running;
    /** By a workload's folder. Guarded by this. */
    private final SequencedMap<Path, Search> searches = new LinkedHashMap<>();

    /**
     * All attempts up to {@code newest} had ended without output after {@code since}, except those that are {@code open}.
     *
     * @param checksum of their names: a folder appears with its first output, so one with an earlier name may come later
     */
    private record Search(Instant since, String newest, long checksum, Set<String> open) {
        boolean rulesOut(String name) {
            return name.compareTo(newest) <= 0 && !open.contains(name);
        }
    }

    RecentLogs(Supplier<Set<Path>> running) {
        this.running = running;
    }

    /** The names of those attempts' folders in a workload's, oldest first. */
    synchronized List<String> writtenSince(Path workload, Instant since) throws IOException {
        List<String> names = FileTree.names(workload).stream().filter(name -> Character.isDigit(name.charAt(0)))
                .toList();
        Set<String> open = new HashSet<>();
        running.get().forEach(folder -> open.add(String.valueOf(folder.getFileName())));
        Search last = searches.get(workload);
        if (last != null && (since.isBefore(last.since) || last.checksum != checksum(names, last.newest))) {
            last = null;
        }
        List<String> found = new ArrayList<>();
        for (String name : names) {
            boolean isCandidate = last == null || !last.rulesOut(name) || open.contains(name);
            if (isCandidate && hasWritten(workload.resolve(name), since) && ArchivedLog.parse(name).isPresent()) {
                found.add(name);
            }
        }
        open.addAll(found);
        String newest = names.isEmpty() ? "" : Collections.max(names);
        searches.putLast(workload, new Search(since, newest, checksum(names, newest), open));
        if (searches.size() > MAX_WORKLOADS) {
            searches.pollFirstEntry();
        }
        Collections.sort(found);
        return found;
    }

    private static boolean hasWritten(Path attempt, Instant since) throws IOException {
        if (LogFiles.modified(attempt).plus(SEGMENT_SPAN).isBefore(since)) {
            return false;
        }
        NavigableSet<Long> segments = LogFiles.numbers(attempt);
        return !segments.isEmpty()
                && !LogFiles.modified(LogFiles.path(attempt, segments.last())).plus(FILE_TIME_LAG).isBefore(since);
    }

    private static long checksum(List<String> names, String newest) {
        return names.stream().filter(name -> name.compareTo(newest) <= 0).mapToLong(String::hashCode).sum();
    }
}
