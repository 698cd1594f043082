package dev.highlander.ownership.raft.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group's files while Ratis does not have them open. Their <i>readable part</i> is the newest intact snapshot and the
 * unbroken run of entries after it. Anything else is either harmless, such as a torn append, or {@link #damage}. The
 * caller holds the {@link LogLock}.
 */
public final class StoredLog {
    static final String SEGMENTS = "current";
    static final String SNAPSHOTS = "sm";
    private static final Logger LOG = LoggerFactory.getLogger(StoredLog.class);

    private final Path log;
    private final List<SnapshotFile> snapshots = new ArrayList<>();
    private final List<Segment> segments = new ArrayList<>();
    private final List<Segment> torn = new ArrayList<>();
    /** The files outside the readable part. */
    private final List<Path> surplus = new ArrayList<>();
    private final List<String> damage = new ArrayList<>();
    private RaftStorageMetadata vote = RaftStorageMetadata.getDefault();
    private long highestIndex = -1;

    private StoredLog(Path log) {
        this.log = log;
    }

    /**
     * Reads all files.
     *
     * @param synced the last index that this member can have acknowledged, if it has just closed the log and so knows
     */
    public static StoredLog read(Path log, OptionalLong synced) throws IOException {
        StoredLog stored = new StoredLog(log);
        stored.undoInterruptedInstall();
        stored.readSnapshots();
        stored.readSegments(synced.orElse(Long.MAX_VALUE));
        stored.readMetadata();
        if (stored.last().getIndex() < synced.orElse(-1)) {
            stored.missing(synced.getAsLong());
        }
        return stored;
    }

    /** Describes each loss of data that may have been acknowledged; empty for an intact log. */
    public List<String> damage() {
        return List.copyOf(damage);
    }

    /** The end of the readable part; index -1 if it is empty. */
    public TermIndex last() {
        return segments.isEmpty() || segments.getLast().last().getIndex() < snapshot().getIndex()
                ? snapshot()
                : segments.getLast().last();
    }

    /** The highest index of which there is a trace, readable or not. */
    public long highestIndex() {
        return highestIndex;
    }

    /** The highest known term. */
    public long term() {
        return Math.max(vote.getTerm(), last().getTerm());
    }

    /**
     * Reduces the files to the readable part, and makes that durable. After a failed sync the kernel may serve pages that never reached the disk,
     * also to the next process, and a second sync skips them. So the open segment and the vote are written again. All other files got their names
     * only after a successful sync.
     */
    public void rewrite() throws IOException {
        Files.createDirectories(log.resolve(SEGMENTS));
        Files.createDirectories(log.resolve(SNAPSHOTS));
        deleteTemporaryFiles();
        for (Segment segment : torn) {
            keepCopy(segment);
        }
        for (SnapshotFile snapshot : snapshots) {
            snapshot.completeChecksum();
        }
        DurableFiles.syncTree(log.resolve(SNAPSHOTS));
        DurableFiles.sync(log);
        for (Path file : surplus) {
            Files.deleteIfExists(file);
        }
        for (Segment segment : segments) {
            if (segment.open() || segment.tail() != Segment.Tail.CLEAN) {
                rewriteSegment(segment);
            }
        }
        VoteFile.write(log, vote);
        DurableFiles.sync(log.resolve(".."));
    }

    /** Ratis installs a leader's snapshot with two renames, and acknowledges it after the second. */
    private void undoInterruptedInstall() throws IOException {
        for (Path file : DurableFiles.list(log).reversed()) {
            if (file.toFile().getName().startsWith(SNAPSHOTS + ".tmp") && Files.notExists(log.resolve(SNAPSHOTS))) {
                Files.move(file, log.resolve(SNAPSHOTS));
            }
        }
    }

    private void readSnapshots() throws IOException {
        for (SnapshotFile snapshot : SnapshotFile.list(log)) {
            highestIndex = Math.max(highestIndex, snapshot.last().getIndex());
            if (snapshot.isIntact()) {
                snapshots.add(snapshot);
                continue;
            }
            surplus.addAll(List.of(snapshot.path(), snapshot.checksumPath()));
            if (snapshots.isEmpty()) {
                damage.add(snapshot.path().getFileName() + " is damaged");
            }
        }
    }

    private void readSegments(long synced) throws IOException {
        List<Segment> all = SegmentReader.readAll(log);
        for (Segment segment : all) {
            highestIndex = Math.max(highestIndex, segment.last().getIndex());
            chain(segment);
            if (segment.tail() == Segment.Tail.CLEAN) {
                continue;
            }
            boolean unacknowledged = segment.tail() == Segment.Tail.TORN || segment.last().getIndex() >= synced;
            if (unacknowledged && segment.equals(all.getLast())) {
                torn.add(segment);
            } else {
                damage.add(segment.path().getFileName() + " is damaged at byte " + segment.readable().size()
                        + ", after entry "
                        + segment.last().getIndex());
            }
        }
        if (!segments.isEmpty() && segments.getLast().last().getIndex() < snapshot().getIndex()) {
            segments.clear();
        }
        all.stream().filter(segment -> !segments.contains(segment)).map(Segment::path).forEach(surplus::add);
    }

    /** Adds a segment to the readable part, if it continues that. */
    private void chain(Segment segment) {
        if (segment.first() > last().getIndex() + 1) {
            missing(segment.first() - 1);
            return;
        }
        if (segment.isEmpty()) {
            return;
        }
        if (!segments.isEmpty() && segment.first() != segments.getLast().last().getIndex() + 1) {
            if (last().getIndex() > snapshot().getIndex()) {
                damage.add(segment.path().getFileName() + " overlaps the segment before it");
                return;
            }
            // Left by a compaction that failed or was interrupted. The snapshot covers them, and the gap.
            segments.clear();
        }
        segments.add(segment);
    }

    /** Reports missing entries, unless earlier damage already explains the gap. */
    private void missing(long upTo) {
        if (damage.isEmpty()) {
            damage.add("entries " + (last().getIndex() + 1) + " to " + upTo + " are missing");
        }
    }

    private void readMetadata() throws IOException {
        Optional<RaftStorageMetadata> stored = VoteFile.read(log);
        vote = stored.orElse(vote);
        if (stored.isEmpty() && highestIndex >= 0) {
            damage.add("raft-meta, which holds the vote, is missing or damaged");
        }
        if (MembershipFile.read(log).isEmpty()) {
            surplus.add(MembershipFile.path(log));
            // A new member stores its first snapshot before the members, and may have stopped in between.
            boolean expected = !segments.isEmpty() || Files.exists(MembershipFile.path(log));
            if (expected && !snapshots.isEmpty() && segments.stream().noneMatch(Segment::hasMembership)) {
                damage.add("raft-meta.conf, which lists the members, is missing or damaged");
            }
        }
    }

    private TermIndex snapshot() {
        return snapshots.isEmpty() ? TermIndex.INITIAL_VALUE : snapshots.getFirst().last();
    }

    private void deleteTemporaryFiles() throws IOException {
        FileUtils.deleteFully(log.resolve("tmp"));
        for (String directory : List.of(SEGMENTS, SNAPSHOTS)) {
            for (Path file : DurableFiles.list(log.resolve(directory))) {
                if (file.toString().endsWith(DurableFiles.UNFINISHED)) {
                    Files.delete(file);
                }
            }
        }
    }

    private void keepCopy(Segment segment) throws IOException {
        Path copy = log.resolve("torn-" + segment.path().getFileName() + "-at-" + segment.readable().size());
        DurableFiles.replace(copy, Files.readAllBytes(segment.path()));
        LOG.warn("event=raft-torn-append-cut after-entry={} copy={}", segment.last().getIndex(), copy);
    }

    private void rewriteSegment(Segment segment) throws IOException {
        // Write the bytes that were validated. A second read could differ if the kernel has dropped unsynced pages.
        DurableFiles.replace(segment.path(), segment.readable().toByteArray());
        if (!segment.open() || !segment.equals(segments.getLast())) {
            Files.move(segment.path(),
                    segment.path().resolveSibling("log_" + segment.first() + "-" + segment.last().getIndex()));
        }
    }
}
