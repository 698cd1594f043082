package dev.highlander.ownership.raft;

import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.raft.internal.storage.DurableFiles;
import dev.highlander.ownership.raft.internal.storage.LogLock;
import dev.highlander.ownership.raft.internal.storage.MembershipFile;
import dev.highlander.ownership.raft.internal.storage.SnapshotFile;
import dev.highlander.ownership.raft.internal.storage.StoredLog;
import dev.highlander.ownership.raft.internal.storage.SyncedIndex;
import dev.highlander.ownership.raft.internal.storage.UnusableLogException;
import dev.highlander.ownership.raft.internal.storage.VoteFile;
import dev.highlander.ownership.raft.membership.Origin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes one group's log in Ratis, and takes the member out of service when a write fails.
 *
 * <ol>
 * <li>The thread whose write fails calls {@link #fail}, before anything is acknowledged. From then on
 *     {@link RequestGate} rejects all requests.
 * <li>Ratis' part of the group is closed, since its memory is ahead of its disk. A leader so stops its heartbeats.
 * <li>{@link GroupLifecycle} calls {@link #open} until the files can be written again. The member continues from them,
 *     as after a crash.
 * </ol>
 */
final class GroupStorage {
    private static final Logger LOG = LoggerFactory.getLogger(GroupStorage.class);
    /** Must fit on the disk before a failed member returns, or it would fail again with its next segment. */
    private static final int HEADROOM = 256 * 1024;

    private final String group;
    private final RaftGroupId id;
    private final Path folder;
    private final Path log;
    private final ClientId self = ClientId.randomId();
    private final AtomicBoolean failedSinceOpening = new AtomicBoolean();
    private volatile String failure = "";
    private volatile String stall = "";
    private volatile boolean reopening;
    private volatile long unwrittenBytes;
    private volatile @Nullable LogEntryProto unwrittenMembership;
    private volatile SyncedIndex synced = new SyncedIndex();
    private volatile RaftServer.@Nullable Division division;
    private volatile @Nullable LogLock lock;
    private volatile @Nullable DivisionInfo lastOpened;
    // Confined to the thread of the {@link GroupLifecycle}.
    private OptionalLong syncedAtClose = OptionalLong.empty();

    GroupStorage(String group, Path folder) {
        this.group = group;
        this.id = RatisSettings.groupId(group);
        this.folder = folder;
        this.log = folder.resolve(id.getUuid().toString());
    }

    Path directory() {
        return log;
    }

    /** Why the log cannot be used; empty if it can. */
    String failure() {
        return failure;
    }

    /** Why the log cannot be written, or not in time; empty if it can. */
    String problem() {
        String failed = failure;
        return failed.isEmpty() ? stall : failed;
    }

    /** Records the finding of the {@link DiskMonitor}. A stalled member stays in service, because a quorum may need it. */
    void setStalled(boolean stalled, Duration limit) {
        if (stalled && stall.isEmpty()) {
            stall = "the disk of " + log + " is hung or too slow: entries wait over " + limit.toMillis()
                    + " ms to be synced; check the disk and the CPU, or raise the lease's TTL";
            LOG.warn("group={} event=raft-disk-stalled reason=\"{}\"", group, stall);
        } else if (!stalled && !stall.isEmpty()) {
            stall = "";
            LOG.info("group={} event=raft-disk-recovered log={}", group, log);
        }
    }

    /** Why this member must not respond; empty if it may. Ratis would tell the others that a closed log does not exist. */
    String unavailable() {
        String failed = failure;
        return failed.isEmpty() && reopening ? "the log is being reopened" : failed;
    }

    /**
     * Checks and rewrites the files, and starts Ratis on them.
     *
     * @param members the group, unless the log says otherwise
     * @throws UnusableLogException if the log is damaged or in use
     */
    void open(RaftServer server, RaftGroup members) throws IOException {
        if (lock == null) {
            lock = LogLock.acquire(log);
        }
        prepareFiles();
        synced = new SyncedIndex();
        failedSinceOpening.set(false);
        try {
            check(server.groupManagement(
                    GroupManagementRequest.newAdd(self, server.getId(), CallId.getAndIncrement(), members, false)));
        } catch (IOException | IllegalStateException e) {
            // Ratis forgets a group that fails to start, and leaves its directory locked.
            RaftServer.Division started = division;
            division = null;
            if (started != null) {
                started.close();
            }
            throw new IOException(e);
        }
        opened();
    }

    private void prepareFiles() throws IOException {
        LogEntryProto membership = unwrittenMembership;
        if (membership != null) {
            MembershipFile.write(log, membership);
            unwrittenMembership = null;
        }
        StoredLog stored = StoredLog.read(log, syncedAtClose);
        if (!stored.damage().isEmpty()) {
            throw new UnusableLogException("raft group " + group + ": the log in " + log + " can't be read: "
                    + String.join("; ", stored.damage()) + "; " + remedy());
        }
        stored.rewrite();
        if (!failure.isEmpty()) {
            Path probe = log.resolve("probe");
            DurableFiles.replace(probe, new byte[Math.toIntExact(HEADROOM + unwrittenBytes)]);
            Files.delete(probe);
        }
    }

    private synchronized void opened() {
        reopening = false;
        if (!failure.isEmpty() && !failedSinceOpening.get()) {
            failure = "";
            unwrittenBytes = 0;
            LOG.info("group={} event=raft-log-recovered log={}", group, log);
        }
    }

    String remedy() {
        return "if the others have a quorum, discard this node's log so that it rejoins: highlander raft recover --forget --data-dir "
                + folder + " --group " + group + "; if not, --alone keeps the readable part";
    }

    /** Removes the group from the Ratis server, if it is open. The files are kept. */
    void close(RaftServer server) throws IOException {
        RaftServer.Division open = division;
        if (open == null) {
            return;
        }
        reopening = true;
        try {
            check(server.groupManagement(GroupManagementRequest.newRemove(self, server.getId(),
                    CallId.getAndIncrement(), id, false, false)));
        } finally {
            syncedAtClose = OptionalLong.of(syncedIndex());
            division = null;
        }
    }

    /** Moves the closed log aside, and returns its new path. */
    Path discard() throws IOException {
        Path aside = LogFolders.setAside(log, true);
        Origin.forget(folder, id.getUuid());
        syncedAtClose = OptionalLong.empty();
        unwrittenMembership = null;
        failure = "";
        reopening = false;
        return aside;
    }

    /** Whether Ratis is still closing the files on another thread. Its server does not wait for that. */
    boolean isClosing() {
        DivisionInfo info = lastOpened;
        return info != null && info.getLifeCycleState() == LifeCycle.State.CLOSING;
    }

    /** Releases the log's file lock. Call it after the server has stopped. */
    void unlock() {
        IOUtils.cleanup(LOG, lock);
    }

    /** Takes the member out of service. Does not block, so Ratis' threads may call it with their locks held. */
    synchronized void fail(String what, Throwable cause) {
        boolean first = !failedSinceOpening.getAndSet(true);
        String reason = cause instanceof UnusableLogException
                ? String.valueOf(cause.getMessage())
                : "cannot write the " + what + " in " + log + ": " + describe(cause)
                        + "; this member rejoins when the disk works again";
        if ((first || cause instanceof UnusableLogException) && !reason.equals(failure)) {
            failure = reason;
            LOG.error("group={} event=raft-log-failed reason=\"{}\"", group, reason, cause);
        }
        RaftServer.Division open = division;
        if (first && open != null) {
            LibraryThreads.named("raft-stop-" + group).start(open::close);
        }
    }

    /** Like {@link #fail}. The member returns only when there is room for a snapshot of that size. */
    void failSnapshot(long bytes, Throwable cause) {
        unwrittenBytes = bytes;
        fail("snapshot", cause);
    }

    /** Some file system errors have only a path as their message. */
    private static String describe(Throwable cause) {
        return cause instanceof FileSystemException ? cause.toString() : RaftAdmin.reason(cause);
    }

    // The state machine calls the following methods on behalf of Ratis.

    void starting(RaftServer.Division started) throws IOException {
        division = started;
        lastOpened = started.getInfo();
        // A candidate's vote for itself is the last call from Ratis before it becomes the leader.
        VoteFile.install(started.getRaftStorage(), () -> JointMembership.dropOldListeners(started),
                cause -> fail("vote", cause));
    }

    /** Ratis only logs a failure to store the members, and may have emptied the file. */
    void verifyMembership(LogEntryProto entry) {
        try {
            if (!MembershipFile.read(log).equals(Optional.of(entry))) {
                MembershipFile.write(log, entry);
            }
        } catch (IOException e) {
            unwrittenMembership = entry;
            fail("membership", e);
        }
    }

    SingleFileSnapshotInfo writeSnapshot(TermIndex last, byte[] state) throws IOException {
        try {
            return SnapshotFile.of(log, last).write(state);
        } catch (IOException e) {
            failSnapshot(state.length, e);
            throw e;
        }
    }

    /** Ratis is about to replace the log with a leader's snapshot, which it never syncs. */
    void installingSnapshot() {
        try {
            DurableFiles.syncTree(log.resolve("tmp"));
        } catch (IOException e) {
            fail("snapshot", e);
            throw new UncheckedIOException(e);
        }
        synced = new SyncedIndex();
    }

    /** Makes the renames of an installed snapshot durable, before it is acknowledged. */
    void installedSnapshot() {
        try {
            DurableFiles.sync(log);
        } catch (IOException e) {
            fail("snapshot", e);
        }
    }

    void truncating(long from) {
        synced.truncating(from, flushIndex());
    }

    void flushing(long upTo) {
        synced.flushing(upTo, flushIndex());
    }

    /** The last index that may be acknowledged. */
    long syncedIndex() {
        return synced.get(this::flushIndex);
    }

    private long flushIndex() {
        RaftServer.Division open = division;
        return open == null ? -1 : open.getRaftLog().getFlushIndex();
    }

    private static void check(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException());
        }
    }
}
